/** Semantic versions. Sources: apiserver pkg/cel/library/semverlib.go; github.com/blang/semver/v4. */

import { compareValues } from "../../machinery/compare.js";
import { quote } from "../../machinery/field.js";
import { parseBoundedBigInt } from "../../machinery/int64.js";
import { invoke, isCelError } from "../evaluate/step.js";
import { type CelLibrary, fail, intOf, SpecialValue } from "../evaluate/values.js";

/** One dot-separated part of a prerelease, such as `rc` or `1` in `1.0.0-rc.1`. */
type Identifier = bigint | string;

export class Semver extends SpecialValue {
  readonly type = "kubernetes.Semver";
  constructor(
    /** The major, minor and patch versions. */
    readonly numbers: readonly bigint[],
    readonly prerelease: readonly Identifier[],
  ) {
    super();
  }
  equals(other: Semver): boolean {
    return compareVersions(this, other) === 0;
  }
}

/** Splits `major.minor.patch-prerelease+build`, without judging the parts. */
const VERSION = /^([^.]*)\.([^.]*)\.([^+-]*)(?:-([^+]*))?(?:\+(.*))?$/s;
const DIGITS = /^\d+$/;
const WORD = /^[0-9A-Za-z-]+$/;

/** What a part of a version may contain, and how errors speak of it. */
interface SemverPartRule {
  readonly name: string;
  readonly syntax: RegExp;
  readonly emptyError: string;
  /** Its name when it is a number. Without one, digits are just text. */
  readonly numberName?: string;
}

const NUMBERS = ["Major number", "Minor number", "Patch number"].map(
  (numberName): SemverPartRule => ({
    name: numberName.toLowerCase(),
    syntax: DIGITS,
    emptyError: 'strconv.ParseUint: parsing "": invalid syntax',
    numberName,
  }),
);
const PRERELEASE: SemverPartRule = {
  name: "prerelease",
  syntax: WORD,
  emptyError: "Prerelease is empty",
  numberName: "Numeric PreRelease version",
};
const BUILD: SemverPartRule = { name: "build meta data", syntax: WORD, emptyError: "Build meta data is empty" };

function readPart(part: string, { name, syntax, emptyError, numberName }: SemverPartRule): Identifier {
  if (!syntax.test(part)) fail(part === "" ? emptyError : `Invalid character(s) found in ${name} ${quote(part)}`);
  if (!numberName || !DIGITS.test(part)) return part;
  if (/^0./.test(part)) fail(`${numberName} must not contain leading zeroes ${quote(part)}`);
  const number = parseBoundedBigInt(part);
  return number < 2n ** 64n ? number : fail(`strconv.ParseUint: parsing ${quote(part)}: value out of range`);
}

export function parseSemver(text: string): Semver {
  const match =
    VERSION.exec(text) ?? fail(text === "" ? "Version string empty" : "No Major.Minor.Patch elements found");
  const [numbers, prerelease, build] = [match.slice(1, 4), match[4]?.split(".") ?? [], match[5]?.split(".") ?? []];
  const version = new Semver(
    numbers.map((part, i) => readPart(part, NUMBERS[i]) as bigint),
    prerelease.map((part) => readPart(part, PRERELEASE)),
  );
  for (const part of build) readPart(part, BUILD);
  return version;
}

/** Leaves no zero before a digit and one before anything else: `007` becomes `7`, and `00-rc` becomes `0-rc`. */
const normalizeZeros = (part: string): string => (part.length < 2 ? part : `0${part}`.replace(/^0+(?=\d)/, ""));

/** Normalizes a version, for example `v1.02` to `1.2.0`. Source: normalizeAndParse. */
function normalizeVersion(text: string): string {
  const [, major, minor, rest] = /^v?([^.]*)(?:\.([^.]*))?(?:\.(.*))?$/s.exec(text) as RegExpExecArray;
  if (rest === undefined && /[+-]/.test(minor ?? major))
    fail("short version cannot contain PreRelease/Build meta data");
  return [major, minor ?? "0", rest ?? "0"].map(normalizeZeros).join(".");
}

const toSemver = (text: string, normalize = false): Semver => parseSemver(normalize ? normalizeVersion(text) : text);

const isSemver = (text: string, normalize = false): boolean => !isCelError(invoke(toSemver, text, normalize));

/** The first difference decides. A number comes before a word, and a list before its continuations. */
function compareParts(a: readonly Identifier[], b: readonly Identifier[]): number {
  const at = a.findIndex((part, i) => part !== b[i]);
  if (at < 0 || at === b.length) return compareValues(a.length, b.length);
  if (typeof a[at] === typeof b[at]) return compareValues(a[at], b[at]);
  return typeof a[at] === "bigint" ? -1 : 1;
}

export function compareVersions(a: Semver, b: Semver): number {
  // A release comes after its prereleases.
  const releaseOrder = Number(a.prerelease.length === 0) - Number(b.prerelease.length === 0);
  return compareParts(a.numbers, b.numbers) || releaseOrder || compareParts(a.prerelease, b.prerelease);
}

const versionPartGetter =
  (index: number) =>
  ({ numbers }: Semver) =>
    intOf(BigInt.asIntN(64, numbers[index]));

export const SEMVER: CelLibrary = {
  isSemver,
  major: versionPartGetter(0),
  minor: versionPartGetter(1),
  patch: versionPartGetter(2),
  semver: toSemver,
};
