import { fullName, type ImageReference, repositoryOf } from "../../api/machinery/image-reference.js";
import { nameSuffixes } from "../images/image.js";

/**
 * Finds the name under which the user has registered an image. For `docker.io/library/shop:1`, it tries
 * `library/shop:1`, `shop:1`, `library/shop` and `shop`, after the full names. A tag counts even if a digest follows it.
 */
export function findImageName(image: ImageReference, isRegistered: (name: string) => boolean): string | undefined {
  const hasOnlyDigest = image.digest !== undefined && image.tag === undefined;
  const names = [...(hasOnlyDigest ? [] : [fullName({ ...image, digest: undefined })]), repositoryOf(image)];
  return names.flatMap(nameSuffixes).find(isRegistered);
}
