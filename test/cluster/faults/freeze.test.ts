import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { DATA_MOUNT, DATA_VOLUME, listFaults, podOn, script, sh, startWith, statusOf } from "./machines.js";

describe("freezing a simulated container", () => {
  it("holds its timers and signals until the last of two faults ends", async () => {
    const cluster = await startWith([
      podOn("node-0", "app", script("trap 'echo signal' HUP; while true; do echo tick; sleep 1; done")),
    ]);
    const [first, second] = [await cluster.fault({ freeze: "app" }), await cluster.fault({ freeze: "app" })];
    const log = await cluster.logs("pod/app");
    await sh(cluster, "app", "kill -HUP 1");
    await first.end();
    await cluster.time.advance(10_000);
    expect(await cluster.logs("pod/app")).toBe(log);
    await second.end();
    expect(await cluster.logs("pod/app")).toBe(`${log}signal\ntick\n`);
  });

  it.each([
    ["nginx", { httpGet: { port: 80 } }],
    ["example.com/placeholder:1", { httpGet: { port: 80 } }],
    ["redis", { exec: { command: ["redis-cli", "ping"] } }],
    ["postgres", { exec: { command: ["pg_isready"] } }],
  ])("fails the liveness probe of %s, and ends with the container", async (image, livenessProbe) => {
    const cluster = await startWith([
      podOn("node-0", "app", { image, livenessProbe, env: [{ name: "POSTGRES_PASSWORD", value: "x" }] }),
    ]);
    const fault = await cluster.fault({ freeze: "app" });
    await cluster.time.advance(90_000);
    expect(await statusOf(cluster, "app")).toMatchObject({
      ready: true,
      restartCount: 1,
      lastState: { terminated: { exitCode: 137 } },
    });
    expect(await listFaults(cluster)).toEqual([]);
    await fault.end();
  });

  it("saves its data for a copy, and stays frozen", async () => {
    const cluster = await startWith([podOn("node-0", "db", { image: "redis", ...DATA_MOUNT }, DATA_VOLUME)]);
    await sh(cluster, "db", "redis-cli set k saved");
    await cluster.fault({ freeze: "db" });
    const [fork, snapshot] = [await cluster.fork(), await cluster.snapshot()];
    const read = (from: Cluster) => sh(from, "db", "timeout 2 redis-cli get k");
    expect([await read(fork), await read(cluster)]).toEqual(["saved", ""]);
    await cluster.restore(snapshot);
    expect([await read(cluster), await listFaults(cluster)]).toEqual(["saved", []]);
  });
});
