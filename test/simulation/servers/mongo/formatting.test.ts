import { inspect } from "node:util";
import { describe, expect, it } from "vitest";
import { inspectValue } from "../../../../simulation/servers/mongo/shell/inspect.js";

describe("mongosh: value formatting", () => {
  it.each([
    ["an empty object", {}],
    ["an empty array", []],
    ["null", null],
    ["a flat object", { ok: 1 }],
    ["an array of documents", [{ _id: 1, name: "Ann", tags: ["a", "b"] }, { _id: 2 }]],
    ["an empty nested object", { a: { b: { c: {} } } }],
    ["four levels of nesting", { a: { b: { c: { d: 1 } } } }],
    ["quoted keys and strings", { "not-a-name": "it's", quotes: `"'`, lines: "a\nb\\", nothing: undefined }],
    ["an object above the line width", { one: "x".repeat(30), two: "y".repeat(30), three: 1 }],
    ["an object near the line width", { one: "x".repeat(27), two: "y".repeat(25), three: 1 }],
    [
      "a replica set configuration",
      {
        list: [
          { host: "mongo-0.mongo:27017", priority: 1 },
          { host: "mongo-1.mongo:27017", priority: 1, more: { a: [1, 2, 3] } },
        ],
        ok: 1,
      },
    ],
    ["nested arrays", { a: [[[[[[[[1]]]]]]]] }],
    ["siblings of different depth", { a: { b: { c: { d: 1 } } }, e: { f: 1 } }],
  ])("matches util.inspect for %s", (_name, value) => {
    expect(inspectValue(value)).toBe(inspect(value, { depth: 6, compact: 3, breakLength: 80 }));
  });
  it("formats ObjectId, ISODate, Long and Timestamp", () => {
    expect(
      inspectValue({
        _id: { $oid: "6b29557e83641e707d4d76d6" },
        at: { $date: "2026-01-02T03:04:05.000Z" },
        term: { $numberLong: "1" },
      }),
    ).toBe(
      "{\n  _id: ObjectId('6b29557e83641e707d4d76d6'),\n  at: ISODate('2026-01-02T03:04:05.000Z'),\n  term: Long('1')\n}",
    );
    expect(inspectValue({ $timestamp: { t: 5, i: 1 } })).toBe("Timestamp({ t: 5, i: 1 })");
  });
});
