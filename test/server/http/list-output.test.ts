import type { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { compressPart, joinGzipParts, uncompressedPart } from "../../../server/http/gzip-parts.js";
import { encodeListBody, joinList, type ListEncoding } from "../../../server/http/list-output.js";
import type { KeyValue } from "../../../storage/store.js";

describe("joinGzipParts", () => {
  it("joins separately compressed parts into a single gzip member", async () => {
    const texts = ["head", "", "a".repeat(100_000), "\u{1f600}é", JSON.stringify({ some: "json" }).repeat(5000)].map(
      (text) => Buffer.from(text),
    );
    const parts = await Promise.all(texts.map(compressPart));
    const stream = joinGzipParts([
      uncompressedPart(Buffer.from("first")),
      ...parts,
      uncompressedPart(Buffer.from("last"), true),
    ]);
    // gunzip checks length and CRC, and would stop at the end of a first member
    expect(gunzipSync(stream).toString()).toBe(`first${Buffer.concat(texts)}last`);
    expect(stream.indexOf(Buffer.from([0x1f, 0x8b, 8]), 1)).toBe(-1);
  });
  it("produces valid gzip for empty content", () =>
    expect(gunzipSync(joinGzipParts([uncompressedPart(Buffer.alloc(0), true)]))).toHaveLength(0));
});

describe("encodeListBody", () => {
  const THRESHOLD = 128 * 1024;
  const entry = (i: number, revision = i, size = 1000): KeyValue => ({
    key: `/registry/pods/default/web-${String(i).padStart(4, "0")}`,
    revision,
    created: i,
    bytes: Buffer.from(`web-${i} at ${revision}`.padEnd(size)),
    memo: undefined,
  });
  const entriesOf = (count: number): KeyValue[] => Array.from({ length: count }, (_, i) => entry(i));
  const encodingOf = (key: "commas" | "length", seen: KeyValue[] = []): ListEncoding => {
    const separator = key === "commas" ? "," : "";
    const frame = (head: string) => ({ head: Buffer.from(head), tail: Buffer.from("]") });
    return {
      key,
      separator: Buffer.from(separator),
      frame: key === "commas" ? frame("[") : (itemBytes) => frame(`${itemBytes}[`),
      encodeItems(entries) {
        seen.push(...entries);
        return Buffer.from(entries.map(({ bytes }) => bytes).join(separator));
      },
    };
  };
  const textOf = async (encoding: ListEncoding, entries: KeyValue[], acceptsGzip: boolean): Promise<string> => {
    const { body, isCompressed } = await encodeListBody(encoding, entries, acceptsGzip);
    const bytes = Buffer.isBuffer(body) ? body : await buffer(body);
    return String(isCompressed ? gunzipSync(bytes) : bytes);
  };

  it.each([0, 1, 2, 63, 257, 1000])("round-trips a list of %i items", async (count) => {
    const entries = entriesOf(count);
    const items = entries.map(({ bytes }) => String(bytes));
    const expected = { commas: `[${items.join()}]`, length: `${count * 1000}[${items.join("")}]` };
    for (const key of ["commas", "length"] as const) {
      expect(String(joinList(encodingOf(key), entries))).toBe(expected[key]);
      for (const acceptsGzip of [true, false, true])
        expect(await textOf(encodingOf(key), entries, acceptsGzip)).toBe(expected[key]);
    }
  });

  it.each([
    { size: THRESHOLD, isCompressed: false },
    { size: THRESHOLD + 1, isCompressed: true },
  ])("compresses a body of $size bytes: $isCompressed", async ({ size, isCompressed }) => {
    const entries = [entry(0, 0, size - "[]".length)];
    expect(await encodeListBody(encodingOf("commas"), entries, true)).toMatchObject({ isCompressed });
  });

  it("encodes an uncompressed list lazily as it is read", async () => {
    const seen: KeyValue[] = [];
    const { body } = await encodeListBody(encodingOf("commas", seen), entriesOf(5000), false);
    const pieces = (body as Readable)[Symbol.asyncIterator]();
    expect(String((await pieces.next()).value)).toContain("web-100 ");
    expect(seen.length).toBeLessThan(2500);
    await pieces.return?.();
  });

  it.each([true, false])("encodes only the items near a change again, with gzip: %s", async (acceptsGzip) => {
    const entries = entriesOf(1000);
    const encodedFor = async (list: KeyValue[]): Promise<number> => {
      const seen: KeyValue[] = [];
      expect(await textOf(encodingOf("length", seen), list, acceptsGzip)).toBe(
        String(joinList(encodingOf("length"), list)),
      );
      return seen.length;
    };
    expect(await encodedFor(entries)).toBe(1000);
    expect(await encodedFor(entries)).toBe(0);
    const changed = entries.with(500, entry(500, 5000));
    expect(await encodedFor(changed)).toBeLessThanOrEqual(256);
    expect(await encodedFor(changed.toSpliced(100, 1))).toBeLessThanOrEqual(512);
  });
});
