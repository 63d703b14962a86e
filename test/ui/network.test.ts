/** The wording and the limits of what the map says about NetworkPolicies. `server/connections` checks that it is true. */
import { describe, expect, it } from "vitest";
import { GATEWAY_PROXY } from "../../api/kinds/networking/networkpolicy/built-in-pods.js";
import type { NetworkPolicySpec } from "../../api/kinds/schema/api/networking.v1.js";
import { type ObjectSummary, type PodSummary, summaryKey } from "../../ui/history/summary.js";
import { snapshotWithoutCauses } from "../../ui/model/causes.js";
import { filterToProblems } from "../../ui/model/filter.js";
import { layOutMaps } from "../../ui/model/map/map.js";
import { relatedTo } from "../../ui/model/related.js";
import { groupByRelation } from "../../ui/model/relations.js";
import { buildViewModel } from "../../ui/model/view-model.js";
import { en } from "../../ui/texts/en.js";
import { ko } from "../../ui/texts/ko.js";

const snapshotOf = (all: readonly ObjectSummary[]) => new Map(all.map((object) => [summaryKey(object), object]));
const named = (name: string) => ({ namespace: "default", name });
const app = (name: string) => ({ podSelector: { matchLabels: { app: name } } });
const policy = (name: string, spec: NetworkPolicySpec): ObjectSummary => ({
  ...named(name),
  kind: "NetworkPolicy",
  spec,
});

let lastAddress = 1;
const pod = (name: string, more: Partial<PodSummary> = {}): PodSummary => ({
  ...named(name),
  kind: "Pod",
  status: "Running",
  ready: true,
  restarts: 0,
  containers: [],
  claims: [],
  ip: `10.244.0.${++lastAddress}`,
  labels: { app: name },
  ...more,
});
function deployment(name: string, ...pods: Partial<PodSummary>[]): ObjectSummary[] {
  const owner = { ...named(name), kind: "Deployment", wanted: 1, ready: 1, podLabels: { app: name } } as const;
  const shared = { owner: summaryKey(owner), labels: owner.podLabels };
  return [owner, ...(pods.length > 0 ? pods : [{}]).map((more, i) => pod(`${name}-${i}`, { ...shared, ...more }))];
}
const APPS = [...deployment("api", { ports: [{ name: "http", containerPort: 80 }] }), ...deployment("client")];

function draw(all: readonly ObjectSummary[], texts = en) {
  const model = buildViewModel(snapshotOf(all), (namespace) => namespace === "default");
  const [{ bands }] = layOutMaps({ model, texts, waits: new Map(), toggled: new Set() }).maps;
  const sheets = bands.flatMap((band) => band.sheets);
  const rows = sheets.flatMap(({ groups }) => groups).flatMap(({ accessRows }) => accessRows);
  const nameOf = (id: string) => id.split(/[/ ]/)[2];
  const arrows = sheets
    .flatMap(({ strokesByGap }) => strokesByGap.flat())
    .flatMap(({ line: { isPolicy, from, to } }) => (isPolicy ? `${nameOf(from.id)} → ${nameOf(to.id)}` : []));
  return { rows, sentences: rows.map(({ text }) => text), arrows };
}

