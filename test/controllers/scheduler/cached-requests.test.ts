import { describe, expect, it } from "vitest";
import type { Pod } from "../../../client/api.js";
import { podInfo } from "../../../controllers/scheduler/node-info.js";

const container = { name: "a", resources: { requests: { cpu: "1" } } };
const more = { cpu: "2" };
const podOf = (spec: object = {}, status: object = {}): Pod =>
  ({ metadata: { name: "a" }, spec: { containers: [{ ...container }], ...spec }, status }) as Pod;
const resized = { name: "a", resources: { requests: { cpu: "500m" } } };

describe("podInfo with a similar pod's cached requests", () => {
  it.each([
    ["the same template", podOf(), podOf(), 1000],
    ["other requests", podOf(), podOf({ containers: [{ name: "a", resources: { requests: more } }] }), 2000],
    ["one more container", podOf(), podOf({ containers: [container, { ...container, name: "b" }] }), 2000],
    ["overhead", podOf(), podOf({ overhead: more }), 3000],
    ["pod-level requests", podOf(), podOf({ resources: { requests: more } }), 2000],
    [
      "a sidecar",
      podOf({ initContainers: [container] }),
      podOf({ initContainers: [{ ...container, restartPolicy: "Always" }] }),
      2000,
    ],
    [
      "a resize",
      podOf({}, { containerStatuses: [resized] }),
      podOf({}, { containerStatuses: [{ ...resized, allocatedResources: more }] }),
      2000,
    ],
    [
      "an infeasible resize",
      podOf({}, { containerStatuses: [resized] }),
      podOf({}, { containerStatuses: [resized], conditions: [{ type: "PodResizePending", reason: "Infeasible" }] }),
      500,
    ],
  ])("computes the correct CPU request for %s", (_, neighbour, pod, cpu) => {
    expect(podInfo(pod, "a", podInfo(neighbour)).requests.cpu).toBe(cpu);
  });
});
