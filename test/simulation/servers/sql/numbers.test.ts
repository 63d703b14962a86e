import { describe, expect, it } from "vitest";
import { IdAllocator } from "../../../../simulation/servers/sql/auto-increment.js";
import type { SqlConnection } from "../../../../simulation/servers/sql/connection.js";
import { calculateDecimal, formatDecimal, parseDecimal } from "../../../../simulation/servers/sql/decimal.js";

describe("PostgreSQL's decimal division", () => {
  it.each([
    ["8", "3", "2.6666666666666667"],
    ["-2", "3", "-0.66666666666666666667"],
    ["3.9", "3", "1.30000000000000000000"],
    ["80000", "4", "20000.000000000000"],
    ["8", "0.0004", "20000.000000000000"],
    ["0", "7", "0.00000000000000000000"],
    ["8e20", "4.0", "200000000000000000000.0"],
  ])("divides %s by %s", (a, b, expected) =>
    expect(formatDecimal(calculateDecimal(parseDecimal(a), "/", parseDecimal(b), true))).toBe(expected),
  );
});

describe("MySQL's AUTO_INCREMENT", () => {
  it.each([
    ["? ? ?", 3, "11 12 13", 13],
    ["? 4 ?", 3, "11 4 12", 13],
    ["? 50 ? 7", 4, "11 50 51 7", 52],
    ["50 ?", 2, "50 51", 52],
    ["? ? ? ?", undefined, "11 12 13 14", 17],
  ])("numbers the rows %s (row count: %s)", (rows, rowCount, expected, counter) => {
    const statements: string[] = [];
    const query = (sql: string): number[][] => {
      statements.push(sql);
      return [[10]];
    };
    const allocator = new IdAllocator({ query } as unknown as SqlConnection, { table: "orders", rowCount });
    const ids = rows.split(" ").map((row) => allocator.next(row === "?" ? undefined : BigInt(row)));
    allocator.finish();
    expect(ids.join(" ")).toBe(expected);
    expect(statements.join()).toContain(`SET seq = ${counter} `);
  });
});
