import { buffer } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { gzipBody, gzipLevel } from "../../../server/http/compress.js";
import { exceedsSize, joinList, type ListParts, streamList } from "../../../server/http/list-output.js";
import type { KeyValue } from "../../../storage/store.js";

describe("gzipLevel", () => {
  it.each([
    ["127.0.0.1", 0],
    ["::1", 0],
    ["192.168.1.20", 1],
    [undefined, 1],
  ])("is for a client at %s: %i", (remoteAddress, level) => {
    expect(gzipLevel({ socket: { remoteAddress } } as never)).toBe(level);
  });
});

describe("list compression and streaming", () => {
  const entry = (i: number, revision = i): KeyValue => ({
    key: `/registry/pods/default/web-${String(i).padStart(4, "0")}`,
    revision,
    created: i,
    bytes: Buffer.from(JSON.stringify({ metadata: { name: `web-${i}`, resourceVersion: String(revision) } })),
    memo: undefined,
  });
  const listOf = (entries: readonly KeyValue[], seen: KeyValue[] = []): ListParts => ({
    head: Buffer.from('{"items":['),
    separator: Buffer.from(","),
    tail: Buffer.from("]}\n"),
    entries,
    encodeItem(each) {
      seen.push(each);
      return each.bytes;
    },
  });
  const entries = Array.from({ length: 1000 }, (_, i) => entry(i));

  it.each([0, 1, 2, 1000, 30_000])("round-trips a list of %i items", async (count) => {
    const list = listOf(Array.from({ length: count }, (_, i) => entry(i)));
    const text = `{"items":[${list.entries.map(({ bytes }) => bytes).join()}]}\n`;
    expect(String(joinList(list))).toBe(text);
    for (const level of [0, 1]) expect(String(gunzipSync(await buffer(gzipBody(streamList(list), level))))).toBe(text);
  });
  it("fails the compressed stream if an item cannot be encoded", async () => {
    const encodeItem = (): never => {
      throw new Error("unreadable");
    };
    await expect(buffer(gzipBody(streamList({ ...listOf(entries), encodeItem }), 0))).rejects.toThrow("unreadable");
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
  it("stops measuring a list once it exceeds the threshold", () => {
    const seen: KeyValue[] = [];
    expect(exceedsSize(listOf(entries, seen), 500)).toBe(true);
    expect(seen.length).toBeLessThan(20);
    expect(exceedsSize(listOf(entries), 1e6)).toBe(false);
  });
});
