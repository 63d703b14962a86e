/**
 * Finds the tag of an image reference, which determines the default `imagePullPolicy`. Source: pkg/util/parsers
 * ParseImageName, distribution/reference.
 */

const MAX_NAME_LENGTH = 255;
const PATH = "[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*";
const DOMAIN =
  "(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])(?:\\.(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9]))*";
const HOST = `(?:${DOMAIN}|\\[(?:[a-fA-F0-9:]+)\\])(?::[0-9]+)?`;
/** Matches `[host/]path[:tag][@digest]`, and captures the name, the tag and the digest. */
const REFERENCE = new RegExp(
  `^((?:${HOST}/)?${PATH}(?:/${PATH})*)(?::([\\w][\\w.-]{0,127}))?(?:@([A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,}))?$`,
);

/** Returns an image's tag. It is "latest" without a tag or digest, and "" for digest-only or invalid references. */
export function imageTag(image: string): string {
  // A bare image ID is not a valid reference.
  if (/^[a-f0-9]{64}$/.test(image)) return "";
  const match = REFERENCE.exec(image);
  if (!match) return "";
  const [, name, tag, digest] = match;
  if (name.length > MAX_NAME_LENGTH) return "";
  return tag ?? (digest ? "" : "latest");
}
