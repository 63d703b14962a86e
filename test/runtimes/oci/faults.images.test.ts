import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../host/temporary/index.js";
import { Pauses } from "../../../runtimes/oci/pausing.js";
import { ipOf, statusOf } from "../../cluster/faults/machines.js";
import { DATA_MOUNT, DATA_VOLUME, script, startPod } from "../fixtures.js";
import { SMALL, shell, startWithImages } from "./fixtures.js";
import { BRIEFLY, type Peer, startPeers } from "./network/peers.js";

const SAVING = {
  ...SMALL,
  ...DATA_MOUNT,
  ...script("trap 'echo saved >>/data/log; exit' USR1; echo started >>/data/log; sleep 9999 & wait"),
};
const readLog = (cluster: Cluster) => shell(cluster, "db", "cat /data/log");
const isFrozen = async (cluster: Cluster): Promise<boolean> =>
  (await shell(cluster, "db", "grep State /proc/1/status")).includes("stopped");

async function startSaving(state?: string): Promise<Cluster> {
  const cluster = await startWithImages({ state });
  await startPod(cluster, "db", SAVING, DATA_VOLUME);
  await expect.poll(() => readLog(cluster)).toBe("started\n");
  return cluster;
}

describe("a real container", () => {
  it("dies of a kill and of a power-off without its handler, also while it is frozen", async () => {
    const cluster = await startSaving();
    for (const [options, exitCode, starts] of [
      [{ kill: "db" }, 137, 2],
      [{ powerOff: "pod/db" }, 255, 3],
    ] as const) {
      await cluster.fault({ freeze: "db" });
      await (await cluster.fault(options)).end();
      await cluster.wait("pod/db", "ready");
      expect(await statusOf(cluster, "db")).toMatchObject({ lastState: { terminated: { exitCode } } });
      await expect.poll(() => readLog(cluster)).toBe("started\n".repeat(starts));
    }
  });

  it("keeps a freeze that begins or ends in a copy's pause, and saves when the cluster stops", async () => {
    const home = createTemporaryFolder();
    onTestFinished(() => removeTemporaryFolder(home));
    const cluster = await startSaving(`${home}/state`);
    const begin = vi.spyOn(Pauses.prototype, "begin");
    const first = await cluster.fault({ freeze: "db" });
    const fork = await cluster.fork();
    await fork.wait("pod/db", "ready");
    expect([await isFrozen(cluster), await isFrozen(fork)]).toEqual([true, false]);

    const inPause = async (change: () => Promise<unknown>): Promise<void> => {
      const resume = await (begin.mock.contexts[0] as Pauses).begin();
      const onChanged = vi.fn();
      const changing = change().then(onChanged);
      await cluster.settle();
      expect(onChanged).not.toHaveBeenCalled();
      resume();
      await changing;
    };
    await inPause(() => first.end());
    expect(await isFrozen(cluster)).toBe(false);
    await inPause(() => cluster.fault({ freeze: "db" }));
    expect(await isFrozen(cluster)).toBe(true);

    await cluster.stop();
    const resumed = await startWithImages({ state: `${home}/state` });
    await resumed.wait("pod/db", "ready");
    await expect.poll(() => readLog(resumed)).toBe("started\nsaved\nstarted\n");
  });
});

describe("the network of real pods", () => {
  it("drops TCP and UDP across a partition, also through a Service and to a simulated pod", async () => {
    const { cluster, add, notices } = await startPeers();
    const [a, b, simulated] = await Promise.all([add("a", "real"), add("b", "real"), add("c", "simulated")]);
    const protocols = ["TCP", "UDP"] as const;
    const ports = protocols.map((protocol) => ({ name: protocol.toLowerCase(), protocol, port: 80 }));
    await cluster.patch("pod/a", { metadata: { labels: { serves: "a" } } });
    await cluster.apply({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "a" },
      spec: { selector: { serves: "a" }, ports },
    });
    const service = (await cluster.get("service/a")).spec.clusterIP ?? "";
    const callAll = async (paths: [Peer, string][], waitMs?: number): Promise<string[]> => {
      const calls = paths.flatMap(([peer, address]) =>
        protocols.map((protocol) => peer.call({ protocol, address, port: 80 }, waitMs)),
      );
      return [...new Set((await Promise.all(calls)).map((outcome) => outcome.split(":")[0]))];
    };
    const across: [Peer, string][] = [
      [b, a.address],
      [b, service],
      [simulated, service],
      [a, b.address],
      [a, simulated.address],
    ];

    const fault = await cluster.fault({ partition: "pod/a" });
    expect([await callAll(across, BRIEFLY), await callAll([[b, simulated.address]])]).toEqual([["silent"], ["c"]]);
    await fault.end();
    expect([await callAll(across), notices]).toEqual([["a", "b", "c"], []]);
  });

  it("continues an open connection after a partition, and sends it nothing at a power-off", async () => {
    const cluster = await startWithImages({ nodes: 2 });
    await startPod(cluster, "db", { ...SMALL, ...script("sleep 9999 | nc -l -p 8080") }, { nodeName: "node-0" });
    const connect = `echo one >/tmp/out; until nc ${await ipOf(cluster, "db")} 8080 -e tail -f /tmp/out; do sleep 0.1; done`;
    await startPod(cluster, "app", { ...SMALL, ...script(connect) }, { nodeName: "node-1" });
    await expect.poll(() => cluster.logs("pod/db")).toBe("one\n");
    /** Its state, where 01 is ESTABLISHED, and its unacknowledged bytes. */
    const readSocket = () => shell(cluster, "app", "awk '/:1F90/ { print $4, substr($5, 8, 1) }' /proc/net/tcp");

    const partition = await cluster.fault({ partition: "node/node-0", from: "node/node-1" });
    await shell(cluster, "app", "echo two >>/tmp/out");
    await expect.poll(readSocket).toBe("01 4\n");
    expect(await cluster.logs("pod/db")).toBe("one\n");
    await partition.end();
    await expect.poll(() => cluster.logs("pod/db")).toBe("one\ntwo\n");

    const powerOff = await cluster.fault({ powerOff: "node-0" });
    await shell(cluster, "app", "echo three >>/tmp/out");
    await expect.poll(readSocket).toBe("01 6\n");
    await powerOff.end();
    await expect.poll(readSocket).toBe("");
  });
});
