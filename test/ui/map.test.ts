import { describe, expect, it } from "vitest";
import { type ObjectSummary, type PodSummary, summaryKey } from "../../ui/history/summary.js";
import { summaryWithoutCauses } from "../../ui/model/causes.js";
import { layOutMaps } from "../../ui/model/map/map.js";
import { buildViewModel } from "../../ui/model/view-model.js";
import type { ShownReason } from "../../ui/model/wait-reasons.js";
import { en } from "../../ui/texts/en.js";

const snapshotOf = (...all: ObjectSummary[]) => new Map(all.map((object) => [summaryKey(object), object]));
const everywhere = () => true;
const named = (name: string) => ({ namespace: "default", name });
const pod = (name: string, more: Partial<PodSummary> = {}): PodSummary => ({
  ...named(name),
  kind: "Pod",
  status: "Running",
  ready: true,
  restarts: 0,
  containers: [],
  node: "node-0",
  claims: [],
  ...more,
});
const claim = (name: string): ObjectSummary => ({
  ...named(name),
  kind: "PersistentVolumeClaim",
  status: "Bound",
  volume: `pv-${name}`,
});
const node = (name: string): ObjectSummary => ({ kind: "Node", namespace: "", name, ready: true });
const service = (name: string, ...pods: string[]): ObjectSummary[] => [
  { ...named(name), kind: "Service", type: "ClusterIP", ports: [] },
  {
    ...named(`${name}-x`),
    kind: "EndpointSlice",
    service: name,
    answers: pods.map((podName) => ({ address: "10.1.0.1", pod: podName, ready: podName !== "late" })),
  },
];
const SET: ObjectSummary = { ...named("db"), kind: "StatefulSet", wanted: 2, ready: 2, claims: ["data"] };
const ofSet = (i: number): PodSummary =>
  pod(`db-${i}`, { owner: summaryKey(SET), claims: [`data-db-${i}`], node: `node-${i}` });
const NOTHING = { texts: en, waits: new Map<string, ShownReason>(), toggled: new Set<string>() };
const sheetsOf = (all: readonly ObjectSummary[], toggled = NOTHING.toggled) => {
  const { maps } = layOutMaps({ model: buildViewModel(snapshotOf(...all), everywhere), ...NOTHING, toggled });
  return maps.flatMap(({ bands }) => bands.flatMap(({ sheets }) => sheets));
};
const mapOf = (...all: ObjectSummary[]) => {
  const sheets = sheetsOf(all);
  expect(sheets).toHaveLength(1);
  return sheets[0] as (typeof sheets)[number];
};
type DrawnMap = ReturnType<typeof mapOf>;
/** `from to`, by name. */
const linesOf = ({ strokesByGap: tracks }: DrawnMap): string[] =>
  [
    ...new Set(
      tracks
        .flat()
        .map(
          ({ line: { from, to, isUnready } }) =>
            `${from.id.split("/").at(-1)} ${to.id.split("/").at(-1)}${isUnready ? " silent" : ""}`,
        ),
    ),
  ].sort();

