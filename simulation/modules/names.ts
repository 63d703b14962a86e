import { nameSuffixes } from "../images/image.js";

/**
 * Finds the name under which the user has registered an image. For `docker.io/library/shop:1`, it tries
 * `library/shop:1`, `shop:1`, `library/shop` and `shop`, after the full names. A digest replaces the tag.
 */
export function findImageName(fullName: string, isRegistered: (name: string) => boolean): string | undefined {
  const withoutDigest = fullName.replace(/(?::[^/:@]*)?@.*$/, "");
  const withoutTag = withoutDigest.replace(/:[^/:]*$/, "");
  return [withoutDigest, withoutTag].flatMap(nameSuffixes).find(isRegistered);
}
