/**
 * The functions of all libraries, by name. If two libraries define the same name, one implementation serves both, and
 * chooses by the types of its arguments.
 */
import type { CelLibrary, CelValue } from "../evaluate/values.js";
import { AUTHORIZER_FUNCTIONS } from "./access.js";
import { FORMAT } from "./formats.js";
import { IPS } from "./ip.js";
import { LISTS } from "./lists.js";
import { compareQuantities, QUANTITY, QuantityValue } from "./quantity.js";
import { REGEX } from "./regex.js";
import { compareVersions, SEMVER, type Semver } from "./semver.js";
import { SETS } from "./sets.js";
import { STRINGS } from "./strings.js";
import { TEXT_FORMAT } from "./text-format.js";
import { URLS } from "./urls.js";

/** Compares two quantities or two semantic versions. */
const compareTo = (a: CelValue, b: CelValue): number =>
  a instanceof QuantityValue ? compareQuantities(a, b as QuantityValue) : compareVersions(a as Semver, b as Semver);

const COMPARISONS: CelLibrary = {
  compareTo,
  isGreaterThan: (a: CelValue, b: CelValue) => compareTo(a, b) > 0,
  isLessThan: (a: CelValue, b: CelValue) => compareTo(a, b) < 0,
};

/** Source: apiserver pkg/cel/library/jsonpatch.go. */
const PATCHES: CelLibrary = {
  "jsonpatch.escapeKey": (key: string) => key.replace(/[~/]/g, (char) => (char === "/" ? "~1" : "~0")),
};

export const LIBRARY: CelLibrary = {
  ...STRINGS,
  ...TEXT_FORMAT,
  ...LISTS,
  ...SETS,
  ...REGEX,
  ...URLS,
  ...QUANTITY,
  ...SEMVER,
  ...COMPARISONS,
  ...IPS,
  ...FORMAT,
  ...PATCHES,
  ...AUTHORIZER_FUNCTIONS,
};
