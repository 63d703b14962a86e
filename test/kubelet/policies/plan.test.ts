import { describe, expect, it } from "vitest";
import type { NetworkPolicySpec } from "../../../api/kinds/schema/api/networking.v1.js";
import {
  type ConnectionAttempt,
  findBlockingPolicy,
  type NetworkPolicy,
  type PolicyPeer,
  type PolicyProtocol,
} from "../../../kubelet/policies/plan.js";

/** Two pods in each of two namespaces, on two nodes; `out` is somebody outside. */
const NODES = ["172.18.0.2", "172.18.0.3"] as const;
const PORTS = new Map([
  ["http TCP", 80],
  ["dns UDP", 53],
]);
const pod = (namespace: string, name: string, address: string, node: 0 | 1, tier: string): [string, PolicyPeer] => [
  `${namespace}/${name}`,
  {
    address,
    pod: {
      namespace,
      name,
      labels: { app: name, tier },
      namespaceLabels: { team: namespace },
      nodeAddress: NODES[node],
      port: (named, protocol) => PORTS.get(`${named} ${protocol}`),
    },
  },
];
const ENDS = new Map<string, PolicyPeer>([
  pod("shop", "web", "10.244.1.1", 0, "front"),
  pod("shop", "db", "10.244.2.1", 1, "back"),
  pod("blog", "web", "10.244.1.2", 0, "front"),
  pod("blog", "db", "10.244.2.2", 1, "back"),
  ["out", { address: "203.0.113.7" }],
]);
const NAMES = [...ENDS.keys()];
const PEERS = NAMES.filter((name) => name !== "out");

const policy = (spec: NetworkPolicySpec, name = "p", namespace = "shop"): NetworkPolicy => ({
  metadata: { namespace, name },
  spec,
});
const judge = (
  from: string,
  to: string,
  policies: readonly NetworkPolicy[],
  port = 80,
  protocol: PolicyProtocol = "TCP",
  more: Partial<ConnectionAttempt> = {},
) =>
  findBlockingPolicy(
    { from: ENDS.get(from) as PolicyPeer, to: ENDS.get(to) as PolicyPeer, port, protocol, ...more },
    (namespace) => policies.filter(({ metadata }) => metadata.namespace === namespace),
  );

/** Who does not reach shop/web; and whom shop/web does not reach. */
const shutOut = (policies: readonly NetworkPolicy[]): readonly string[] =>
  NAMES.filter((from) => judge(from, "shop/web", policies));
const shutIn = (policies: readonly NetworkPolicy[]): readonly string[] =>
  NAMES.filter((to) => judge("shop/web", to, policies));

const WEB = { matchLabels: { app: "web" } };
const DB = { matchLabels: { app: "db" } };
const BLOG = { matchLabels: { team: "blog" } };
const OTHERS = ["shop/db", "blog/web", "blog/db", "out"];
type From = NonNullable<NonNullable<NetworkPolicySpec["ingress"]>[number]["from"]>;

describe("NetworkPolicies: whom they let in", () => {
  it.each<readonly [string, readonly NetworkPolicySpec[], readonly string[]]>([
    ["no policy: everybody", [], []],
    ["one that selects nobody here", [{ podSelector: DB, policyTypes: ["Ingress"] }], []],
    ["default deny", [{ podSelector: {}, policyTypes: ["Ingress"] }], OTHERS],
    ["default deny, without types", [{ podSelector: {} }], OTHERS],
    ["one that is about egress alone", [{ podSelector: WEB, policyTypes: ["Egress"] }], []],
    ["an empty rule lets all in", [{ podSelector: WEB, ingress: [{}] }], []],
    [
      "policies add up",
      [{ podSelector: {} }, { podSelector: WEB, ingress: [{ from: [{ podSelector: DB }] }] }],
      ["blog/web", "blog/db", "out"],
    ],
    [
      "rules add up",
      [{ podSelector: WEB, ingress: [{ from: [{ podSelector: DB }] }, { from: [{ namespaceSelector: BLOG }] }] }],
      ["out"],
    ],
    [
      "peers add up",
      [{ podSelector: WEB, ingress: [{ from: [{ podSelector: DB }, { namespaceSelector: BLOG }] }] }],
      ["out"],
    ],
    [
      "selectors of one peer both count",
      [{ podSelector: WEB, ingress: [{ from: [{ podSelector: DB, namespaceSelector: BLOG }] }] }],
      ["shop/db", "blog/web", "out"],
    ],
    [
      "all namespaces, but not those outside",
      [{ podSelector: WEB, ingress: [{ from: [{ namespaceSelector: {} }] }] }],
      ["out"],
    ],
    [
      "all pods of its own namespace",
      [{ podSelector: WEB, ingress: [{ from: [{ podSelector: {} }] }] }],
      ["blog/web", "blog/db", "out"],
    ],
    [
      "expressions",
      [
        {
          podSelector: {},
          ingress: [
            {
              from: [
                {
                  namespaceSelector: {},
                  podSelector: { matchExpressions: [{ key: "tier", operator: "NotIn", values: ["front"] }] },
                },
              ],
            },
          ],
        },
      ],
      ["blog/web", "out"],
    ],
    [
      "a network",
      [{ podSelector: WEB, ingress: [{ from: [{ ipBlock: { cidr: "10.244.2.0/24" } }] }] }],
      ["blog/web", "out"],
    ],
    [
      "a network without a part",
      [{ podSelector: WEB, ingress: [{ from: [{ ipBlock: { cidr: "0.0.0.0/0", except: ["10.244.0.0/16"] } }] }] }],
      ["shop/db", "blog/web", "blog/db"],
    ],
    ["a network of IPv6", [{ podSelector: WEB, ingress: [{ from: [{ ipBlock: { cidr: "::/0" } }] }] }], OTHERS],
    ["a port that is asked", [{ podSelector: WEB, ingress: [{ ports: [{ port: 80 }] }] }], []],
    ["another port", [{ podSelector: WEB, ingress: [{ ports: [{ port: 81 }] }] }], OTHERS],
    ["ports up to another", [{ podSelector: WEB, ingress: [{ ports: [{ port: 79, endPort: 81 }] }] }], []],
    ["ports that end before", [{ podSelector: WEB, ingress: [{ ports: [{ port: 70, endPort: 79 }] }] }], OTHERS],
    ["a port by its name", [{ podSelector: WEB, ingress: [{ ports: [{ port: "http" }] }] }], []],
    ["a name that the pod does not have", [{ podSelector: WEB, ingress: [{ ports: [{ port: "admin" }] }] }], OTHERS],
    ["another protocol", [{ podSelector: WEB, ingress: [{ ports: [{ port: 80, protocol: "UDP" }] }] }], OTHERS],
    ["any port of a protocol", [{ podSelector: WEB, ingress: [{ ports: [{ protocol: "TCP" }] }] }], []],
    [
      "ports and peers both count",
      [{ podSelector: WEB, ingress: [{ from: [{ podSelector: DB }], ports: [{ port: 81 }] }] }],
      OTHERS,
    ],
  ])("%s", (_what, specs, expected) => {
    expect(shutOut(specs.map((spec, i) => policy(spec, `p${i}`)))).toEqual(expected);
  });

  it("one of another namespace says nothing", () => {
    expect(shutOut([policy({ podSelector: {} }, "deny", "blog")])).toEqual([]);
  });
});

