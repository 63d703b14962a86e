import { describe, expect, it } from "vitest";
import { expandSearchPath, type PodDns, podResolverConfig } from "../../../dns/explain/search.js";

const CLUSTER = ["default.svc.cluster.local", "svc.cluster.local", "cluster.local"];

describe("a pod's resolver configuration", () => {
  it.each<[string, PodDns | undefined, boolean, string[], number]>([
    ["defaults to cluster DNS", undefined, true, CLUSTER, 5],
    ["uses cluster DNS with ClusterFirst", { dnsPolicy: "ClusterFirst" }, true, CLUSTER, 5],
    [
      "uses the node's DNS with ClusterFirst and hostNetwork",
      { dnsPolicy: "ClusterFirst", hostNetwork: true },
      false,
      [],
      1,
    ],
    [
      "uses cluster DNS with ClusterFirstWithHostNet",
      { dnsPolicy: "ClusterFirstWithHostNet", hostNetwork: true },
      true,
      CLUSTER,
      5,
    ],
    ["uses the node's DNS with Default", { dnsPolicy: "Default" }, false, [], 1],
    [
      "uses only dnsConfig with None",
      { dnsPolicy: "None", dnsConfig: { nameservers: ["10.0.0.1"], searches: ["corp.test."] } },
      false,
      ["corp.test"],
      1,
    ],
    [
      "appends search domains without duplicates",
      { dnsConfig: { searches: ["corp.test", "cluster.local"] } },
      true,
      [...CLUSTER, "corp.test"],
      5,
    ],
    [
      "takes ndots from dnsConfig",
      { dnsConfig: { options: [{ name: "ndots", value: "2" }, { name: "edns0" }] } },
      true,
      CLUSTER,
      2,
    ],
  ])("%s", (_, pod, cluster, search, ndots) => {
    expect(podResolverConfig("default", "cluster.local", pod)).toEqual({ cluster, search, ndots });
  });

  it.each([
    ["tries the search domains first for a short name", "nginx", 5, ["nginx.a", "nginx.b", "nginx"]],
    ["skips the search domains for an absolute name", "nginx.", 5, ["nginx"]],
    ["tries a name with ndots dots as absolute first", "a.b.c", 2, ["a.b.c", "a.b.c.a", "a.b.c.b"]],
    ["tries a name with fewer than ndots dots as absolute last", "a.b", 2, ["a.b.a", "a.b.b", "a.b"]],
  ])("%s", (_title, name, ndots, expected) => {
    expect(expandSearchPath(name, { cluster: true, search: ["a", "b"], ndots })).toEqual(expected);
  });
});
