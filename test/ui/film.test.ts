import { describe, expect, it } from "vitest";
import { ClusterHistory, type HistoryChange } from "../../ui/history/history.js";
import { momentsOf } from "../../ui/history/moments.js";
import type { NodeObjectSummary } from "../../ui/history/summary.js";

const node = (name: string, ready = true): NodeObjectSummary => ({ kind: "Node", namespace: "", name, ready });
const change = (at: number, name: string, now?: NodeObjectSummary): HistoryChange => ({
  at,
  key: `Node//${name}`,
  now,
});
const names = (snapshot: ReadonlyMap<string, { name: string }>): string =>
  [...snapshot.values()].map(({ name }) => name).join(" ");

describe("a film of what has happened", () => {
  it("shows any moment again", () => {
    const history = new ClusterHistory({ at: 0, scene: [["Node//a", node("a")]], changes: [] });
    history.add([change(10, "b", node("b")), change(20, "a")]);
    history.add([change(30, "c", node("c"))]);
    expect([0, 9, 10, 20, 29, 30, 99].map((moment) => names(history.at(moment)))).toEqual([
      "a",
      "a",
      "a b",
      "b",
      "b",
      "b c",
      "b c",
    ]);
    expect(names(history.now)).toBe("b c");
  });
  it("another film that begins with it shows the same", () => {
    const history = new ClusterHistory({ at: 0, scene: [], changes: [] });
    history.add([change(10, "a", node("a")), change(20, "b", node("b")), change(30, "a")]);
    const copy = new ClusterHistory(JSON.parse(JSON.stringify(history.start())));
    for (const moment of [5, 10, 20, 30]) expect(names(copy.at(moment))).toBe(names(history.at(moment)));
  });
  it("forgets the oldest changes, and what follows stays right", () => {
    const history = new ClusterHistory({ at: 0, scene: [], changes: [] });
    for (let i = 1; i <= 20_000; i++) history.add([change(i, `n${i % 7}`, node(`n${i % 7}`, i % 2 === 0))]);
    expect(history.changes.length).toBeLessThanOrEqual(8000);
    expect(history.begins).toBe(history.changes[0]?.at === undefined ? 0 : history.changes[0].at - 1);
    expect(history.at(history.begins).size).toBe(7);
    expect(history.at(19_999).get(`Node//n${19_999 % 7}`)).toMatchObject({ ready: false });
  });
  it("can be gone through change by change, without what nobody sees", () => {
    const event = (at: number): HistoryChange => ({ at, key: "Event/default/x" });
    const changes = [
      change(100, "a"),
      change(150, "b"),
      event(400),
      { at: 500, key: "Pod/kube-system/dns" },
      { at: 900, key: "Pod/default/web" },
    ];
    expect(momentsOf(changes, (namespace) => namespace !== "kube-system")).toEqual([150, 900]);
  });
});
