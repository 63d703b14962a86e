import { describe, expect, it } from "vitest";
import { ClusterHistory, type HistoryChange } from "../../ui/history/history.js";
import { findChangeTimes } from "../../ui/history/moments.js";
import type { NodeObjectSummary } from "../../ui/history/summary.js";

const node = (name: string, ready = true): NodeObjectSummary => ({ kind: "Node", namespace: "", name, ready });
const change = (at: number, name: string, now?: NodeObjectSummary): HistoryChange => ({
  at,
  key: `Node//${name}`,
  now,
});
const names = (snapshot: ReadonlyMap<string, { name: string }>): string =>
  [...snapshot.values()].map(({ name }) => name).join(" ");

describe("the recorded timeline", () => {
  it("reconstructs the state at any time", () => {
    const history = new ClusterHistory({ at: 0, scene: [["Node//a", node("a")]], changes: [] });
    history.add([change(10, "b", node("b")), change(20, "a")]);
    history.add([change(30, "c", node("c"))]);
    expect([0, 9, 10, 20, 29, 30, 99].map((moment) => names(history.snapshotAt(moment)))).toEqual([
      "a",
      "a",
      "a b",
      "b",
      "b",
      "b c",
      "b c",
    ]);
    expect(names(history.currentSnapshot)).toBe("b c");
  });
  it("survives a JSON round trip", () => {
    const history = new ClusterHistory({ at: 0, scene: [], changes: [] });
    history.add([change(10, "a", node("a")), change(20, "b", node("b")), change(30, "a")]);
    const copy = new ClusterHistory(JSON.parse(JSON.stringify(history.serialize())));
    for (const moment of [5, 10, 20, 30])
      expect(names(copy.snapshotAt(moment))).toBe(names(history.snapshotAt(moment)));
  });
  it("drops the oldest changes without corrupting later states", () => {
    const history = new ClusterHistory({ at: 0, scene: [], changes: [] });
    for (let i = 1; i <= 20_000; i++) history.add([change(i, `n${i % 7}`, node(`n${i % 7}`, i % 2 === 0))]);
    expect(history.changes.length).toBeLessThanOrEqual(8000);
    expect(history.startTime).toBe(history.changes[0]?.at === undefined ? 0 : history.changes[0].at - 1);
    expect(history.snapshotAt(history.startTime).size).toBe(7);
    expect(history.snapshotAt(19_999).get(`Node//n${19_999 % 7}`)).toMatchObject({ ready: false });
  });
  it("steps through changes, skipping Events and hidden namespaces", () => {
    const event = (at: number): HistoryChange => ({ at, key: "Event/default/x" });
    const changes = [
      change(100, "a"),
      change(150, "b"),
      event(400),
      { at: 500, key: "Pod/kube-system/dns" },
      { at: 900, key: "Pod/default/web" },
    ];
    expect(findChangeTimes(changes, (namespace) => namespace !== "kube-system")).toEqual([150, 900]);
  });
});
