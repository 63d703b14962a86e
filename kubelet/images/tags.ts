import type { ImageProfile } from "./facts.js";

/** What can follow the version in tags of the Kubernetes project: early versions, builds, and platforms. */
const SUFFIXES = "0 alpha beta rc linux windows amd arm ppc64le s390x ltsc";

/** Whether a part of a tag matches a part of a version in the table: a number, or a range. */
function matchesVersionPart(part: string, number: string): boolean {
  const [from = "", to] = part.split("-");
  // Compare as strings, because leading zeros matter: ubuntu:22.4 is not ubuntu:22.04.
  if (to === undefined) return number === from;
  return String(Number(number)) === number && Number(number) >= Number(from) && Number(number) <= Number(to);
}

function matchesVersion(pattern: string, numbers: readonly string[], needsFullVersion: boolean): boolean {
  const parts = pattern.split(".");
  if (needsFullVersion && numbers.length < parts.length) return false;
  return parts.every((part, i) => i >= numbers.length || matchesVersionPart(part, numbers[i] ?? ""));
}

const includesWord = (list: string, word: string): boolean => list.split(" ").includes(word);
const withoutNumber = (word: string): string => word.replace(/[\d.]+$/, "");

/** Whether the tag exists. */
export function hasTag(
  { versions, namedTags = "", versionSuffixes = "", suffixes = SUFFIXES, needsFullVersion }: ImageProfile,
  tag: string,
): boolean {
  if (versions === undefined) return true;
  const [head = "", ...tagSuffixes] = tag.split("-");
  if (!tagSuffixes.every((word) => includesWord(suffixes, withoutNumber(word) || "0"))) return false;
  const [, prefix = "", version = "", rest = ""] = /^(v?)(\d+(?:\.\d+)*)(.*)$/.exec(head) ?? [];
  if (version === "" || includesWord(namedTags, head)) return includesWord(`latest ${namedTags}`, withoutNumber(head));
  if (rest !== "" && !includesWord(versionSuffixes, rest.replace(/\d+/, "#"))) return false;
  const numbers = version.split(".");
  return versions
    .split(" ")
    .some(
      (pattern) =>
        pattern.startsWith("v") === (prefix === "v") &&
        matchesVersion(pattern.replace(/^v/, ""), numbers, needsFullVersion === true),
    );
}