describe("the map of a namespace", () => {
  it("links the Ingress through to the volumes, and omits empty columns", () => {
    const door: ObjectSummary = { ...named("door"), kind: "Ingress", routes: [{ from: "*/", service: "front" }] };
    const whole = mapOf(
      door,
      ...service("front", "db-0", "db-1"),
      SET,
      ofSet(0),
      ofSet(1),
      claim("data-db-0"),
      claim("data-db-1"),
      node("node-0"),
      node("node-1"),
    );
    expect(whole.columns).toEqual(["ingresses", "services", "pods", "claims", "volumes"]);
    expect(linesOf(whole)).toEqual([
      "data-db-0 pv-data-db-0",
      "data-db-1 pv-data-db-1",
      "db-0 data-db-0",
      "db-1 data-db-1",
      "door front",
      "front db-0",
      "front db-1",
    ]);
    expect(mapOf(pod("web"), node("node-0")).columns).toEqual(["pods"]);
  });
  it("keeps the claims of a pod in its rows", () => {
    const two = { ...ofSet(0), claims: ["data-db-0", "log"] };
    const map = mapOf(
      SET,
      two,
      ofSet(1),
      pod("web"),
      claim("data-db-0"),
      claim("log"),
      claim("data-db-1"),
      node("node-0"),
    );
    const tops = map.groups
      .flatMap(({ sections }) => sections.flatMap(({ slots }) => slots))
      .map(({ slot, top }) => [slot.name, top] as const);
    const topOf = new Map([
      ...tops,
      ...map.cards.claims.map(({ key, top }) => [key.split("/")[2] as string, top] as const),
    ]);
    expect(topOf.get("data-db-0")).toBe(topOf.get("db-0"));
    expect(topOf.get("data-db-1")).toBe(topOf.get("db-1"));
    expect(topOf.get("log")).toBeGreaterThan(topOf.get("db-0") as number);
    expect(topOf.get("log")).toBeLessThan(topOf.get("db-1") as number);
    expect(new Set(topOf.values()).size).toBe(topOf.size - 2);
  });
  it("shows the slot and retained claim of a scaled-down StatefulSet pod", () => {
    const map = mapOf(SET, ofSet(0), ofSet(1), claim("data-db-0"), claim("data-db-1"), claim("data-db-2"));
    expect(linesOf(map)).toContain("db-2 data-db-2 silent");
  });
  it("marks the line to an unready pod, and omits Services with only external endpoints", () => {
    const outside: ObjectSummary[] = [
      { ...named("kubernetes"), kind: "Service", type: "ClusterIP", ports: [] },
      {
        ...named("kubernetes"),
        kind: "EndpointSlice",
        service: "kubernetes",
        answers: [{ address: "172.18.0.1", ready: true }],
      },
    ];
    const map = mapOf(...outside, ...service("front", "web", "late"), pod("web"), pod("late", { ready: false }));
    expect(linesOf(map)).toEqual(["front late silent", "front web"]);
    expect(map.cards.services).toHaveLength(1);
  });
  it("puts a Service without pods in the first free place, not below all pods", () => {
    const pods = ["a", "b", "c", "d", "e", "f"].map((name) => pod(name));
    expect(mapOf(...service("typo"), ...pods).cards.services).toMatchObject([{ top: 0 }]);
    const [front, typo] = mapOf(...service("typo"), ...service("front", "a"), ...pods).cards.services;
    expect(typo).toMatchObject({ key: "Service/default/typo", top: front.top + front.height });
  });
  it("separates the ReplicaSets of a rollout", () => {
    const shop: ObjectSummary = { ...named("shop"), kind: "Deployment", wanted: 2, ready: 2 };
    const sets = ["old", "new"].map(
      (name): ObjectSummary => ({ ...named(`shop-${name}`), kind: "ReplicaSet", ready: 1, owner: summaryKey(shop) }),
    );
    const map = mapOf(shop, ...sets, ...sets.map((set) => pod(`${set.name}-x`, { owner: summaryKey(set) })));
    expect(map.groups.map(({ sections }) => sections.map(({ key }) => key))).toEqual([
      ["ReplicaSet/default/shop-new", "ReplicaSet/default/shop-old"],
    ]);
  });
  it("collapses many pods until the user expands them", () => {
    const pods = Array.from({ length: 50 }, (_, i) => ({ ...ofSet(i), node: `node-${i % 3}` }));
    const all = [
      SET,
      ...pods,
      ...pods.map(({ claims }) => claim(claims[0] as string)),
      ...[0, 1, 2].map((i) => node(`node-${i}`)),
    ];
    const folded = mapOf(...all);
    expect(folded.height).toBeLessThan(20);
    expect(linesOf(folded)).toEqual(["db db claims", "db claims db claims volumes"].sort());
    expect(folded.cards.claims.map((card) => card.folded?.length)).toEqual([50]);
    const toggled = new Set([summaryKey(SET)]);
    const [unfolded] = sheetsOf(all, toggled);
    expect(unfolded?.cards.claims).toHaveLength(50);
  });
  it("marks a workload with a failing pod, but not a complete Job with an old failure", () => {
    const [broken, done] = [named("broken"), named("done")].map(
      (name): ObjectSummary => ({ ...name, kind: "Job", wanted: 1, ready: name.name === "done" ? 1 : 0 }),
    );
    const error = { ready: false, ended: true, status: "Error" } as const;
    const map = mapOf(
      broken as ObjectSummary,
      done as ObjectSummary,
      pod("broken-x", { ...error, owner: "Job/default/broken" }),
      pod("done-x", { ...error, owner: "Job/default/done" }),
      pod("done-y", { ...error, status: "Completed", owner: "Job/default/done" }),
      pod("alone", { ready: false, status: "CrashLoopBackOff" }),
    );
    expect(
      map.groups.map(({ workload: group, fault }) => `${group.name}: ${fault?.slot.name} ${fault?.category}`),
    ).toEqual(["broken: broken-x error", "done: undefined undefined", ": alone crashes"]);
  });
  it("orders workloads by traffic flow from the first Ingress, with or without pods", () => {
    const app = (name: string) => ({ matchLabels: { app: name } });
    const names = ["alone", "api", "cart", "db", "web"];
    const workloads = names.map(
      (name): ObjectSummary => ({
        ...named(name),
        kind: name === "db" ? "StatefulSet" : "Deployment",
        ready: 1,
        podLabels: { app: name },
      }),
    );
    const services = names.slice(1).map(
      (name): ObjectSummary => ({
        ...named(name),
        kind: "Service",
        type: "ClusterIP",
        ports: [],
        selector: { app: name },
      }),
    );
    const routes = ["web", "api"].map((name) => ({ from: name, service: name }));
    const rest: ObjectSummary[] = [
      { ...named("door"), kind: "Ingress", routes },
      {
        ...named("limit"),
        kind: "NetworkPolicy",
        spec: { podSelector: app("db"), ingress: [{ from: [{ podSelector: app("api") }] }] },
      },
    ];
    const pods = names.map((name) =>
      pod(`${name}-0`, { owner: summaryKey(workloads[names.indexOf(name)] as ObjectSummary), labels: { app: name } }),
    );
    const slices = names.slice(1).flatMap((name) => service(name, `${name}-0`)[1] as ObjectSummary);
    const inOrder = ["web", "api", "db", "cart", "alone"];
    for (const all of [[...pods, ...slices], []]) {
      const sheets = sheetsOf([...workloads, ...services, ...rest, ...all]);
      expect(sheets.flatMap(({ groups }) => groups.map(({ workload: group }) => group.name))).toEqual(inOrder);
      const cards = sheets.flatMap((sheet) => sheet.cards.services.toSorted((a, b) => a.top - b.top));
      expect(cards.map(({ key }) => key.split("/")[2])).toEqual(inOrder.slice(0, 4));
    }
  });
  it("splits a large map into parts with their own columns, and keeps those of one Ingress together", () => {
    const apps = ["a", "b", "c", "d"].flatMap((name): ObjectSummary[] => [
      { ...named(name), kind: "Deployment", ready: 1 },
      pod(`${name}-x`, { owner: `Deployment/default/${name}` }),
      ...service(name, `${name}-x`),
    ]);
    const routes = ["a", "b"].map((name) => ({ from: name, service: name }));
    const sheets = sheetsOf([
      ...apps,
      { ...named("door"), kind: "Ingress", routes },
      ...service("idle"),
      ...[SET, ofSet(0), ofSet(1), claim("data-db-0"), claim("data-db-1"), claim("unused")],
    ]);
    expect(sheets.map(({ key, columns }) => `${key.split("/")[2]}: ${columns.join(" ")}`)).toEqual([
      "a: ingresses services pods",
      "c: services pods",
      "d: services pods",
      "db: pods claims volumes",
      "idle: services",
      "unused: claims volumes",
    ]);
    expect(linesOf(sheets[0])).toEqual(["a a-x", "b b-x", "door a", "door b"]);
  });
  it("draws workloads page by page, and says how many are left out", () => {
    const all = Array.from(
      { length: 130 },
      (_, i): ObjectSummary => ({ ...named(`app-${i}`), kind: "Deployment", ready: 0 }),
    );
    const drawn = [1, 2, 3].map((pages) => {
      const [map] = layOutMaps({
        model: buildViewModel(snapshotOf(...all), everywhere),
        ...NOTHING,
        pageCount: pages,
      }).maps;
      return [map?.bands[0]?.sheets.length, map?.hiddenCount];
    });
    expect(drawn).toEqual([
      [48, 82],
      [96, 34],
      [130, 0],
    ]);
  });
  it("shows at most 20 namespaces, and counts the rest", () => {
    const pods = Array.from({ length: 30 }, (_, i) => ({ ...pod("web"), namespace: `team-${i}` }));
    const { maps, hiddenCount: hidden } = layOutMaps({
      model: buildViewModel(snapshotOf(...pods), everywhere),
      ...NOTHING,
    });
    expect([maps.length, hidden]).toEqual([20, 10]);
  });
  it("stays small with 5,000 pods", () => {
    const map = mapOf(
      ...Array.from({ length: 5000 }, (_, i) => pod(`web-${i}`, { node: `node-${i % 100}` })),
      ...Array.from({ length: 100 }, (_, i) => node(`node-${i}`)),
    );
    expect(map.height).toBeLessThan(120);
    expect(map.strokesByGap.flat().length).toBeLessThan(100);
  });
});

it("keeps a route failing, but drops the reason, where causes are hidden", () => {
  const route: ObjectSummary = { ...named("shop"), kind: "HTTPRoute", routes: [], problem: "RefNotPermitted" };
  expect(summaryWithoutCauses(route)).toEqual({ ...route, problem: "" });
});
