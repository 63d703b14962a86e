import { describe, expect, it } from "vitest";
import { keyOf, type ObjectSummary, type PodSummary, parseSummaryKey, summaryKey } from "../../ui/history/summary.js";
import { buildIngressModels } from "../../ui/model/ingresses.js";
import { relatedTo } from "../../ui/model/related.js";
import { groupByRelation } from "../../ui/model/relations.js";
import { buildVolumesModel } from "../../ui/model/volumes.js";

const snapshotOf = (...all: ObjectSummary[]) => new Map(all.map((object) => [summaryKey(object), object]));
const everywhere = () => true;
const named = (name: string) => ({ namespace: "default", name });
const claimKey = (name: string): string => keyOf("PersistentVolumeClaim", "default", name);

const pod = (name: string, node: string, claims: string[], owner?: string): PodSummary => ({
  ...named(name),
  kind: "Pod",
  status: "Running",
  ready: true,
  restarts: 0,
  containers: [],
  node,
  claims,
  owner,
});
const claim = (name: string, volume?: string, more: object = {}): ObjectSummary => ({
  ...named(name),
  kind: "PersistentVolumeClaim",
  status: volume ? "Bound" : "Pending",
  volume,
  ...more,
});
const volume = (name: string, status: string, claimed?: string): ObjectSummary => ({
  kind: "PersistentVolume",
  namespace: "",
  name,
  status,
  ...(claimed ? { claim: claimKey(claimed) } : {}),
});
const service = (name: string): ObjectSummary => ({ ...named(name), kind: "Service", type: "ClusterIP", ports: [] });
const slice = (of: string, ...pods: string[]): ObjectSummary => ({
  ...named(`${of}-x`),
  kind: "EndpointSlice",
  service: of,
  answers: pods.map((podName) => ({ address: "10.1.0.1", pod: podName, ready: true })),
});
const node = (name: string): ObjectSummary => ({ kind: "Node", namespace: "", name, ready: true });

describe("the Volumes view", () => {
  const classes: ObjectSummary[] = [
    { kind: "StorageClass", namespace: "", name: "late", waitsForPod: true },
    { kind: "StorageClass", namespace: "", name: "soon" },
  ];
  it("shows each claim's binding state and the pods that use it", () => {
    const snapshot = snapshotOf(
      ...classes,
      claim("www-web-10", "pv-10"),
      claim("www-web-2", "pv-2"),
      claim("unused", undefined, { storageClass: "late" }),
      claim("used", undefined, { storageClass: "late" }),
      claim("stuck", undefined, { storageClass: "soon" }),
      claim("leaving", "pv-3", { deleting: true }),
      claim("lost", "pv-4", { status: "Lost" }),
      pod("web-2", "a", ["www-web-2", "used"]),
    );
    expect(
      buildVolumesModel(snapshot, everywhere).claims.map(({ claim, status, waitsForPod, pods }) =>
        [claim.name, status, ...(waitsForPod ? ["waitsForPod"] : []), ...pods].join(" "),
      ),
    ).toEqual([
      "leaving Terminating",
      "lost Lost",
      "stuck Pending",
      "unused Pending waitsForPod",
      "used Pending Pod/default/web-2",
      "www-web-2 Bound Pod/default/web-2",
      "www-web-10 Bound",
    ]);
  });
  it("lists volumes whose claim is deleted, even if a new claim has its name", () => {
    const snapshot = snapshotOf(
      claim("www-web-0", "new"),
      volume("new", "Bound", "www-web-0"),
      volume("old", "Released", "www-web-0"),
      volume("broken", "Failed", "www-web-1"),
      volume("free", "Available"),
      volume("reserved", "Available", "www-web-2"),
    );
    const loose = (isShown: (namespace: string) => boolean) =>
      buildVolumesModel(snapshot, isShown).unbound.map(({ volume, status }) => `${volume.name} ${status}`);
    expect(loose(everywhere).sort()).toEqual(["broken Failed", "free Available", "old Released", "reserved Available"]);
    // a volume has no namespace, but its claim had one
    expect(loose((namespace) => namespace === "" || namespace === "shop")).toEqual(["free Available"]);
  });
});

describe("the Ingress view", () => {
  it("shows the backend of each host and path, and marks missing Services", () => {
    const shop: ObjectSummary = {
      ...named("shop"),
      kind: "Ingress",
      routes: [
        { from: "shop.example/", service: "web", port: 80 },
        { from: "shop.example/cart", service: "cart", port: "http" },
        { from: "*" },
      ],
    };
    const [model] = buildIngressModels(snapshotOf(shop, service("web")), everywhere);
    expect(
      model?.routes.map(({ from, name, isMissing }) => `${from} ${name}${isMissing ? " is missing" : ""}`),
    ).toEqual(["shop.example/ web:80", "shop.example/cart cart:http is missing", "* "]);
  });
});

