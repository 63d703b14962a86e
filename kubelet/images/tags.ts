import type { ImageProfile } from "./facts.js";

/** The default suffixes, as used by the Kubernetes project's images. `0` stands for any number. */
const DEFAULT_SUFFIXES = "0 alpha beta rc linux windows amd arm ppc64le s390x ltsc";

/** Whether one number of a version matches its pattern, which is a number (`22`) or a range (`18-24`). */
function matchesVersionPart(part: string, number: string): boolean {
  const [from = "", to] = part.split("-");
  // Compare as strings, because leading zeros matter: ubuntu:22.4 is not ubuntu:22.04.
  if (to === undefined) return number === from;
  const value = Number(number);
  const hasNoLeadingZeros = String(value) === number;
  return hasNoLeadingZeros && value >= Number(from) && value <= Number(to);
}

/** Compares a version's numbers with a pattern such as `1.7-40`. Numbers beyond the end of the pattern are ignored. */
function matchesVersion(pattern: string, numbers: readonly string[], needsFullVersion: boolean): boolean {
  const parts = pattern.split(".");
  if (needsFullVersion && numbers.length < parts.length) return false;
  return parts.every((part, i) => i >= numbers.length || matchesVersionPart(part, numbers[i] ?? ""));
}

const includesWord = (list: string, word: string): boolean => list.split(" ").includes(word);
const withoutTrailingVersion = (word: string): string => word.replace(/[\d.]+$/, "");

/**
 * Whether an image has a tag. A tag is a name (`stable`) or a version (`v1.2rc1`), followed by optional suffixes
 * (`-alpine3.20`). The profile lists the valid values of each part, separated by spaces.
 */
export function hasTag(
  { versions, namedTags = "", versionSuffixes = "", suffixes = DEFAULT_SUFFIXES, needsFullVersion }: ImageProfile,
  tag: string,
): boolean {
  // A profile without a list of versions accepts every tag.
  if (versions === undefined) return true;

  const [nameOrVersion = "", ...tagSuffixes] = tag.split("-");
  // Suffixes are compared without their trailing version. A suffix that is only a number is listed as "0".
  if (!tagSuffixes.every((word) => includesWord(suffixes, withoutTrailingVersion(word) || "0"))) return false;

  // Splits `v1.2rc1` into `v`, `1.2` and `rc1`.
  const [, prefix = "", version = "", versionSuffix = ""] = /^(v?)(\d+(?:\.\d+)*)(.*)$/.exec(nameOrVersion) ?? [];
  const isNamedTag = version === "" || includesWord(namedTags, nameOrVersion);
  if (isNamedTag) return includesWord(`latest ${namedTags}`, withoutTrailingVersion(nameOrVersion));

  // In `versionSuffixes`, `#` stands for any number, so `rc#` matches `rc1`.
  if (versionSuffix !== "" && !includesWord(versionSuffixes, versionSuffix.replace(/\d+/, "#"))) return false;
  const numbers = version.split(".");
  return versions.split(" ").some((pattern) => {
    const patternPrefix = pattern.startsWith("v") ? "v" : "";
    return patternPrefix === prefix && matchesVersion(pattern.replace(/^v/, ""), numbers, needsFullVersion === true);
  });
}
