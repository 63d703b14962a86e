import { promisify } from "node:util";
import { deflateRaw } from "node:zlib";
import { describe, expect, it } from "vitest";
import { ExpiryQueue } from "../../../../server/pipeline/expiry/queue.js";

const filled = (count: number): ExpiryQueue => {
  const line = new ExpiryQueue();
  for (let i = 0; i < count; i++) line.add({ key: `/${i}`, revision: i, expiresAt: 10 * i });
  return line;
};

describe("ExpiryQueue", () => {
  it("returns entries in insertion order", () => {
    const line = filled(5);
    const seen: (string | undefined)[] = [];
    for (; line.first; line.shift()) seen.push(`${line.first.key} ${line.first.revision} ${line.first.expiresAt}`);
    expect(seen).toEqual(["/0 0 0", "/1 1 10", "/2 2 20", "/3 3 30", "/4 4 40"]);
    expect(line.length).toBe(0);
  });
  it("drops stale entries on tidy()", () => {
    const line = filled(100);
    line.shift();
    line.cleanUp((_, revision) => revision % 10 === 0);
    expect([line.length, line.first]).toEqual([9, { key: "/10", revision: 10, expiresAt: 100 }]);
  });
  it("keeps the order of compressed entries and drops stale ones incrementally", async () => {
    const line = filled(5000);
    line.add({ key: "/é", revision: 5000, expiresAt: Number.NaN });
    // queues behind the pending compressions in the thread pool
    for (let i = 0; i < 5; i++) await promisify(deflateRaw)("x".repeat(100_000));
    for (let i = 0; i < 700; i++) line.shift();
    const isLive = (_: string, revision: number): boolean => revision % 7 === 0;
    for (let i = 0; i < 20; i++) line.cleanUp(isLive);
    expect(line.length).toBe(615);
    for (let revision = 700; revision < 5000; revision += 7) {
      expect(line.first).toEqual({ key: `/${revision}`, revision, expiresAt: 10 * revision });
      line.shift();
    }
    expect([line.first, line.length]).toEqual([undefined, 0]);
  });
});
