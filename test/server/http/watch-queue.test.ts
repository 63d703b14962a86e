import { setImmediate } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { WatchQueue } from "../../../server/http/watch-queue.js";
import type { WatchItem } from "../../../server/pipeline/verbs/watch.js";

const KB = 1024;

/** A client that reads when it is told to. */
function reader() {
  const got: Buffer[] = [];
  let unread = 0;
  let sent: (() => void) | undefined;
  return {
    got,
    async read(): Promise<void> {
      unread = 0;
      sent?.();
      sent = undefined;
      await setImmediate();
    },
    output: {
      begin() {},
      send(events: readonly Buffer[], whenSent?: () => void) {
        got.push(...events);
        for (const event of events) unread += event.length;
        sent = whenSent;
      },
      get bufferedBytes() {
        return unread;
      },
      end() {},
      onClose() {},
    },
  };
}

/** Counts what is encoded. */
function queueFor(client: ReturnType<typeof reader>, size: number) {
  const encoded: string[] = [];
  const queue = new WatchQueue(client.output, {
    encodeItem({ entry }) {
      encoded.push(entry.key);
      return Buffer.alloc(size, entry.key);
    },
    encodeBookmark: (revision) => Buffer.from(`BOOKMARK ${revision}`),
  });
  return { queue, encoded };
}

const item = (key: string, bytes = 1): WatchItem => ({
  type: "ADDED",
  entry: { key, bytes: Buffer.alloc(bytes) } as never,
  encoded: undefined,
});
const items = (count: number, bytes?: number): WatchItem[] =>
  Array.from({ length: count }, (_, i) => item(`k${i}`, bytes));

describe("WatchQueue", () => {
  it("sends events immediately after begin() while the client keeps up", () => {
    const client = reader();
    const { queue } = queueFor(client, 10);
    queue.add([item("early")]);
    expect(client.got).toEqual([]);
    queue.begin();
    queue.add(items(2));
    expect(client.got.map(String)).toEqual(["earlyearly", "k0k0k0k0k0", "k1k1k1k1k1"]);
    expect(queue.bufferedBytes).toBe(30);
  });

  it("encodes events only as the client drains, and keeps their order", async () => {
    const client = reader();
    const { queue, encoded } = queueFor(client, KB);
    queue.begin();
    queue.add(items(1000).values());
    expect(encoded).toHaveLength(64);
    queue.add([item("later"), { type: "BOOKMARK", revision: 7, initialEventsEnd: false }]);
    expect(encoded).toHaveLength(64);
    while (client.got.length < 1002) await client.read();
    expect(encoded).toEqual([...items(1000).map(({ entry }) => entry.key), "later"]);
    expect(String(client.got.at(-1))).toBe("BOOKMARK 7");
  });

  it("counts queued events as backlog, except initial events", async () => {
    const client = reader();
    const { queue } = queueFor(client, 100 * KB);
    queue.begin();
    queue.add(items(50, 100 * KB).values());
    const first = queue.bufferedBytes;
    expect(first).toBe(100 * KB);
    queue.add(items(3, 100 * KB));
    expect(queue.bufferedBytes - first).toBe(300 * KB);
    while (client.got.length < 53) await client.read();
    await client.read();
    expect(queue.bufferedBytes).toBe(0);
  });

  it("yields to the event loop while scanning many unselected objects", async () => {
    const client = reader();
    const { queue } = queueFor(client, 10);
    queue.begin();
    queue.add([...Array.from({ length: 2500 }, () => undefined), item("last")].values());
    expect(client.got).toEqual([]);
    while (client.got.length === 0) await setImmediate();
    expect(String(client.got)).toBe("lastlastla");
  });

  it("does not serialize an entry just to measure it when it is sent immediately", () => {
    const client = reader();
    const { queue } = queueFor(client, 10);
    queue.begin();
    const entry = {
      key: "k",
      get bytes(): Buffer {
        throw new Error("made for nothing");
      },
    };
    queue.add([{ type: "ADDED", entry: entry as never, encoded: undefined }]);
    expect(String(client.got)).toBe("kkkkkkkkkk");
  });

  it("drops queued events when the watch ends", async () => {
    const client = reader();
    const { queue, encoded } = queueFor(client, 100 * KB);
    queue.begin();
    queue.add(items(5));
    queue.end();
    await client.read();
    expect(encoded).toHaveLength(1);
  });
});
