import { inspect } from "node:util";
import { describe, expect, it } from "vitest";
import { shown } from "../../../../containers/images/mongo/shell/shown.js";

describe("mongosh: how values look", () => {
  it.each([
    [{}],
    [[]],
    [null],
    [{ ok: 1 }],
    [[{ _id: 1, name: "Ann", tags: ["a", "b"] }, { _id: 2 }]],
    [{ a: { b: { c: {} } } }],
    [{ a: { b: { c: { d: 1 } } } }],
    [{ "not-a-name": "it's", quotes: `"'`, lines: "a\nb\\", nothing: undefined }],
    [{ one: "x".repeat(30), two: "y".repeat(30), three: 1 }],
    [{ one: "x".repeat(27), two: "y".repeat(25), three: 1 }],
    [
      {
        list: [
          { host: "mongo-0.mongo:27017", priority: 1 },
          { host: "mongo-1.mongo:27017", priority: 1, more: { a: [1, 2, 3] } },
        ],
        ok: 1,
      },
    ],
    [{ a: [[[[[[[[1]]]]]]]] }],
    [{ a: { b: { c: { d: 1 } } }, e: { f: 1 } }],
  ])("%j looks as Node shows it", (value) => {
    expect(shown(value)).toBe(inspect(value, { depth: 6, compact: 3, breakLength: 80 }));
  });
  it("types that JSON does not have", () => {
    expect(
      shown({
        _id: { $oid: "6b29557e83641e707d4d76d6" },
        at: { $date: "2026-01-02T03:04:05.000Z" },
        term: { $numberLong: "1" },
      }),
    ).toBe(
      "{\n  _id: ObjectId('6b29557e83641e707d4d76d6'),\n  at: ISODate('2026-01-02T03:04:05.000Z'),\n  term: Long('1')\n}",
    );
    expect(shown({ $timestamp: { t: 5, i: 1 } })).toBe("Timestamp({ t: 5, i: 1 })");
  });
});
