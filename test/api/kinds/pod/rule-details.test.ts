import { describe, expect, it } from "vitest";
import { pod } from "../../../../api/kinds/core/pod/index.js";
import { getRelease } from "../../../../api/kinds/releases/index.js";
import { rawPod } from "./fixtures.js";

/** Validates a pod without defaulting it, and returns the fields of the errors that contain `text`. */
const fieldsWithError = (text: string, spec: object, container: object = {}): string[] | undefined =>
  pod
    .validate?.(rawPod(spec, container), getRelease("1.33"))
    .filter(({ message }) => message.includes(text))
    .map(({ field }) => field);

describe("pod validation", () => {
  it("rejects a shared process namespace with hostPID even without a security context", () => {
    expect(fieldsWithError("cannot both be enabled", { hostPID: true, shareProcessNamespace: true })).toEqual([
      "spec.securityContext.shareProcessNamespace",
    ]);
  });

  it("distinguishes an absent selector key from an empty label key", () => {
    const conflicts = (expression: object): string[] | undefined => {
      const term = { matchLabelKeys: [""], labelSelector: { matchExpressions: [expression, expression] } };
      const podAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
      return fieldsWithError("exists in both", { affinity: { podAffinity } });
    };
    expect(conflicts({ key: "", operator: "Exists" })).toHaveLength(1);
    expect(conflicts({ operator: "Exists" })).toEqual([]);
  });

  it("finds overlapping uses of a claim whose name contains a slash", () => {
    const claims = [{ name: "a/b", request: "c" }, { name: "a/b" }];
    expect(fieldsWithError("Duplicate", {}, { resources: { claims } })).toEqual([
      "spec.containers[0].resources.claims[1]",
    ]);
  });
});
