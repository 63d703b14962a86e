import { describe, expect, it } from "vitest";
import { node, pod } from "../volume/support.js";
import { message, type Placed, plan, type World } from "./support.js";

type Extra = { labels?: Record<string, string>; started?: string; spec?: object; status?: object; deleted?: true };
/** A pod of a priority that asks for so many cpus; nodes have 4. */
const of = (name: string, priority: number, cpu: string, { labels, started, spec, status, deleted }: Extra = {}) => {
  const made = pod(
    name,
    { priority, containers: [{ name: "c", image: "x", resources: { requests: { cpu } } }], ...spec },
    labels,
  );
  const metadata = { ...made.metadata, ...(deleted ? { deletionTimestamp: "2026-01-01T00:00:00Z" } : {}) };
  return {
    ...made,
    metadata,
    status: { phase: "Running", ...(started ? { startTime: started } : {}), ...status },
  } as ReturnType<typeof pod>;
};
const one = { nodes: [node("node-0")] };
const on = (where: string, ...pods: ReturnType<typeof pod>[]): Placed[] => pods.map((p) => [p, where]);
/** `node: victims`, or what is said when there are none. */
const preempted = (p: ReturnType<typeof pod>, world: World): string => {
  const result = plan(p, world);
  if (!("message" in result)) return `on ${result.node.name}`;
  return result.victims.length > 0
    ? `${result.nominated}: ${result.victims.map((victim) => victim.pod.metadata.name).join(", ")}`
    : result.message;
};
const budget = (allowed: number, labels: object, disruptedPods: object = {}) => ({
  metadata: { name: "b", namespace: "default" },
  spec: { selector: { matchLabels: labels } },
  status: { disruptionsAllowed: allowed, disruptedPods },
});
const NOBODY = "0/1 nodes are available: 1 Insufficient cpu. no new claims to deallocate, preemption: ";

