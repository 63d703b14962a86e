import { connect } from "node:net";
import { describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" } };
const start = (): Promise<Cluster> => startCluster({ nodes: 1, environment: "none" });
/** Handles that would keep the process alive. */
const used = (): string[] => process.getActiveResourcesInfo().filter((name) => /^(Timeout|TCP|TLS|UDP)/.test(name));
const listens = ({ port }: Cluster): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1", () => resolve(true)).on("error", () => resolve(false));
    socket.on("connect", () => socket.destroy());
  });
const STOPPED = "this cluster has stopped";

describe("stopping a cluster with forks", () => {
  it("stops nested and starting forks, and leaves no handles open", async () => {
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
    // stopping again is harmless
    await Promise.all([second.stop(), first.stop(), origin.stop()]);
  });
  it("rejects fork() during and after stop()", async () => {
    const origin = await start();
    const fork = await origin.fork();
    const early = [origin.fork(), fork.fork()];
    const stopped = origin.stop();
    const results = await Promise.allSettled([...early, origin.fork(), fork.fork()]);
    expect(results.map((result) => result.status === "rejected" && result.reason.message)).toEqual([
      STOPPED,
      STOPPED,
      STOPPED,
      STOPPED,
    ]);
    await stopped;
    await expect(fork.fork()).rejects.toThrow(STOPPED);
  });
  it("stops only a fork's descendants when the fork stops", async () => {
    const origin = await start();
    const [first, other] = [await origin.fork(), await origin.fork()];
    const inner = await first.fork();
    await first[Symbol.asyncDispose]();
    await other.apply(settings);
    expect(await Promise.all([first, inner, other, origin].map(listens))).toEqual([false, false, true, true]);
    await origin.stop();
  });
});
