import { describe, expect, it } from "vitest";
import type { Pod } from "../../../client/api.js";
import { podRequests } from "../../../controllers/scheduler/resources.js";
import { node, pod } from "../volume/support.js";
import { claim, firstAvailable, formatAllocation, request, slice } from "./allocator/support.js";
import { type PlacedPod, plan, schedulingMessage } from "./support.js";

const container = (name: string, cpu: string) => ({ name, resources: { requests: { cpu } } });

describe("required pod affinity with two terms", () => {
  const nodes = [node("racked", { labels: { rack: "r1" } }), node("loose")];
  const cache = { role: "cache" };
  const shop = { team: "shop" };
  const both = { ...cache, ...shop };
  const terms = [cache, shop].map((matchLabels) => ({ topologyKey: "rack", labelSelector: { matchLabels } }));
  const spec = { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } } };

  it.each<[string, Record<string, string>, Record<string, string>[], string, string]>([
    ["accepts one pod that matches both", {}, [both], "racked", "on racked"],
    ["rejects two pods that match one each", {}, [cache, shop], "racked", "2 node(s) didn't match pod affinity"],
    ["starts a group if its only member is in no domain", both, [both], "loose", "on racked"],
  ])("%s", (_, labels, others, where, expected) => {
    const placed = others.map((other, i): PlacedPod => [pod(`other-${i}`, {}, other), where]);
    expect(schedulingMessage(pod("p", spec, labels), { nodes, placed })).toContain(expected);
  });
});

it.each([
  [0, "default/minor"],
  [1, "default/major"],
  [2, "default/minor"],
])("with %i disruptions allowed for two pods, preempts %s", (disruptionsAllowed, key) => {
  const matchLabels = { team: "shop" };
  const half = (name: string, priority: number) =>
    pod(name, { priority, containers: [container("c", "2")] }, matchLabels);
  const placed = [half("major", 2), half("minor", 1)].map((other): PlacedPod => [other, "only"]);
  const budgets = [
    { metadata: { namespace: "default" }, spec: { selector: { matchLabels } }, status: { disruptionsAllowed } },
  ];
  expect(plan(half("p", 9), { nodes: [node("only")], placed, budgets })).toMatchObject({ victims: [{ key }] });
});

it("adds to an init container's requests only the sidecars before it", () => {
  const sidecar = { ...container("proxy", "200m"), restartPolicy: "Always" };
  const setup = container("setup", "700m");
  const cpuOf = (...initContainers: object[]): number => podRequests(pod("p", { initContainers }) as Pod).cpu;
  expect([cpuOf(sidecar, setup), cpuOf(setup, sidecar)]).toEqual([900, 700]);
});

it("moves to a smaller alternative without timing out if a later request exceeds the device limit", () => {
  const names = Array.from({ length: 50 }, (_, i) => `d${i}`);
  const requests = [firstAvailable("a", ["many", { count: 19 }], ["one", {}]), request("b", { count: 17 })];
  expect(formatAllocation({ slices: [slice("p", names)], claims: [claim("c", requests)] })).toMatch(/^a\/one=p\/d0 b=/);
});
