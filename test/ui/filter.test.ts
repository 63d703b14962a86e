import { describe, expect, it } from "vitest";
import { type ObjectSummary, type PodSummary, parseSummaryKey, summaryKey } from "../../ui/history/summary.js";
import { filterToProblems, filterViewModel } from "../../ui/model/filter.js";
import { withProblems } from "../../ui/model/problems.js";
import { buildViewModel, listViewKeys } from "../../ui/model/view-model.js";
import { en } from "../../ui/texts/en.js";
import { ko } from "../../ui/texts/ko.js";

const named = (name: string) => ({ namespace: "default", name, labels: { id: name } });
const node = (name: string) => ({ ...named(name), namespace: "", kind: "Node", ready: true }) as const;
const pod = (name: string, more: Partial<PodSummary> = {}): PodSummary => ({
  ...named(name),
  kind: "Pod",
  owner: "Deployment/default/shop",
  node: "n1",
  status: "Running",
  ready: true,
  restarts: 0,
  containers: [],
  claims: [],
  ...more,
});
const OBJECTS: ObjectSummary[] = [
  node("n1"),
  { ...node("n2"), ready: false },
  { ...node("n3"), cordoned: true },
  { ...named("shop"), kind: "Deployment", wanted: 2, ready: 1, podLabels: { app: "shop" } },
  pod("up"),
  pod("down", { ready: false, status: "NotReady" }),
  { ...named("front"), kind: "Service", type: "NodePort", ports: [], selector: { app: "none" } },
  { ...named("door"), kind: "Ingress", routes: [] },
  { ...named("gate"), kind: "Gateway", ports: [], problem: "PortUnavailable" },
  { ...named("files"), kind: "PersistentVolumeClaim", status: "Bound" },
  { ...named("disk"), namespace: "", kind: "PersistentVolume", status: "Available" },
  { ...named("deny"), kind: "NetworkPolicy", spec: { podSelector: { matchLabels: { app: "none" } } } },
];
const MODEL = withProblems(
  buildViewModel(new Map(OBJECTS.map((object) => [summaryKey(object), object])), () => true),
  [
    {
      object: { kind: "PersistentVolumeClaim", namespace: "default", name: "files" },
      message: "node n2 is not Ready",
      condition: "nodeDown",
      refusedBackends: [],
    },
  ],
);

describe("the search", () => {
  it.each([
    ["id=shop", en, "down n1 shop up"],
    ["app=shop", en, "down n1 shop up"],
    ["id=front", en, "front"],
    ["id=door", en, "door"],
    ["id=gate", en, "gate"],
    ["id=files", en, "files"],
    ["id=disk", en, "disk"],
    ["id=n2", en, "n2"],
    ["id=deny", en, "deny"],
    ["networkpolicy", en, "deny"],
    ["policies", en, "deny"],
    ["ready", en, "n1 n3 shop up"],
    ["NotReady", en, "down n1 n2 shop"],
    ["not ready", en, "down n1 n2 shop"],
    ["id=n2, Not  Ready", en, "n2"],
    ["준비되지 않음", ko, "down n1 n2 shop"],
    ["not ready", ko, "down n1 n2 shop"],
    ["takes no new pods", en, "n3"],
    ["cordoned", en, "n3"],
    ["no pod matches", en, "front"],
    ["PortUnavailable", en, "gate"],
    ["node down", en, "files"],
  ])("finds what %s stands for, with the workloads and nodes of its pods (%#)", (query, texts, expected) => {
    const found = filterViewModel(MODEL, query, texts);
    const names = [...listViewKeys(found), ...found.unlisted].map((key) => parseSummaryKey(key).name);
    expect(names.sort().join(" ")).toBe(expected);
  });

  it("keeps the number of all pods through both filters", () => {
    const { groups, nodes } = filterToProblems(filterViewModel(MODEL, "id=up", en), new Map(), false);
    expect(groups).toMatchObject([{ slots: [], unfilteredCount: 2 }]);
    expect(nodes).toEqual([]);
    expect(filterViewModel(MODEL, "id=n1", en).nodes).toMatchObject([{ pods: [], unfilteredCount: 2 }]);
    expect(filterViewModel(MODEL, "id=shop", en).groups[0].unfilteredCount).toBeUndefined();
  });
});
