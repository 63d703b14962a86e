/** MOCKUBE_SEED=7 replays that seed. MOCKUBE_LONG=1 runs 200 seeds, starting at MOCKUBE_SEED. */
import { describe, expect, it, vi } from "vitest";
import { GATEWAY_ADDRESS } from "../../../../runtimes/common/pod-link.js";
import { PodAttachment } from "../../../../runtimes/oci/network/attachment.js";
import { longRunCount } from "../../../support/long.js";
import { NAMESPACES, NODES, PODS, Scenario } from "./generate.js";
import { BRIEFLY, type Peer, startPeers, withoutNat } from "./peers.js";

const FIRST_SEED = Number(process.env.MOCKUBE_SEED ?? 1);
const SEED_COUNT = longRunCount(200) || (process.env.MOCKUBE_SEED ? 1 : 3);
/** The chance that this many calls miss one of three endpoints is below one in a billion. */
const SAMPLES = 60;

type World = Awaited<ReturnType<typeof startWorld>>;
type Target = Scenario["targets"][number];

async function startWorld(title: string, realPods: readonly number[]) {
  // No endpoint may change because the control plane notices a fault.
  const network = await startPeers({ nodes: NODES.length, nodeMonitorGracePeriodMs: 86_400_000 });
  await network.cluster.apply(NAMESPACES.map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } })));
  const addPeer = (index: number): Promise<Peer> =>
    network.add(PODS[index].name, realPods.includes(index) ? "real" : "simulated", PODS[index]);
  const peers: Peer[] = [];
  for (const index of PODS.keys()) peers.push(await addPeer(index));
  return { ...network, title, peers, addPeer };
}

const addressesOf = ({ peers }: World): string[] => peers.map(({ address }) => address);
const isPoweredOff = ({ faults }: Scenario, index: number): boolean =>
  faults.some((fault) => "powerOff" in fault && fault.powerOff === PODS[index].nodeName);

/** Returns the function that removes the scenario. */
async function applyScenario(world: World, scenario: Scenario, overrides: object = {}): Promise<() => Promise<void>> {
  const { cluster, rulesApplied } = world;
  for (const [index, { name, namespace }] of PODS.entries())
    await cluster.patch(`pod/${name}`, { metadata: { labels: scenario.podLabels[index] } }, { namespace });
  for (const [index, name] of NAMESPACES.entries())
    await cluster.patch(`namespace/${name}`, { metadata: { labels: scenario.namespaceLabels[index] } });
  const services = scenario.services.map((service) => ({ ...service, spec: { ...service.spec, ...overrides } }));
  await cluster.apply([...services, ...scenario.policies]);
  await cluster.settle();
  const faults: { end(): unknown }[] = [];
  for (const options of scenario.faults) faults.push(await cluster.fault(options));
  await rulesApplied();
  return () => removeScenario(world, scenario, faults);
}

async function removeScenario(
  { cluster, peers, addPeer }: World,
  scenario: Scenario,
  faults: readonly { end(): unknown }[],
): Promise<void> {
  for (const { kind, metadata } of [...scenario.services, ...scenario.policies])
    await cluster.delete(`${kind}/${metadata.name}`, { namespace: metadata.namespace });
  const dead = [...PODS.keys()].filter((index) => isPoweredOff(scenario, index));
  await Promise.all(dead.map((index) => peers[index].remove()));
  for (const fault of faults) await fault.end();
  await cluster.settle();
  for (const index of dead) peers[index] = await addPeer(index);
}

/** A real pod that reaches itself through a Service sees the gateway as its client. */
const call = async (peer: Peer, target: Target, waitMs?: number): Promise<string> =>
  (await peer.call(target, waitMs)).replace(GATEWAY_ADDRESS, peer.address);

/** Calls until every endpoint has answered, unless a session or a dropped call prevents that. */
async function expectOutcomes(peer: Peer, target: Target, expected: ReadonlySet<string>, title: string): Promise<void> {
  const mayDrop = expected.has("silent");
  const seen = new Set<string>();
  const limit = target.isSticky ? 3 : SAMPLES;
  let calls = 0;
  do {
    const outcome = await call(peer, target, mayDrop ? BRIEFLY : undefined);
    expect([...expected], title).toContain(outcome);
    seen.add(outcome);
  } while (!mayDrop && ++calls < limit && seen.size < expected.size);
  if (!mayDrop) expect(seen.size, title).toBe(target.isSticky ? 1 : expected.size);
}

describe("generated Services, NetworkPolicies and faults", () => {
  it("give the same results in simulated, real and mixed clusters", {
    timeout: 200_000 + SEED_COUNT * 30_000,
  }, async () => {
    const [simulated, real, mixed] = await Promise.all([
      startWorld("simulated", []),
      startWorld("real", [0, 1, 2, 3, 4]),
      startWorld("mixed", [0, 1, 3]),
    ]);
    const oldKernel = withoutNat();
    const relayed = await startWorld("without NAT", [0, 1, 3]);
    oldKernel.mockRestore();
    const worlds = [real, mixed, relayed];
    const nodes = await Promise.all(NODES.map((name) => real.cluster.get(`node/${name}`)));
    const nodeAddresses = nodes.map(({ status }) => status?.addresses?.[0].address ?? "");
    const relayedToPod = vi.spyOn(PodAttachment.prototype, "connect");
    const kinds = new Set<string>();

    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEED_COUNT; seed++) {
      for (const world of worlds) expect(addressesOf(world)).toEqual(addressesOf(simulated));
      const scenario = new Scenario(seed, addressesOf(simulated), nodeAddresses);
      // Without sessions, the reference shows every endpoint that a session could have.
      const removals = await Promise.all([
        applyScenario(simulated, scenario, { sessionAffinity: "None" }),
        ...worlds.map((world) => applyScenario(world, scenario)),
      ]);
      expect([...real.notices, ...mixed.notices], `seed ${seed}`).toEqual([]);
      const cases = [];
      for (const [client, peer] of simulated.peers.entries())
        for (const target of isPoweredOff(scenario, client) ? [] : scenario.targets) {
          const length = target.isSticky === undefined ? 1 : SAMPLES;
          const expected = new Set(await Promise.all(Array.from({ length }, () => call(peer, target, 0))));
          for (const outcome of expected) kinds.add(outcome.includes(":") ? "answered" : outcome);
          cases.push({ client, target, expected });
        }

      for (const world of worlds) {
        relayedToPod.mockClear();
        // The addresses of one Service share a client's session, so a call to one can move it for the others.
        const sessions = new Map<number, Promise<void>>();
        await Promise.all(
          cases.map(({ client, target, expected }) => {
            const title = `seed ${seed}, ${world.title}: p${client} to ${target.protocol} ${target.address}:${target.port} with ${JSON.stringify(scenario.faults)}`;
            const check = () => expectOutcomes(world.peers[client], target, expected, title);
            if (!target.isSticky) return check();
            const checked = (sessions.get(client) ?? Promise.resolve()).then(check);
            sessions.set(client, checked);
            return checked;
          }),
        );
        if (world === real) expect(relayedToPod.mock.calls, `seed ${seed}`).toEqual([]);
      }
      await Promise.all(removals.map((remove) => remove()));
    }
    if (SEED_COUNT > 1) expect([...kinds]).toEqual(expect.arrayContaining(["answered", "refused", "silent"]));
    expect([...real.notices, ...mixed.notices]).toEqual([]);
    expect(relayed.notices).toEqual([expect.stringContaining("lacks NAT or conntrack")]);
  });
});