describe("NetworkPolicies on the map", () => {
  const team = { namespaceSelector: { matchLabels: { team: "b" } } };
  const probe: ObjectSummary[] = [
    { kind: "Namespace", namespace: "", name: "other", labels: { team: "b" } },
    { ...pod("probe"), namespace: "other" },
  ];

  it.each<[string, NetworkPolicySpec["ingress"], string[], string[]]>([
    ["no rules", [], ["cannot be reached"], []],
    ["a rule for everything", [{ from: [app("client")] }, {}], ["reachable from anywhere"], ["client → api"]],
    [
      "a named port",
      [{ from: [app("client")], ports: [{ port: "http" }] }],
      ["reachable only from client on 80/TCP"],
      ["client → api"],
    ],
    [
      "a port name that the pod lacks",
      [{ from: [app("client")], ports: [{ port: "web" }] }],
      ["cannot be reached"],
      [],
    ],
    [
      "a pod of a hidden namespace",
      [{ from: [{ ...app("probe"), ...team }] }],
      ["reachable only from other/probe"],
      [],
    ],
    ["all pods of some namespaces", [{ from: [team] }], ["reachable only from any pod in namespaces with team=b"], []],
    ["all pods of its namespace", [{ from: [{ podSelector: {} }] }], ["reachable only from any pod in default"], []],
    [
      "a selector that matches no pod",
      [{ from: [app("new")] }],
      ["reachable only from pods with app=new in default"],
      [],
    ],
  ])("describes %s", (_, ingress, sentences, arrows) =>
    expect(draw([...APPS, ...probe, policy("limit", { ...app("api"), ingress })])).toMatchObject({ sentences, arrows }),
  );

  it("draws an arrow for an egress rule, and says that DNS is left out", () => {
    const all = [...APPS, policy("out", { ...app("client"), policyTypes: ["Egress"], egress: [{ to: [app("api")] }] })];
    expect(draw(all)).toMatchObject({
      sentences: ["can connect only to api", "cannot reach DNS"],
      arrows: ["client → api"],
    });
    expect(draw(all, ko).sentences).toEqual(["api에만 연결 가능", "DNS에 연결할 수 없음"]);
  });

  it("names the pods of a box that differ, and leads arrows to them", () => {
    const all = [
      pod("db"),
      pod("client"),
      pod("idle"),
      policy("limit", { ...app("db"), ingress: [{ from: [app("client")] }] }),
    ];
    expect(draw(all)).toMatchObject({ sentences: ["db: reachable only from client"], arrows: ["client → db"] });
  });

  it("does not call a pod with hostNetwork isolated", () => {
    expect(draw([pod("agent", { hostNetwork: true }), policy("deny", {})]).sentences).toEqual([]);
  });

  it("keeps one sentence and one arrow while a new pod has no address", () => {
    const all = [
      ...deployment("api", {}, { ip: undefined, ready: false }),
      ...deployment("client"),
      policy("in", { ...app("api"), ingress: [{ from: [app("client")] }] }),
      policy("out", {
        ...app("client"),
        policyTypes: ["Egress"],
        egress: [{ to: [{ ipBlock: { cidr: "10.0.0.0/8" } }] }],
      }),
    ];
    expect(draw(all)).toMatchObject({
      sentences: ["can connect only to 10.0.0.0/8", "reachable only from client"],
      arrows: ["client → api"],
    });
  });

  it("shows a selector that matches many workloads in their place", () => {
    const clients = Array.from({ length: 7 }, (_, i) => deployment(`job-${i}`, { labels: { app: "job" } })).flat();
    expect(
      draw([...APPS, ...clients, policy("limit", { ...app("api"), ingress: [{ from: [app("job")] }] })]),
    ).toMatchObject({
      sentences: ["reachable only from pods with app=job in default"],
      arrows: [],
    });
  });

  it("counts the sentences for which a box has no room, and leads to a pod's panel", () => {
    const ingress = Array.from({ length: 9 }, (_, i) => ({ ports: [{ port: 80 + i }] }));
    expect(draw([...APPS, policy("limit", { ...app("api"), ingress })]).rows.slice(4)).toMatchObject([
      { text: "and from anywhere on 84/TCP", objectKey: "NetworkPolicy/default/limit" },
      { text: "and 4 more", objectKey: "Pod/default/api-0" },
    ]);
  });

  it("relates a policy to the pods that it selects, and to the standalone pods that it lets through", () => {
    const limit = policy("limit", { ...app("db"), ingress: [{ from: [app("client")] }] });
    const snapshot = snapshotOf([pod("db"), pod("client"), pod("idle"), limit]);
    const others = [...relatedTo(snapshot, summaryKey(limit))].filter((key) => key.startsWith("Pod/"));
    expect(groupByRelation(snapshot, summaryKey(limit), others)).toEqual([
      ["leadsTo", ["Pod/default/db"]],
      ["usedBy", ["Pod/default/client"]],
    ]);
  });
});

describe("a route under NetworkPolicies", () => {
  const [open, closed] = [pod("open"), pod("closed")];
  const route = { ...named("door"), kind: "HTTPRoute", routes: [{ from: "*/", service: "web", port: 80 }] } as const;
  const served = { ...route, proxy: { name: GATEWAY_PROXY, address: "172.18.0.1" } };
  const snapshotWith = (door: ObjectSummary, endpoints: readonly PodSummary[]) =>
    snapshotOf([
      door,
      ...endpoints,
      policy("deny", app("closed")),
      { ...named("web"), kind: "Service", type: "ClusterIP", ports: [], portSpecs: [{ port: 80, protocol: "TCP" }] },
      {
        ...named("web-x"),
        kind: "EndpointSlice",
        service: "web",
        ports: [{ port: 8080 }],
        answers: endpoints.map(({ ip = "", ready }) => ({ address: ip, ready })),
      },
    ]);
  const blockersIn = (snapshot: ReturnType<typeof snapshotOf>) =>
    buildViewModel(snapshot, () => true).ingresses[0].routes[0].blockedBy;

  it.each<[string, ObjectSummary, PodSummary[], string[] | undefined]>([
    ["is blocked if its only pod is", served, [closed], ["NetworkPolicy/default/deny"]],
    ["works if the proxy may reach another pod", served, [closed, open], undefined],
    [
      "is blocked if that other pod is not ready",
      served,
      [closed, { ...open, ready: false }],
      ["NetworkPolicy/default/deny"],
    ],
    ["is not judged if its proxy is unknown", route, [closed], undefined],
  ])("%s", (_, door, endpoints, blockers) => expect(blockersIn(snapshotWith(door, endpoints))).toEqual(blockers));

  it("counts as a problem, unless causes are hidden", () => {
    const countProblems = (snapshot: ReturnType<typeof snapshotWithoutCauses>) =>
      filterToProblems(
        buildViewModel(snapshot, () => true),
        new Map(),
        false,
      ).ingresses.length;
    const snapshot = snapshotWith(served, [closed]);
    expect([snapshot, snapshotWithoutCauses(snapshot)].map(countProblems)).toEqual([1, 0]);
  });
});
