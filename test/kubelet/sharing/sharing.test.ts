import { setImmediate as turn } from "node:timers/promises";
import { afterEach, expect, it } from "vitest";
import { NODES, type Node } from "../../../client/api.js";
import { silentLog } from "../../../client/controller/context.js";
import { createClient, createInformers, type Informers } from "../../../client/index.js";
import { LEASES, type NodeLease } from "../../../kubelet/node/lease.js";
import { STOPPED_ANNOTATION } from "../../../kubelet/node/status.js";
import { shareByLeases } from "../../../kubelet/sharding/index.js";
import type { RepeatingWork } from "../../../kubelet/sharding/repeating.js";
import { createPipeline, type TestPipeline } from "../../server/pipeline/test-pipeline.js";

interface Member {
  readonly runs: Set<string>;
  readonly sharing: RepeatingWork;
  /** Ends it like `kill -9`. */
  kill(): void;
}

let pipeline: TestPipeline;
let informers: Informers;
const members: Member[] = [];
afterEach(() => {
  for (const member of members.splice(0)) member.kill();
  informers.stop();
});

async function clusterWith(count: number): Promise<void> {
  pipeline = await createPipeline();
  informers = createInformers(pipeline.services);
  await pipeline.create("namespaces/kube-node-lease", { metadata: { name: "kube-node-lease" } });
  for (let i = 0; i < count; i++) await pipeline.create(`nodes/n${i}`, { metadata: { name: `n${i}` } });
}

interface Conditions {
  /** Runs before each update of a Lease, and can delay it or fail it. */
  network?(lease: string): Promise<void> | void;
  /** How far the clock of this process is ahead. */
  readonly skewMs?: number;
}

function join(identity: string, { network, skewMs = 0 }: Conditions = {}): Member {
  const runs = new Set<string>();
  let isAlive = true;
  const { clock } = pipeline;
  const leases = createClient(pipeline.services).resource<NodeLease>(LEASES);
  const update: typeof leases.update = async (namespace, lease) => {
    await network?.(lease.metadata.name ?? "");
    return leases.update(namespace, lease);
  };
  const sharing = shareByLeases({
    informers,
    leases: Object.assign(Object.create(leases), { update }),
    clock: {
      now: () => clock.now() + skewMs,
      clearTimeout: (timer) => clock.clearTimeout(timer),
      setTimeout: (run, ms) => clock.setTimeout(() => isAlive && run(), ms),
    },
    log: silentLog,
    random: () => 0.5,
    identity,
    ownNodes: { add: (node) => void runs.add(node), delete: (node) => void runs.delete(node) },
    isShared: () => true,
  });
  const member = {
    runs,
    sharing,
    kill() {
      isAlive = false;
    },
  };
  members.push(member);
  return member;
}

async function pass(seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    pipeline.clock.advance(1000);
    for (let i = 0; i < 20; i++) await turn();
  }
}
const renewed = (node: string): string | undefined =>
  informers.informer<NodeLease>(LEASES).get("kube-node-lease", node)?.spec?.renewTime;

it("kubelet processes rebalance nodes when one joins, crashes or stops", async () => {
  await clusterWith(10);
  const x = join("x");
  await x.sharing.firstRun;
  expect(x.runs.size).toBe(10);
  const y = join("y");
  await pass(5);
  expect([x.runs.size, y.runs.size]).toEqual([5, 5]);
  expect(new Set([...x.runs, ...y.runs]).size).toBe(10);
  // nothing moves any more, and every Lease is renewed in time
  const before = [...x.runs];
  await pass(60);
  expect([...x.runs]).toEqual(before);
  for (let i = 0; i < 10; i++)
    expect(pipeline.clock.now() - Date.parse(renewed(`n${i}`) ?? "")).toBeLessThanOrEqual(11_000);

  // after kill -9, the others take over before the node controller's 50 s grace period ends
  y.kill();
  await pass(35);
  expect(x.runs.size).toBe(5);
  await pass(10);
  expect(x.runs.size).toBe(10);

  // a graceful stop releases the nodes immediately
  const z = join("z");
  await pass(5);
  expect([x.runs.size, z.runs.size]).toEqual([5, 5]);
  await x.sharing.stop();
  expect(x.runs.size).toBe(0);
  await pass(3);
  expect(z.runs.size).toBe(10);
});

it("a kubelet process stops a node whose Lease another holder has taken", async () => {
  await clusterWith(2);
  const x = join("x");
  await x.sharing.firstRun;
  const lease = informers.informer<NodeLease>(LEASES).get("kube-node-lease", "n0") as NodeLease;
  await createClient(pipeline.services)
    .resource<NodeLease>(LEASES)
    .update("kube-node-lease", { ...lease, spec: { ...lease.spec, holderIdentity: "kubelet" } });
  expect([...x.runs]).toEqual(["n1"]);
});

