import { InvalidArgumentError } from "commander";
import { describe, expect, it } from "vitest";
import { parseTaintFlag } from "../../../cli/commands/nodes/taint.js";
import type { Node } from "../../../client/api.js";
import { reachableAddress } from "../../../cluster/remote-nodes/address.js";
import { allocateMissingPodCIDRs } from "../../../cluster/remote-nodes/register.js";
import { buildSimulatedNodes, isReal } from "../../../cluster/remote-nodes/simulated.js";
import { createSubnets } from "../../../kubelet/network/subnets.js";

describe("the address at which the API server reaches the kubelets", () => {
  const here = [
    { address: "127.0.0.1", cidr: "127.0.0.1/8" },
    { address: "192.168.1.10", cidr: "192.168.1.10/24" },
    { address: "172.18.0.1", cidr: "172.18.0.1/16" },
    { address: "fe80::1", cidr: null },
  ];
  it.each([
    ["is loopback for a local API server", ["192.168.1.10"], "127.0.0.1", "127.0.0.1"],
    ["is on the container network for an API server in a container", ["172.18.0.2"], "127.0.0.1", "172.18.0.1"],
    ["is the outbound address for a remote API server", ["10.9.8.7"], "192.168.1.10", "192.168.1.10"],
    ["is the outbound address if the API server's address is unknown", [], "192.168.1.10", "192.168.1.10"],
  ])("%s", (_, servers, local, expected) => {
    expect(reachableAddress(servers, here, local)).toBe(expected);
  });
});

describe("pod CIDRs", () => {
  const node = (podCIDR?: string): Node => ({ metadata: {}, spec: { podCIDR } });
  const choose = (wanted: readonly string[], present: Record<string, Node>) =>
    Object.fromEntries(allocateMissingPodCIDRs(wanted, new Map(Object.entries(present)), createSubnets()));
  it("follow the order of the nodes, so that all processes choose the same ones", () => {
    expect(choose(["a", "b"], {})).toEqual({ a: "10.244.0.0/24", b: "10.244.1.0/24" });
    expect(choose(["a", "b"], { a: node("10.244.0.0/24"), b: node() })).toEqual({ b: "10.244.1.0/24" });
  });
  it("do not overlap those of existing nodes", () => {
    expect(choose(["a", "b"], { real: node("10.244.1.0/24"), far: node("192.168.3.0/24") })).toEqual({
      a: "10.244.0.0/24",
      b: "10.244.3.0/24",
    });
  });
});

describe("a simulated node", () => {
  it("gets the mockube.dev/node label and taint in addition to its pool's", () => {
    const [created] = buildSimulatedNodes([
      { name: "gpu", taints: [{ key: "gpu", effect: "NoSchedule" }], labels: { a: "b" } },
    ]);
    expect(created.metadata).toMatchObject({
      name: "gpu-0",
      labels: { "mockube.dev/node": "simulated", "mockube.dev/node-pool": "gpu", a: "b" },
    });
    expect(created.spec?.taints).toEqual([
      { key: "mockube.dev/node", value: "simulated", effect: "NoSchedule" },
      { key: "gpu", effect: "NoSchedule" },
    ]);
    expect(buildSimulatedNodes([{ name: "n" }], [])[0].spec).toEqual({});
  });
  it("is distinguished from real nodes", () => {
    expect(isReal(buildSimulatedNodes([{ name: "n" }])[0])).toBe(false);
    expect(isReal({ metadata: { annotations: { "kwok.x-k8s.io/node": "fake" } } })).toBe(false);
    expect(isReal({ metadata: { name: "new" } })).toBe(true);
  });
  it.each([
    [
      "taints in kubectl's syntax",
      ["a=b:NoSchedule", "c:NoExecute"],
      [
        { key: "a", value: "b", effect: "NoSchedule" },
        { key: "c", effect: "NoExecute" },
      ],
    ],
    ["an empty flag as no taints", [""], []],
  ])("parses %s", (_name, texts, taints) => {
    let found: ReturnType<typeof parseTaintFlag> = [];
    for (const text of texts) found = parseTaintFlag(text, found);
    expect(found).toEqual(taints);
  });
  it.each(["a=b", ":NoSchedule", "a:Never"])("rejects the taint '%s'", (text) => {
    expect(() => parseTaintFlag(text)).toThrow(InvalidArgumentError);
  });
});
