/** Semantic versions. Sources: apiserver pkg/cel/library/semverlib.go; github.com/blang/semver/v4. */

import { compareValues } from "../../machinery/compare.js";
import { quote } from "../../machinery/field.js";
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

/** Parses a 64-bit number without leading zeros. `partName` is the prefix of error messages. */
function parseNumber(text: string, partName: string): bigint {
  if (!/^\d*$/.test(text)) fail(`Invalid character(s) found in ${partName.toLowerCase()} number ${quote(text)}`);
  if (/^0\d/.test(text)) fail(`${partName} number must not contain leading zeroes ${quote(text)}`);
  return parseUint64(text);
}

const MAX_UINT64_DIGITS = 20;

function parseUint64(text: string): bigint {
  if (text === "") fail(`strconv.ParseUint: parsing "": invalid syntax`);
  if (text.length > MAX_UINT64_DIGITS || BigInt(text) >= 2n ** 64n)
    fail(`strconv.ParseUint: parsing ${quote(text)}: value out of range`);
  return BigInt(text);
}

function parseIdentifier(text: string): Identifier {
  if (text === "") fail("Prerelease is empty");
  if (/^\d+$/.test(text)) {
    if (/^0\d/.test(text)) fail(`Numeric PreRelease version must not contain leading zeroes ${quote(text)}`);
    return parseUint64(text);
  }
  return /^[0-9A-Za-z-]+$/.test(text) ? text : fail(`Invalid character(s) found in prerelease ${quote(text)}`);
}

/** Splits a string at the first separator. The second part is undefined if there is no separator. */
const splitOnce = (text: string, separator: string): [string, string | undefined] => {
  const i = text.indexOf(separator);
  return i < 0 ? [text, undefined] : [text.slice(0, i), text.slice(i + 1)];
};

export function parseSemver(text: string): Semver {
  if (text === "") fail("Version string empty");
  const [major = "", minor, ...others] = text.split(".");
  if (minor === undefined || others.length === 0) return fail("No Major.Minor.Patch elements found");
  const numbers = [parseNumber(major, "Major"), parseNumber(minor, "Minor")];

  // The rest has the form `patch-prerelease+build`.
  const [release, build] = splitOnce(others.join("."), "+");
  const [patch, prerelease] = splitOnce(release, "-");
  numbers.push(parseNumber(patch, "Patch"));
  const identifiers = prerelease === undefined ? [] : prerelease.split(".").map(parseIdentifier);

  // Build metadata is validated, but not kept.
  for (const part of build?.split(".") ?? []) {
    if (part === "") fail("Build meta data is empty");
    if (!/^[0-9A-Za-z-]+$/.test(part)) fail(`Invalid character(s) found in build meta data ${quote(part)}`);
  }
  return new Semver(numbers, identifiers);
}

/** Strips leading zeros, but keeps or adds one if no digit follows: `007` becomes `7`, and `00-rc` becomes `0-rc`. */
const stripLeadingZeros = (part: string): string =>
  part.length > 1 ? part.replace(/^0*(?=\d)/, "").replace(/^0*(?!\d)/, "0") : part;

/** Normalizes a version, for example `v1.02` to `1.2.0`. Source: normalizeAndParse. */
function normalizeVersion(text: string): string {
  const [major = "", minor, ...others] = text.replace(/^v/, "").split(".");
  const parts = [major];
  if (minor !== undefined) parts.push(minor);
  if (others.length > 0) parts.push(others.join("."));

  if (parts.length < 3 && /[+-]/.test(parts[parts.length - 1]))
    fail("short version cannot contain PreRelease/Build meta data");
  while (parts.length < 3) parts.push("0");
  return parts.map(stripLeadingZeros).join(".");
}

const toSemver = (text: string, normalize = false): Semver => parseSemver(normalize ? normalizeVersion(text) : text);

const isSemver = (text: string, normalize = false): boolean => !isCelError(invoke(toSemver, text, normalize));

/** Compares prerelease identifiers. Numeric identifiers sort before alphanumeric ones. */
function compareIdentifiers(a: Identifier, b: Identifier): number {
  if (typeof a !== typeof b) return typeof a === "bigint" ? -1 : 1;
  return compareValues(a, b);
}

export function compareVersions(a: Semver, b: Semver): number {
  for (const [i, number] of a.numbers.entries()) {
    if (number !== b.numbers[i]) return number < b.numbers[i] ? -1 : 1;
  }

  // A version comes after its prereleases.
  if (a.prerelease.length === 0) return b.prerelease.length === 0 ? 0 : 1;
  if (b.prerelease.length === 0) return -1;

  for (const [i, identifier] of a.prerelease.entries()) {
    const other = b.prerelease[i];
    if (other === undefined) return 1;
    const order = compareIdentifiers(identifier, other);
    if (order !== 0) return order;
  }
  return a.prerelease.length < b.prerelease.length ? -1 : 0;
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
