import { connect } from "node:net";
import { describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../../cluster/index.js";

const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" } };
const start = (): Promise<Cluster> => startCluster({ nodes: 1, environment: "none" });
/** What would keep a process alive. */
const used = (): string[] => process.getActiveResourcesInfo().filter((name) => /^(Timeout|TCP|TLS|UDP)/.test(name));
const listens = ({ port }: Cluster): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1", () => resolve(true)).on("error", () => resolve(false));
    socket.on("connect", () => socket.destroy());
  });
const STOPPED = "this cluster has stopped";

describe("stop() of a cluster ends its forks", () => {
  it("and theirs, whatever they are at: nothing keeps the process of a test that failed alive", async () => {
    const before = used().length;
    const origin = await start();
    const [first, asleep, waking] = await Promise.all([origin.fork(), origin.fork(), origin.fork()]);
    const second = await first.fork();
    await second.apply(settings);
    const answer = waking.why("node/node-0").catch(() => {});
    await origin.stop();
    await answer;
    await new Promise((resolve) => setImmediate(resolve));
    expect(used().length).toBeLessThanOrEqual(before);
    expect(await Promise.all([origin, first, second, asleep, waking].map(listens))).toEqual([
      false,
      false,
      false,
      false,
      false,
    ]);
    // a test that has come to its end after all
    await Promise.all([second.stop(), first.stop(), origin.stop()]);
  });
  it("a fork that is begun while it stops, or later, is refused", async () => {
    const origin = await start();
    const fork = await origin.fork();
    const early = [origin.fork(), fork.fork()];
    const stopped = origin.stop();
    const told = await Promise.allSettled([...early, origin.fork(), fork.fork()]);
    expect(told.map((one) => one.status === "rejected" && one.reason.message)).toEqual([
      STOPPED,
      STOPPED,
      STOPPED,
      STOPPED,
    ]);
    await stopped;
    await expect(fork.fork()).rejects.toThrow(STOPPED);
  });
  it("one that has stopped takes its own forks along, and no others", async () => {
    const origin = await start();
    const [first, other] = [await origin.fork(), await origin.fork()];
    const inner = await first.fork();
    await first[Symbol.asyncDispose]();
    await other.apply(settings);
    expect(await Promise.all([first, inner, other, origin].map(listens))).toEqual([false, false, true, true]);
    await origin.stop();
  });
});
