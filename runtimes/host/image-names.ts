import { findImageName } from "../../containers/own/index.js";
import { canonicalImage } from "../../kubelet/identity.js";

/** Whether one of the names stands for the image. */
export const matchesImage = (names: readonly string[], image: string): boolean =>
  names.includes("*") || findImageName(canonicalImage(image), (name) => names.includes(name)) !== undefined;