it("a stopped node keeps its process, and its Lease expires", async () => {
  await clusterWith(2);
  const [x, y] = [join("x"), join("y")];
  await pass(5);
  const [node = ""] = x.runs;
  const nodes = createClient(pipeline.services).resource<Node>(NODES);
  const say = (isStopped: boolean): Promise<Node> =>
    nodes.modify("", node, (now) => ({
      ...now,
      metadata: { ...now.metadata, annotations: { [STOPPED_ANNOTATION]: String(isStopped) } },
    }));
  await say(true);
  await pass(60);
  expect([[...x.runs], y.runs.size]).toEqual([[node], 1]);
  expect(pipeline.clock.now() - Date.parse(renewed(node) ?? "")).toBeGreaterThan(50_000);
  await say(false);
  await pass(3);
  expect(pipeline.clock.now() - Date.parse(renewed(node) ?? "")).toBeLessThan(4000);
  expect([[...x.runs], y.runs.size]).toEqual([[node], 1]);
});

it("a kubelet process stops a deleted node, and starts a recreated one", async () => {
  await clusterWith(1);
  const x = join("x");
  await x.sharing.firstRun;
  await pipeline.remove("nodes/n0");
  await pass(12);
  expect(x.runs.size).toBe(0);
  await pipeline.create("nodes/n0", { metadata: { name: "n0" } });
  await pass(3);
  expect([...x.runs]).toEqual(["n0"]);
});

const age = (node: string): number => pipeline.clock.now() - Date.parse(renewed(node) ?? "");

it.each(["n0", "mockube-process-x"])(
  "an unanswered renewal of %s delays no other Lease, and is retried after its timeout",
  async (lease) => {
    await clusterWith(3);
    let timeOut: ((error: Error) => void) | undefined;
    const lost = (): Promise<void> =>
      new Promise((_, reject) => {
        timeOut = reject;
      });
    const x = join("x", { network: (name) => (name === lease && !timeOut ? lost() : undefined) });
    await pass(35);
    expect(["n1", "n2", lease].map((name) => age(name) <= 11_000)).toEqual([true, true, false]);
    timeOut?.(new Error("timeout"));
    await pass(5);
    expect([age(lease) <= 5000, x.runs.size]).toEqual([true, 3]);
  },
);

it("a process does not take the nodes of one whose clock is behind", async () => {
  await clusterWith(4);
  await join("x", { skewMs: -3600_000 }).sharing.firstRun;
  const y = join("y");
  await y.sharing.firstRun;
  expect(y.runs.size).toBe(0);
  await pass(5);
  expect(y.runs.size).toBe(2);
});

it("a process that starts long after another was killed and replaced gives it no nodes", async () => {
  await clusterWith(6);
  const [x, y] = [join("x"), join("y")];
  await pass(5);
  x.kill();
  await pass(45);
  const z = join("z");
  await pass(5);
  expect([y.runs.size, z.runs.size]).toEqual([3, 3]);
});

it("nodes stay with their processes after an outage, whichever process is back first", async () => {
  await clusterWith(4);
  const cutOff = new Set<string>();
  const [x, y] = ["x", "y"].map((identity) =>
    join(identity, {
      network: () => (cutOff.has(identity) ? Promise.reject(new Error("connection refused")) : undefined),
    }),
  );
  await pass(5);
  const before = [[...x.runs], [...y.runs]];
  cutOff.add("x").add("y");
  await pass(60);
  cutOff.delete("x");
  await pass(15);
  expect([[...x.runs], [...y.runs]]).toEqual(before);
  // if the other one stays away, its Leases expire after all
  await pass(30);
  expect(x.runs.size).toBe(4);
});

it("a process stops its nodes also if it cannot release their Leases", async () => {
  await clusterWith(60);
  let isDown = false;
  const x = join("x", { network: () => (isDown ? Promise.reject(new Error("connection refused")) : undefined) });
  await x.sharing.firstRun;
  isDown = true;
  await x.sharing.stop();
  expect(x.runs.size).toBe(0);
});

it("a process takes back its membership Lease after the holder was changed", async () => {
  await clusterWith(1);
  await join("x").sharing.firstRun;
  const leases = createClient(pipeline.services).resource<NodeLease>(LEASES);
  await leases.modify("kube-node-lease", "mockube-process-x", (lease) => ({
    ...lease,
    spec: { ...lease.spec, holderIdentity: "other" },
  }));
  await pass(120);
  expect((await leases.get("kube-node-lease", "mockube-process-x")).spec?.holderIdentity).toBe("x");
});