describe("NetworkPolicies: whom they let out to", () => {
  const to = (peers: From, more: object = {}): NetworkPolicySpec => ({
    podSelector: WEB,
    policyTypes: ["Egress"],
    egress: [{ to: peers, ...more }],
  });
  it.each<readonly [string, readonly NetworkPolicySpec[], readonly string[]]>([
    ["default deny", [{ podSelector: {}, policyTypes: ["Egress"] }], OTHERS],
    [
      "rules for egress make it one for both",
      [{ podSelector: WEB, egress: [{ to: [{ podSelector: DB }] }] }],
      ["blog/web", "blog/db", "out"],
    ],
    ["pods of another namespace", [to([{ namespaceSelector: BLOG }])], ["shop/db", "out"]],
    ["a network", [to([{ ipBlock: { cidr: "203.0.113.0/24" } }])], ["shop/db", "blog/web", "blog/db"]],
    [
      "a port by the name that the other side has",
      [to([{ namespaceSelector: {} }], { ports: [{ port: "http" }] })],
      ["out"],
    ],
  ])("%s", (_what, specs, expected) => {
    expect(shutIn(specs.map((spec, i) => policy(spec, `p${i}`)))).toEqual(expected);
  });

  it("both ends must allow it, and whoever stops it is told", () => {
    const [deny, open] = [
      policy({ podSelector: {}, policyTypes: ["Egress"] }, "no-way-out"),
      policy({ podSelector: {}, policyTypes: ["Ingress"] }, "no-way-in", "blog"),
    ];
    expect(judge("shop/web", "blog/db", [deny, open])).toMatchObject({
      direction: "Egress",
      policies: ["no-way-out"],
      pod: { name: "web" },
    });
    expect(judge("shop/web", "blog/db", [open])).toMatchObject({
      direction: "Ingress",
      policies: ["no-way-in"],
      pod: { name: "db" },
    });
    expect(judge("blog/web", "shop/web", [deny, open])).toBeUndefined();
  });
});

describe("NetworkPolicies: what they never stop", () => {
  const deny = PEERS.map((name) =>
    policy({ podSelector: {}, policyTypes: ["Ingress", "Egress"] }, "deny", name.split("/")[0]),
  );
  const at = (address: string): PolicyPeer => ({ address });
  it("a pod and itself", () => {
    expect(PEERS.filter((name) => judge(name, name, deny))).toEqual([]);
  });
  it("a pod and its own node, but other nodes", () => {
    const web = ENDS.get("shop/web") as PolicyPeer;
    const stops = (from: PolicyPeer, to: PolicyPeer): boolean =>
      findBlockingPolicy({ from, to, port: 80, protocol: "TCP" }, () => deny) !== undefined;
    expect(NODES.map((node) => [stops(at(node), web), stops(web, at(node))])).toEqual([
      [false, false],
      [true, true],
    ]);
  });
  it("who is hidden by a service is judged by the address that is seen", () => {
    const own = [policy({ podSelector: {}, ingress: [{ from: [{ podSelector: {} }] }] })];
    expect(judge("shop/db", "shop/web", own)).toBeUndefined();
    expect(judge("shop/db", "shop/web", own, 80, "TCP", { as: at(NODES[1]) })).toMatchObject({ direction: "Ingress" });
    expect(judge("blog/db", "shop/web", own, 80, "TCP", { as: at(NODES[0]) })).toBeUndefined();
  });
});
