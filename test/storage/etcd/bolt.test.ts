import { describe, expect, it } from "vitest";
import { readBolt } from "../../../storage/etcd/bolt/read.js";
import { writeBolt } from "../../../storage/etcd/bolt/write.js";

const pairs = (count: number, size: (i: number) => number): [Buffer, Buffer][] =>
  Array.from({ length: count }, (_, i) => [Buffer.from(`key-${String(i).padStart(6, "0")}`), Buffer.alloc(size(i), i)]);
const asText = (all: [Buffer, Buffer][]): string[] => all.map(([key, value]) => `${key} ${value.toString("latin1")}`);
const read = (file: Buffer, bucket: string): string[] =>
  asText([...readBolt(file, bucket)].map(({ key, value }) => [key, value]));

describe("bbolt file format", () => {
  it.each([
    ["an empty bucket", pairs(0, () => 0)],
    ["one key", pairs(1, () => 5)],
    ["values that are larger than a page", pairs(5, (i) => i * 5000)],
    ["a multi-level B+tree", pairs(40_000, (i) => i % 90)],
  ])("round-trips %s", (_, wanted) => {
    const file = writeBolt({ key: wanted, meta: [[Buffer.from("term"), Buffer.from("1")]] });
    expect(file.length % 4096).toBe(0);
    expect(read(file, "key")).toEqual(asText(wanted));
    expect(read(file, "meta")).toEqual(["term 1"]);
    expect(read(file, "lease")).toEqual([]);
  });
  it("falls back to the other meta page when one is corrupt", () => {
    const file = writeBolt({ key: pairs(3, () => 1) });
    file.fill(0, 4096, 4196);
    expect(read(file, "key")).toHaveLength(3);
    file.fill(0, 0, 100);
    expect(() => read(file, "key")).toThrow("not an etcd database: it has no valid first page");
  });
  it.each([
    ["a text file", Buffer.from("kind: Pod\n".repeat(2000)), "it has no valid first page"],
    ["an empty file", Buffer.alloc(0), "it has no valid first page"],
    ["a truncated file", writeBolt({ key: pairs(2000, () => 50) }).subarray(0, 40_960), "a part of it is missing"],
  ])("rejects %s", (_, file, why) => {
    expect(() => read(file, "key")).toThrow(why);
  });
});
