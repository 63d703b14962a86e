/** Edge cases of the parsers and validators of kinds, on which plausible implementations disagree. */
import { expect, it } from "vitest";
import { structuralErrors } from "../../../api/kinds/apiextensions/definition/structure.js";
import { compileJsonPath } from "../../../api/kinds/apiextensions/objects/jsonpath.js";
import { validateListTypes } from "../../../api/kinds/apiextensions/objects/list-type.js";
import { validateRules } from "../../../api/kinds/apiextensions/rules/validate.js";
import { toStructural } from "../../../api/kinds/apiextensions/structural.js";
import { parseSchedule } from "../../../api/kinds/batch/cronjob/schedule.js";
import { findFirstOverlap } from "../../../api/kinds/batch/job/indexes.js";
import { DerReader } from "../../../api/kinds/certificates/der.js";
import { parsePem } from "../../../api/kinds/certificates/pem.js";
import { endpointSlice } from "../../../api/kinds/discovery/endpointslice/index.js";
import type { JSONSchemaProps } from "../../../api/kinds/schema/api/apiextensions.v1.js";
import { loadLocation } from "../../../api/machinery/time-zone.js";
import { createErrors, errorTexts } from "./support.js";

it.each<[string, string, string, unknown]>([
  ["0 12 * * sat", "America/Santiago", "2024-09-07T23:00Z", "2024-09-08T15:00:00.000Z"],
  ["0 12,23 * * sat", "America/Santiago", "2024-09-08T03:10Z", "2024-09-14T15:00:00.000Z"],
  ["*/20 12 * * *", "Australia/Lord_Howe", "2024-04-06T12:00Z", "2024-04-07T02:10:00.000Z"],
  ["50 3 * * *", "Pacific/Chatham", "2024-09-28T10:00Z", "2024-09-29T14:05:00.000Z"],
])('schedules "%s" in %s across a clock change', (text, zone, from, expected) => {
  const actual = new Date(parseSchedule(text, loadLocation(zone)).next(Date.parse(from)) ?? 0).toISOString();
  expect(actual).toEqual(expected);
});

it.each<[string, string]>([
  ["7-y-9/1/1", "too many hyphens: 7-y-9/1/1"],
  ["70/-2", "negative number (-2) not allowed: -2"],
  ["70/0", "beginning of range (70) beyond end of range (59): 70/0"],
])("reports the first fault of the cron term %s", (term, expected) => {
  expect(() => parseSchedule(`${term} * * * *`)).toThrow(expected);
});

it.each<[string, string]>([
  ["1f05", "asn1: syntax error: non-minimal tag"],
  ["068200", "asn1: structure error: superfluous leading zeros in length"],
  ["0685ffffffff", "asn1: structure error: length too large"],
  ["068105", "asn1: structure error: non-minimal length"],
  ["06058181818181", "asn1: syntax error: truncated base 128 integer"],
  ["0606818181818101", "asn1: structure error: base 128 integer too large"],
  ["06028005", "asn1: syntax error: integer is not minimally encoded"],
])("rejects the DER object identifier %s", (hex, expected) => {
  expect(() => new DerReader(Buffer.from(hex, "hex")).oid()).toThrow(expected);
});

it.each<[string, unknown]>([
  ["-----BEGIN A-----\n-----END A-----\n", ["A"]],
  ["-----BEGIN A-----\nk: v\n-----END A-----\n", []],
  ["-----BEGIN A-----\nk: v\n\n-----END A-----\n", ["A"]],
  ["x-----BEGIN A-----\n-----END A-----\n", []],
  ["-----BEGIN B-----\n-----BEGIN A-----\nQQ==\n-----END A-----\n", ["A"]],
  ["-----BEGIN A-----\nQ\n-----END A-----\n-----BEGIN B-----\n-----END B-----\n", ["B"]],
])("finds the PEM blocks of %j", (text, expected) => {
  const actual = parsePem(text).map(({ type }) => type);
  expect(actual).toEqual(expected);
});

it.each<[string, string, unknown]>([
  ["x,2-6", "4-8", 4],
  ["7,1", "1", undefined],
  ["1,7", "7,1", 7],
])("finds the overlap of the Job indexes %s and %s", (completed, failed, expected) => {
  const actual = findFirstOverlap(completed, failed, 9);
  expect(actual).toEqual(expected);
});

it.each<[string, unknown]>([
  [".a[-1]", [6]],
  [".a[::2]", [4, 6]],
  [".a[1:9]", []],
  [".a[?(@>4)]", [5, 6]],
  [".a[?(@>4.5)]", []],
])("evaluates the JSONPath %s", (path, expected) => {
  const actual = compileJsonPath(path)?.({ a: [4, 5, 6] });
  expect(actual).toEqual(expected);
});

it.each<[unknown[], unknown]>([
  [[7, 7, 7], ["[1]: Duplicate value: 7"]],
  [["[7]", [7], "7", 7], []],
  [
    [
      { a: 1, b: 2 },
      { b: 2, a: 1 },
    ],
    ['[1]: Duplicate value: {"a":1,"b":2}'],
  ],
])("reports only the second occurrence in the set %j", (items, expected) => {
  const actual = errorTexts(validateListTypes(items, toStructural({ type: "array", "x-kubernetes-list-type": "set" })));
  expect(actual).toEqual(expected);
});

it.each<[JSONSchemaProps, unknown]>([
  [
    { not: { properties: { a: {} } } },
    ["s.properties[a]: Required value: because it is defined in s.not.properties[a]"],
  ],
  [{ properties: { b: { type: "object", not: { properties: { a: {} } } } } }, []],
])("demands declarations only for the constraints of the root: %j", (schema, expected) => {
  const actual = errorTexts(structuralErrors({ type: "object", ...schema }, "s"));
  expect(actual).toEqual(expected);
});

it.each<[string, unknown]>([
  ["kind", ['kind: Invalid value: "v": failed rule: false']],
  ["colour", []],
])("decides whether to forgive a failed rule on the unchanged field %s", (field, expected) => {
  const actual = errorTexts(
    validateRules(
      toStructural({
        type: "object",
        properties: { [field]: { type: "string", "x-kubernetes-validations": [{ rule: "false" }] } },
      }),
      { [field]: "v" },
      { [field]: "v" },
    ).errors,
  );
  expect(actual).toEqual(expected);
});

it.each<[string, number, unknown]>([
  ["ports", 20001, ["ports: Too many: 20001: must have at most 20000 items"]],
  ["endpoints", 1001, ["endpoints: Too many: 1001: must have at most 1000 items"]],
])("skips the %s of an EndpointSlice that has %i", (field, length, expected) => {
  const actual = createErrors(endpointSlice, { addressType: "IPv4", [field]: Array.from({ length }, () => ({})) });
  expect(actual).toEqual(expected);
});
