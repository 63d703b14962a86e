import { describe, expect, it } from "vitest";
import { hasManyValues, isExpensiveWrite, isLargeEntry } from "../../../server/replica-pool/cost.js";
import { StoredEntry } from "../../../storage/entries/entry.js";

const entry = (text: string) => new StoredEntry("/registry/configmaps/default/a", 2, 2, { bytes: text });
const isLongBody = (text: string | Buffer, method = "POST"): boolean =>
  isExpensiveWrite({ method, body: Buffer.from(text as string) } as never, () => undefined);
const many = (count: number, item: (i: number) => string, separator: string): string =>
  Array.from({ length: count }, (_, i) => item(i)).join(separator);

describe("expensive write detection", () => {
  it("flags thousands of values in JSON, YAML or protobuf", () => {
    expect(isLongBody(`[${many(5000, () => "{}", ",")}]`)).toBe(true);
    expect(isLongBody(many(5000, (i) => `k${i}: v`, "\n"))).toBe(true);
    expect(isLongBody(Buffer.concat([Buffer.from("k8s\0"), Buffer.from(many(5000, () => '\n\x03"ab', ""))]))).toBe(
      true,
    );
    expect(isLongBody(`[${many(3000, () => "{}", ",")}]`)).toBe(false);
  });

  it("ignores punctuation inside strings, but flags a very large body", () => {
    const text = many(20_000, () => 'a,\n\\"b', ",");
    expect(isLongBody(JSON.stringify({ data: { text } }))).toBe(false);
    expect(isLongBody(JSON.stringify({ data: { text: `${text}\\` } }))).toBe(false);
    expect(isLongBody(JSON.stringify({ data: { text: "x".repeat(600_000) } }))).toBe(true);
  });

  it("flags a small write to a large object", () => {
    const large = entry(JSON.stringify(Array.from({ length: 5000 }, (_, i) => i)));
    expect([isLargeEntry(large), isLargeEntry(entry("{}")), isLargeEntry(undefined)]).toEqual([true, false, false]);
    const isExpensive = (method: string): boolean =>
      isExpensiveWrite({ method, body: undefined } as never, () => large);
    expect(["DELETE", "PATCH", "GET"].map(isExpensive)).toEqual([true, true, false]);
  });

  it("counts the values of an already parsed object", () => {
    const deep = { a: [{ b: Array.from({ length: 5000 }, () => "") }] };
    expect([hasManyValues(deep), hasManyValues({ a: "x".repeat(9000) }), hasManyValues(null)]).toEqual([
      true,
      false,
      false,
    ]);
  });
});