describe("preemption: whom a pod pushes out", () => {
  const a = { labels: { app: "a" } };
  const terminating = {
    deleted: true as const,
    status: { conditions: [{ type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler" }] },
  };
  it.each<[string, ReturnType<typeof pod>, World, string]>([
    [
      "as few as make room",
      of("p", 10, "2"),
      { ...one, placed: on("node-0", of("x", 1, "2"), of("y", 1, "2")) },
      "node-0: y",
    ],
    [
      "the least important",
      of("p", 10, "2"),
      { ...one, placed: on("node-0", of("low", 1, "2"), of("high", 2, "2")) },
      "node-0: low",
    ],
    [
      "the youngest of equals",
      of("p", 10, "2"),
      {
        ...one,
        placed: on(
          "node-0",
          of("young", 1, "2", { started: "2026-01-01T02:00:00Z" }),
          of("old", 1, "2", { started: "2026-01-01T01:00:00Z" }),
        ),
      },
      "node-0: young",
    ],
    [
      "all that are less important, if need be",
      of("p", 10, "4"),
      { ...one, placed: on("node-0", of("x", 1, "1"), of("y", 2, "1")) },
      "node-0: y, x",
    ],
    [
      "nobody as important as itself",
      of("p", 1, "2"),
      { ...one, placed: on("node-0", of("x", 1, "3")) },
      `${NOBODY}0/1 nodes are available: 1 No preemption victims found for incoming pod.`,
    ],
    [
      "nobody where even that would not do",
      of("p", 10, "3"),
      { ...one, placed: on("node-0", of("x", 1, "1"), of("y", 20, "3")) },
      `${NOBODY}0/1 nodes are available: 1 Insufficient cpu.`,
    ],
    [
      "nobody with preemptionPolicy Never",
      of("p", 10, "2", { spec: { preemptionPolicy: "Never" } }),
      { ...one, placed: on("node-0", of("x", 1, "4")) },
      `${NOBODY}not eligible due to preemptionPolicy=Never.`,
    ],
    [
      "nobody while those it pushed out are ending",
      of("p", 10, "4"),
      {
        ...one,
        placed: on("node-0", of("x", 1, "2", terminating), of("y", 1, "2")),
        nominated: on("node-0", of("p", 10, "4")),
      },
      `${NOBODY}not eligible due to a terminating pod on the nominated node.`,
    ],
    [
      "one whose port it wants",
      of("p", 10, "1", { spec: { containers: [{ name: "c", ports: [{ containerPort: 1, hostPort: 80 }] }] } }),
      {
        ...one,
        placed: on(
          "node-0",
          of("x", 1, "1"),
          of("y", 1, "1", { spec: { containers: [{ name: "c", ports: [{ containerPort: 1, hostPort: 80 }] }] } }),
        ),
      },
      "node-0: y",
    ],
  ])("%s", (_, p, world, expected) => expect(preempted(p, world)).toBe(expected));

  it.each<[string, World, string]>([
    [
      "those whose budget allows it",
      { ...one, placed: on("node-0", of("kept", 1, "2", a), of("free", 2, "2")), budgets: [budget(0, a.labels)] },
      "node-0: free",
    ],
    [
      "those whose budget does not, if nobody else is left",
      { ...one, placed: on("node-0", of("kept", 1, "4", a)), budgets: [budget(0, a.labels)] },
      "node-0: kept",
    ],
    [
      "the node where no budget is broken",
      {
        placed: [...on("node-0", of("kept", 1, "4", a)), ...on("node-1", of("dear", 5, "4"))],
        budgets: [budget(0, a.labels)],
      },
      "node-1: dear",
    ],
    [
      "who is counted as disrupted already breaks none",
      {
        placed: [...on("node-0", of("kept", 1, "4", a)), ...on("node-1", of("dear", 5, "4"))],
        budgets: [budget(0, a.labels, { kept: "2026-01-01T00:00:00Z" })],
      },
      "node-0: kept",
    ],
    [
      "the node whose dearest pod is cheapest",
      { placed: [...on("node-0", of("x", 3, "4")), ...on("node-1", of("y", 2, "2"), of("z", 2, "2"))] },
      "node-1: z",
    ],
    [
      "then the one that started last",
      {
        placed: [
          ...on("node-0", of("x", 1, "4", { started: "2026-01-01T01:00:00Z" })),
          ...on("node-1", of("y", 1, "4", { started: "2026-01-01T02:00:00Z" })),
        ],
      },
      "node-1: y",
    ],
  ])("chooses %s", (_, world, expected) => expect(preempted(of("p", 10, "2"), world)).toBe(expected));

  it("chooses the node with fewer of them", () => {
    const world = { placed: [...on("node-0", of("x", 1, "1"), of("y", 1, "3")), ...on("node-1", of("z", 1, "4"))] };
    expect(preempted(of("p", 10, "4"), world)).toBe("node-1: z");
  });

  it("says only why it does not fit when it preempts", () => {
    expect(message(of("p", 10, "2"), { ...one, placed: on("node-0", of("x", 1, "4")) })).toBe(
      "0/1 nodes are available: 1 Insufficient cpu.",
    );
  });

  it("keeps the room for whom it was made, but not from more important ones", () => {
    const world = { ...one, nominated: on("node-0", of("first", 10, "3")) };
    expect(preempted(of("p", 5, "2"), world)).toBe(
      `${NOBODY}0/1 nodes are available: 1 No preemption victims found for incoming pod.`,
    );
    expect(preempted(of("first", 10, "3"), world)).toBe("on node-0");
    expect(preempted(of("p", 11, "2"), world)).toBe("on node-0");
  });

  it("takes the node it is nominated for before a better one", () => {
    expect(
      preempted(of("p", 10, "1"), { placed: on("node-0", of("x", 1, "1")), nominated: on("node-0", of("p", 10, "1")) }),
    ).toBe("on node-0");
    expect(preempted(of("p", 10, "1"), { placed: on("node-0", of("x", 1, "1")) })).toBe("on node-1");
  });
});
