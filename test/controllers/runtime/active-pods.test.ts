import { describe, expect, it } from "vitest";
import type { Pod } from "../../../client/api.js";
import { sortPodsForDeletion } from "../../../controllers/runtime/active-pods.js";

interface PodOptions {
  node?: string;
  phase?: string;
  ready?: string;
  created?: string;
  restarts?: number;
}
const pod = (
  name: string,
  { node = "n", phase = "Running", ready, created = "2024-01-01T00:00:00Z", restarts = 0 }: PodOptions,
): Pod =>
  ({
    metadata: { name, creationTimestamp: created },
    spec: { containers: [], ...(node ? { nodeName: node } : {}) },
    status: {
      phase,
      conditions: [{ type: "Ready", status: ready ? "True" : "False", lastTransitionTime: ready ?? created }],
      containerStatuses: [{ name: "c", restartCount: restarts }],
    },
  }) as unknown as Pod;

describe("sortPodsForDeletion", () => {
  it.each<[string, PodOptions, PodOptions]>([
    ["unscheduled", { node: "" }, { phase: "Pending" }],
    ["Pending", { phase: "Pending" }, { restarts: 3 }],
    ["unready", {}, { ready: "2024-01-01T00:00:00Z" }],
    ["recently ready", { ready: "2024-01-02T00:00:00Z" }, { ready: "2024-01-01T00:00:00Z", restarts: 3 }],
    ["frequently restarted", { restarts: 2 }, { restarts: 1, created: "2024-01-05T00:00:00Z" }],
    ["newer", { created: "2024-01-02T00:00:00Z" }, {}],
  ])("puts %s pods first", (_, first, second) => {
    const pods = [pod("b", second), pod("a", first)];
    expect(sortPodsForDeletion(pods).map((p) => p.metadata.name)).toEqual(["a", "b"]);
    expect(sortPodsForDeletion(pods.reverse()).map((p) => p.metadata.name)).toEqual(["a", "b"]);
  });
});
