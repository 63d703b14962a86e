/** MOCKUBE_SEED=7 replays that seed. MOCKUBE_LONG=1 runs 200 seeds, starting at MOCKUBE_SEED. */
import { describe, expect, it, vi } from "vitest";
import { GATEWAY_ADDRESS } from "../../../../runtimes/host/pod-link.js";
import { PodAttachment } from "../../../../runtimes/oci/network/attachment.js";
import { longRunCount } from "../../../support/long.js";
import { NAMESPACES, PODS, Scenario } from "./generate.js";
import { BRIEFLY, type Peer, startPeers, withoutNat } from "./peers.js";

const FIRST_SEED = Number(process.env.MOCKUBE_SEED ?? 1);
const SEED_COUNT = longRunCount(200) || (process.env.MOCKUBE_SEED ? 1 : 3);
/** The chance that this many calls miss one of three endpoints is below one in a billion. */
const SAMPLES = 60;

type World = Awaited<ReturnType<typeof startWorld>>;
type Target = Scenario["targets"][number];

async function startWorld(title: string, realPods: readonly number[]) {
  const network = await startPeers({ nodes: 2 });
  await network.cluster.apply(NAMESPACES.map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } })));
  const peers: Peer[] = [];
  for (const [index, spec] of PODS.entries())
    peers.push(await network.add(spec.name, realPods.includes(index) ? "real" : "simulated", spec));
  return { ...network, title, peers, addresses: peers.map(({ address }) => address) };
}

async function applyScenario(
  { cluster, rulesApplied }: World,
  scenario: Scenario,
  overrides: object = {},
): Promise<void> {
  for (const [index, { name, namespace }] of PODS.entries())
    await cluster.patch(`pod/${name}`, { metadata: { labels: scenario.podLabels[index] } }, { namespace });
  for (const [index, name] of NAMESPACES.entries())
    await cluster.patch(`namespace/${name}`, { metadata: { labels: scenario.namespaceLabels[index] } });
  const services = scenario.services.map((service) => ({ ...service, spec: { ...service.spec, ...overrides } }));
  await cluster.apply([...services, ...scenario.policies]);
  await cluster.settle();
  await rulesApplied();
}

async function removeScenario({ cluster }: World, { services, policies }: Scenario): Promise<void> {
  for (const { kind, metadata } of [...services, ...policies])
    await cluster.delete(`${kind}/${metadata.name}`, { namespace: metadata.namespace });
}

/** A real pod that reaches itself through a Service sees the gateway as its client. */
const call = async (peer: Peer, target: Target, waitMs?: number): Promise<string> =>
  (await peer.call(target, waitMs)).replace(GATEWAY_ADDRESS, peer.address);

/** Calls until every endpoint has answered, unless a session or a dropped call prevents that. */
async function expectOutcomes(peer: Peer, target: Target, expected: ReadonlySet<string>, title: string): Promise<void> {
  const mayDrop = expected.has("silent");
  const seen = new Set([await call(peer, target, mayDrop ? BRIEFLY : undefined)]);
  const limit = target.isSticky ? 3 : SAMPLES;
  for (let calls = 1; !mayDrop && calls < limit && seen.size < expected.size; calls++)
    seen.add(await call(peer, target));
  for (const outcome of seen) expect([...expected], title).toContain(outcome);
  if (!mayDrop) expect(seen.size, title).toBe(target.isSticky ? 1 : expected.size);
}

describe("generated Services and NetworkPolicies", () => {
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
    for (const { addresses } of worlds) expect(addresses).toEqual(simulated.addresses);
    const nodes = await Promise.all([0, 1].map((index) => real.cluster.get(`node/node-${index}`)));
    const nodeAddresses = nodes.map(({ status }) => status?.addresses?.[0].address ?? "");
    const relayedToPod = vi.spyOn(PodAttachment.prototype, "connect");
    const kinds = new Set<string>();

    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEED_COUNT; seed++) {
      const scenario = new Scenario(seed, simulated.addresses, nodeAddresses);
      // Without sessions, the reference shows every endpoint that a session could have.
      await applyScenario(simulated, scenario, { sessionAffinity: "None" });
      await Promise.all(worlds.map((world) => applyScenario(world, scenario)));
      expect([...real.notices, ...mixed.notices], `seed ${seed}`).toEqual([]);
      const cases = [];
      for (const [client, peer] of simulated.peers.entries())
        for (const target of scenario.targets) {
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
            const title = `seed ${seed}, ${world.title}: p${client} to ${target.protocol} ${target.address}:${target.port}`;
            const check = () => expectOutcomes(world.peers[client], target, expected, title);
            if (!target.isSticky) return check();
            const checked = (sessions.get(client) ?? Promise.resolve()).then(check);
            sessions.set(client, checked);
            return checked;
          }),
        );
        if (world === real) expect(relayedToPod.mock.calls, `seed ${seed}`).toEqual([]);
      }
      await Promise.all([simulated, ...worlds].map((world) => removeScenario(world, scenario)));
    }
    if (SEED_COUNT > 1) expect([...kinds]).toEqual(expect.arrayContaining(["answered", "refused", "silent"]));
    expect([...real.notices, ...mixed.notices]).toEqual([]);
    expect(relayed.notices).toEqual([expect.stringContaining("lacks NAT or conntrack")]);
  });
});
