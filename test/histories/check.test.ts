import { describe, expect, it } from "vitest";
import { seededRandom } from "../../cluster/randomness/random.js";
import { violationsOf } from "./check.js";
import type { Answer, Change, History, Operation } from "./history.js";
import { shorten } from "./shorten.js";

const changes: readonly Change[] = [
  { revision: 1, key: "a", value: "v1" },
  { revision: 2, key: "a", value: "v2" },
  { revision: 3, key: "b", value: "v3" },
  { revision: 4, key: "a" },
  { revision: 5, key: "a", value: "v5" },
];
let clock = 0;
const did = (
  verb: Operation["verb"],
  key: string,
  answer: Answer | undefined,
  value?: string,
  began = clock++,
  ended = clock++,
): Operation => ({
  client: 0,
  verb,
  key,
  value,
  began,
  ...(answer ? { ended, answer } : {}),
});
const written = (value: string, revision: number, key = "a"): Operation =>
  did("patch", key, { revision, value }, value);
/** All writes, one after the other. */
const all = (): Operation[] => [
  written("v1", 1),
  written("v2", 2),
  written("v3", 3, "b"),
  did("delete", "a", { gone: true }),
  written("v5", 5),
];
const rules = (operations: readonly Operation[], more: Partial<History> = {}): string[] =>
  violationsOf({ changes, operations, watches: [], ...more }).map(({ rule }) => rule);

describe("the linearizability checker", () => {
  it("accepts linearizable histories", () => {
    const [firstWrite, secondWrite, ...rest] = all();
    const reads = [
      did("get", "a", { revision: 2, value: "v2" }),
      did("list", "", { revision: 3, all: { a: "v2", b: "v3" } }),
    ];
    expect(rules([...all(), did("get", "a", { revision: 5, value: "v5" }), did("get", "c", { absent: true })])).toEqual(
      [],
    );
    // at the same time as all the writes: any state is right
    expect(rules([...all(), ...reads.map((read) => ({ ...read, began: 0, ended: clock++ }))])).toEqual([]);
    expect(
      rules([firstWrite as Operation, { ...(secondWrite as Operation), ended: undefined, answer: undefined }, ...rest]),
    ).toEqual([]);
  });
  it.each<[string, string, () => Operation[]]>([
    ["detects a lost write", "lost", () => [...all(), written("v9", 9)]],
    [
      "detects a rejected write that was applied",
      "refused",
      () => [did("patch", "a", { refused: "409" }, "v1"), ...all().slice(1)],
    ],
    ["detects a change that no client wrote", "nobody", () => all().slice(1)],
    ["detects a deletion that no client requested", "nobody", () => all().filter(({ verb }) => verb !== "delete")],
    ["detects a stale read", "order", () => [...all(), did("get", "a", { revision: 2, value: "v2" })]],
    ["detects an existing key read as absent", "order", () => [...all(), did("get", "a", { absent: true })]],
    ["detects a stale list", "order", () => [...all(), did("list", "", { revision: 4, all: { b: "v3" } })]],
    [
      "detects a list with a missing key",
      "order",
      () => [...all(), did("list", "", { revision: 5, all: { b: "v3" } })],
    ],
    [
      "detects writes applied out of real-time order",
      "order",
      () =>
        all()
          .reverse()
          .map((operation, i) => ({ ...operation, began: i * 2, ended: i * 2 + 1 })),
    ],
  ])("%s", (_title, rule, operations) => expect(rules(operations())).toContain(rule));

  it("detects a stale read after another client's fresh read during a slow write", () => {
    const [firstWrite, secondWrite, ...rest] = all();
    const slow = { ...(secondWrite as Operation), began: 10_000, ended: 10_100 };
    const after = rest.map((operation, i) => ({ ...operation, began: 10_200 + i * 10, ended: 10_201 + i * 10 }));
    const fresh = did("get", "a", { revision: 2, value: "v2" }, undefined, 10_010, 10_020);
    const stale = (began: number) => did("get", "a", { revision: 1, value: "v1" }, undefined, began, began + 5);
    expect(rules([firstWrite as Operation, slow, fresh, stale(10_012), ...after])).toEqual([]);
    expect(rules([firstWrite as Operation, slow, fresh, stale(10_030), ...after])).toEqual(["order"]);
  });
  it("detects missing, duplicate and reordered watch events", () => {
    const violationsFor = (...revisions: number[]) =>
      rules(all(), { watches: [{ client: 1, after: 1, seen: revisions.map((r) => changes[r - 1] as Change) }] });
    expect([violationsFor(), violationsFor(2, 3), violationsFor(2, 3, 4, 5)]).toEqual([[], [], []]);
    for (const wrong of [
      violationsFor(3),
      violationsFor(2, 2),
      violationsFor(3, 2),
      violationsFor(2, 3, 5),
      violationsFor(1, 2),
    ])
      expect(wrong).toEqual(["watch"]);
  });
  it("shrinks a failing history", () => {
    const random = seededRandom(1);
    const noise = Array.from({ length: 200 }, () =>
      did("get", "b", { revision: 3, value: "v3" }, undefined, 1000 + random() * 1000, 3000),
    );
    const operations = [...all(), ...noise, did("get", "a", { revision: 2, value: "v2" }, undefined, 5000, 5001)];
    const history = { changes, operations, watches: [] };
    const short = shorten(history, { rule: "order", text: "" });
    expect(short.operations.length).toBeLessThanOrEqual(2);
    expect(short.operations.at(-1)).toMatchObject({ verb: "get", key: "a" });
  });
});
