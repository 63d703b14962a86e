import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { WatchBatcher } from "../../../server/http/watch-batcher.js";

/** Opens watches on a server whose queue of writes the test controls. */
function openWatches(count: number) {
  const server = { isBusy: true };
  const batcher = new WatchBatcher(() => server.isBusy);
  const writes = Array.from({ length: count }, (): string[] => []);
  const outputs = writes.map((written) =>
    batcher.wrap({
      begin() {},
      send(events, onSent) {
        written.push(events.join(""));
        onSent?.();
      },
      bufferedBytes: 0,
      end: () => void written.push("end"),
      onClose() {},
    }),
  );
  /** Sends one event for each letter, and returns when the writers would get their responses. */
  const commit = async (letters: string): Promise<void> => {
    for (const output of outputs) output.send([...letters].map((letter) => Buffer.from(letter)));
  };
  return { server, writes, outputs, commit };
}

describe("WatchBatcher", () => {
  it("sends a single write's event at once", () => {
    const { writes, commit } = openWatches(50);
    void commit("a");
    expect(writes).toEqual(Array(50).fill(["a"]));
  });

  it("sends to a few watches before the writers get their responses", async () => {
    const { writes, commit } = openWatches(3);
    await commit("ab");
    expect(writes).toEqual(Array(3).fill(["ab"]));
  });

  it("joins the commits of a burst, and sends them in the first idle turn", async () => {
    const { server, writes, outputs, commit } = openWatches(50);
    await commit("ab");
    await commit("c");
    expect([writes[0], outputs[0].bufferedBytes]).toEqual([[], 3]);
    server.isBusy = false;
    await nextTurn();
    expect([writes, outputs[0].bufferedBytes]).toEqual([Array(50).fill(["abc"]), 0]);
  });

  it("sends although the burst never ends", async () => {
    const { writes, commit } = openWatches(8);
    await commit("ab");
    await expect.poll(() => writes).toEqual(Array(8).fill(["ab"]));
  });

  it("sends what it holds before a watch ends, and nothing afterwards", async () => {
    const { server, writes, outputs, commit } = openWatches(50);
    await commit("ab");
    outputs[0].end();
    server.isBusy = false;
    await nextTurn();
    expect(writes[0]).toEqual(["ab", "end"]);
  });

  it("holds nothing for which the sender waits", async () => {
    const { writes, outputs, commit } = openWatches(50);
    await commit("ab");
    await new Promise<void>((resolve) => outputs[0].send([Buffer.from("c")], resolve));
    expect(writes[0]).toEqual(["abc"]);
  });
});
