import { buffer } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import {
  compressList,
  exceedsSize,
  joinList,
  type ListParts,
  streamList,
} from "../../../server/http/compressed-list.js";
import { compressPart, joinGzipParts, uncompressedPart } from "../../../server/http/gzip-parts.js";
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

describe("list compression and streaming", () => {
  const entry = (i: number, revision = i): KeyValue => ({
    key: `/registry/pods/default/web-${String(i).padStart(4, "0")}`,
    revision,
    created: i,
    bytes: Buffer.from(JSON.stringify({ metadata: { name: `web-${i}`, resourceVersion: String(revision) } })),
    memo: undefined,
  });
  const listOf = (entries: readonly KeyValue[], seen: KeyValue[] = [], separator = ","): ListParts => ({
    encodingKey: "json",
    head: Buffer.from('{"items":['),
    separator: Buffer.from(separator),
    tail: Buffer.from("]}\n"),
    entries,
    encodeItem(each) {
      seen.push(each);
      return each.bytes;
    },
  });
  const entries = Array.from({ length: 1000 }, (_, i) => entry(i));

  it.each([0, 1, 2, 63, 257, 1000])("round-trips a list of %i items", async (count) => {
    const list = listOf(entries.slice(0, count));
    expect(gunzipSync(await compressList(list)).equals(joinList(list))).toBe(true);
    expect(String(await buffer(streamList(list)))).toBe(String(joinList(list)));
  });
  it("round-trips a list without separators", async () => {
    const fresh = Array.from({ length: 200 }, (_, i) => entry(i));
    const list = listOf(fresh, [], "");
    expect(gunzipSync(await compressList(list)).equals(joinList(list))).toBe(true);
    expect(String(await buffer(streamList(list)))).toBe(String(joinList(list)));
  });
  it("encodes an uncompressed list lazily as it is read", async () => {
    const seen: KeyValue[] = [];
    const large = entries.map((entry) => ({ ...entry, bytes: Buffer.from(String(entry.bytes).padEnd(5000)) }));
    const pieces = streamList(listOf(large, seen))[Symbol.asyncIterator]();
    expect(String((await pieces.next()).value)).toContain('"web-100"');
    expect(seen.length).toBeLessThan(large.length / 2);
    await pieces.return?.();
    expect((await buffer(streamList(listOf(large)))).equals(joinList(listOf(large)))).toBe(true);
  });
  it("recompresses only the items near a change", async () => {
    await compressList(listOf(entries));
    const again: KeyValue[] = [];
    await compressList(listOf(entries, again));
    expect(again).toEqual([]);
    const changed = entries.with(500, entry(500, 5000));
    const seen: KeyValue[] = [];
    const list = listOf(changed, seen);
    const packed = await compressList(list);
    expect(seen.length).toBeGreaterThan(0);
    expect(seen.length).toBeLessThanOrEqual(256);
    expect(gunzipSync(packed).equals(joinList(list))).toBe(true);
    const fewer = changed.toSpliced(100, 1);
    const rest: KeyValue[] = [];
    expect(gunzipSync(await compressList(listOf(fewer, rest))).equals(joinList(listOf(fewer)))).toBe(true);
    expect(rest.length).toBeLessThanOrEqual(512);
  });
  it("stops measuring a list once it exceeds the threshold", () => {
    const seen: KeyValue[] = [];
    expect(exceedsSize(listOf(entries, seen), 500)).toBe(true);
    expect(seen.length).toBeLessThan(20);
    expect(exceedsSize(listOf(entries), 1e6)).toBe(false);
  });
});
