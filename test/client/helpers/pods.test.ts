import { describe, expect, it } from "vitest";
import type { Pod } from "../../../client/api.js";
import { podFromTemplate } from "../../../client/helpers/pod-template.js";
import { isPodAvailable, nextAvailabilityCheck } from "../../../client/helpers/pod-util.js";

const GVK = { apiVersion: "apps/v1", kind: "ReplicaSet" };

describe("pod helpers", () => {
  const pod = (status: string, since?: string): Pod => ({
    metadata: { name: "p" },
    spec: { containers: [] },
    status: { conditions: [{ type: "Ready", status, lastTransitionTime: since }] },
  });
  const at = (s: number) => Date.UTC(2024, 0, 1, 0, 0, s);
  it("treats a pod as available from exactly minReadySeconds after Ready", () => {
    expect(isPodAvailable(pod("True"), 0, at(0))).toBe(true);
    expect(isPodAvailable(pod("False"), 0, at(0))).toBe(false);
    expect(isPodAvailable(pod("True"), 1, at(0))).toBe(false);
    expect(isPodAvailable(pod("True", "2024-01-01T00:00:00Z"), 10, at(9))).toBe(false);
    expect(isPodAvailable(pod("True", "2024-01-01T00:00:00Z"), 10, at(10))).toBe(true);
  });
  it("computes the time until the next pod becomes available", () => {
    const pods = [
      pod("True", "2024-01-01T00:00:05Z"),
      pod("True", "2024-01-01T00:00:02Z"),
      pod("False", "2024-01-01T00:00:00Z"),
    ];
    expect(nextAvailabilityCheck(pods, 10, at(6))).toBe(6000);
    expect(nextAvailabilityCheck(pods, 10, at(20))).toBeUndefined();
  });
  it("takes labels, annotations, finalizers and spec from the template", () => {
    const template = { metadata: { labels: { a: "b" }, finalizers: ["x/y"] }, spec: { containers: [{ name: "c" }] } };
    const pod = podFromTemplate(template, { metadata: { name: "web", uid: "u" } }, GVK);
    expect(pod.metadata).toEqual({
      generateName: "web-",
      labels: { a: "b" },
      finalizers: ["x/y"],
      ownerReferences: [
        {
          apiVersion: "apps/v1",
          kind: "ReplicaSet",
          name: "web",
          uid: "u",
          controller: true,
          blockOwnerDeletion: true,
        },
      ],
    });
    pod.spec.containers[0].name = "other";
    expect(template.spec.containers[0].name).toBe("c");
  });
});
