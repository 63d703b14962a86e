import { toReference } from "../../api/machinery/image-reference.js";
import { findImageName } from "../../simulation/modules/names.js";

/** Whether any of the names matches the image. */
export const matchesImage = (names: readonly string[], image: string): boolean =>
  names.includes("*") || findImageName(toReference(image), (name) => names.includes(name)) !== undefined;
