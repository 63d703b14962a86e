import { InvalidArgumentError } from "commander";
import { describe, expect, it } from "vitest";
import { taintFlag } from "../../../cli/nodes/taint.js";
import type { Node } from "../../../client/api.js";
import { reachableAddress } from "../../../cluster/remote-nodes/address.js";
import { allocateMissingPodCIDRs } from "../../../cluster/remote-nodes/register.js";
import { isReal, simulatedNodes } from "../../../cluster/remote-nodes/simulated.js";
import { createSubnets } from "../../../kubelet/subnets.js";

describe("the address at which the API server reaches the kubelets", () => {
  const here = [
    { address: "127.0.0.1", cidr: "127.0.0.1/8" },
    { address: "192.168.1.10", cidr: "192.168.1.10/24" },
    { address: "172.18.0.1", cidr: "172.18.0.1/16" },
    { address: "fe80::1", cidr: null },
  ];
  it.each([
    ["is loopback where it runs on this machine", ["192.168.1.10"], "127.0.0.1", "127.0.0.1"],
    ["is that of the container network where it runs in a container", ["172.18.0.2"], "127.0.0.1", "172.18.0.1"],
    ["is the one on the route to it where it is far away", ["10.9.8.7"], "192.168.1.10", "192.168.1.10"],
    ["is the one on the route to it where the cluster does not say where it is", [], "192.168.1.10", "192.168.1.10"],
  ])("%s", (_, servers, local, expected) => {
    expect(reachableAddress(servers, here, local)).toBe(expected);
  });
});

describe("the networks for pods", () => {
  const node = (podCIDR?: string): Node => ({ metadata: {}, spec: { podCIDR } });
  const choose = (wanted: readonly string[], present: Record<string, Node>) =>
    Object.fromEntries(allocateMissingPodCIDRs(wanted, new Map(Object.entries(present)), createSubnets()));
  it("follow the order of the nodes, so that all processes choose the same ones", () => {
    expect(choose(["a", "b"], {})).toEqual({ a: "10.244.0.0/24", b: "10.244.1.0/24" });
    expect(choose(["a", "b"], { a: node("10.244.0.0/24"), b: node() })).toEqual({ b: "10.244.1.0/24" });
  });
  it("are not those of other nodes", () => {
    expect(choose(["a", "b"], { real: node("10.244.1.0/24"), far: node("192.168.3.0/24") })).toEqual({
      a: "10.244.0.0/24",
      b: "10.244.3.0/24",
    });
  });
});

describe("a simulated node", () => {
  it("has a label, and a taint that keeps other pods away, beside those of its pool", () => {
    const [made] = simulatedNodes([
      { name: "gpu", taints: [{ key: "gpu", effect: "NoSchedule" }], labels: { a: "b" } },
    ]);
    expect(made.metadata).toMatchObject({
      name: "gpu-0",
      labels: { "mockube.dev/node": "simulated", "mockube.dev/node-pool": "gpu", a: "b" },
    });
    expect(made.spec?.taints).toEqual([
      { key: "mockube.dev/node", value: "simulated", effect: "NoSchedule" },
      { key: "gpu", effect: "NoSchedule" },
    ]);
    expect(simulatedNodes([{ name: "n" }], [])[0].spec).toEqual({});
  });
  it("is told from those of machines", () => {
    expect(isReal(simulatedNodes([{ name: "n" }])[0])).toBe(false);
    expect(isReal({ metadata: { annotations: { "kwok.x-k8s.io/node": "fake" } } })).toBe(false);
    expect(isReal({ metadata: { name: "new" } })).toBe(true);
  });
  it.each([
    [
      ["a=b:NoSchedule", "c:NoExecute"],
      [
        { key: "a", value: "b", effect: "NoSchedule" },
        { key: "c", effect: "NoExecute" },
      ],
    ],
    [[""], []],
  ])("takes taints as kubectl writes them: %j", (texts, taints) => {
    let found: ReturnType<typeof taintFlag> = [];
    for (const text of texts) found = taintFlag(text, found);
    expect(found).toEqual(taints);
  });
  it.each(["a=b", ":NoSchedule", "a:Never"])("refuses %j as a taint", (text) => {
    expect(() => taintFlag(text)).toThrow(InvalidArgumentError);
  });
});