describe("the search for related objects", () => {
  const web: ObjectSummary = { ...named("web"), kind: "StatefulSet", wanted: 2, ready: 2, claims: ["www"] };
  const snapshot = snapshotOf(
    web,
    pod("web-0", "a", ["www-web-0"], summaryKey(web)),
    pod("web-1", "b", ["www-web-1"], summaryKey(web)),
    pod("other", "a", []),
    pod("early", "c", ["missing"]),
    ...[0, 1, 2].flatMap((i) => [claim(`www-web-${i}`, `pv-${i}`), volume(`pv-${i}`, "Bound", `www-web-${i}`)]),
    volume("pv-old", "Released", "www-web-7"),
    service("front"),
    service("other"),
    slice("front", "web-0", "web-1"),
    slice("other", "other"),
    { ...named("door"), kind: "Ingress", routes: [{ from: "*/", service: "front" }] },
    node("a"),
    node("b"),
  );
  const namesOf = (key: string): string =>
    [...relatedTo(snapshot, key)]
      .map((relatedKey) => parseSummaryKey(relatedKey).name)
      .sort()
      .join(" ");

  it.each([
    ["a Service", "Service/default/front", "a b door front pv-0 pv-1 web web-0 web-1 www-web-0 www-web-1"],
    ["an Ingress", "Ingress/default/door", "a b door front pv-0 pv-1 web web-0 web-1 www-web-0 www-web-1"],
    ["a pod", "Pod/default/web-0", "a door front pv-0 web web-0 www-web-0"],
    ["a volume", "PersistentVolume//pv-1", "b door front pv-1 web web-1 www-web-1"],
    ["a node, with all that it runs", "Node//a", "a door front other other pv-0 web web-0 www-web-0"],
    [
      "a StatefulSet, with the claims of pods that it no longer has",
      summaryKey(web),
      "a b door front pv-0 pv-1 pv-2 web web-0 web-1 www-web-0 www-web-1 www-web-2",
    ],
    ["a claim without a pod", claimKey("www-web-2"), "pv-2 web www-web-2"],
    ["a missing claim that a pod references", claimKey("missing"), "c early missing"],
    ["a volume without a claim", "PersistentVolume//pv-old", "pv-old www-web-7"],
    ["an object that the page does not draw", "Secret/default/x", ""],
  ])("finds those of %s", (_, key, names) => expect(namesOf(key)).toBe(names));

  const policy: ObjectSummary = {
    ...named("limit"),
    kind: "NetworkPolicy",
    spec: {
      podSelector: { matchLabels: { app: "db" } },
      ingress: [{ from: [{ podSelector: { matchLabels: { app: "api" } } }] }],
    },
  };
  const [db, api] = ["db", "api"].map(
    (app): ObjectSummary => ({ ...named(app), kind: "Deployment", wanted: 1, ready: 1, podLabels: { app } }),
  ) as [ObjectSummary, ObjectSummary];
  const limited = new Map([
    ...snapshot,
    ...snapshotOf(
      policy,
      db,
      api,
      ...[db, api].map((workload) => ({
        ...pod(`${workload.name}-x`, "b", [], summaryKey(workload)),
        labels: { app: workload.name },
      })),
    ),
  ]);
  it.each([
    ["a pod", "Pod/default/web-0", "managedBy web; runsOn a; reachedThrough door front; storesIn pv-0 www-web-0"],
    [
      "a StatefulSet",
      summaryKey(web),
      "manages web-0 web-1; runsOn a b; reachedThrough door front; storesIn pv-0 pv-1 pv-2 www-web-0 www-web-1 www-web-2",
    ],
    ["a Service", "Service/default/other", "leadsTo a other"],
    ["a claim", claimKey("www-web-2"), "usedBy web; storesIn pv-2"],
    ["a volume", "PersistentVolume//pv-2", "usedBy web www-web-2"],
    ["a workload that a policy protects", summaryKey(db), "manages db-x; runsOn b; reachedThrough limit"],
    ["a workload that a policy lets through", summaryKey(api), "manages api-x; runsOn b; leadsTo limit"],
    ["a policy", summaryKey(policy), "leadsTo b db db-x; usedBy api"],
  ])("groups them by relation for %s", (_, key, expected) => {
    const others = [...relatedTo(limited, key)].filter((relatedKey) => relatedKey !== key).sort();
    const nameOf = (relatedKey: string): string => parseSummaryKey(relatedKey).name;
    expect(
      groupByRelation(limited, key, others)
        .map(([relation, keys]) => [relation, ...keys.map(nameOf).sort()].join(" "))
        .join("; "),
    ).toBe(expected);
  });
});
