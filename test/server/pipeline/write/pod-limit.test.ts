import { describe, expect, it } from "vitest";
import { podLimitCheck } from "../../../../server/pipeline/write/pod-limit.js";

const POD = "/registry/pods/default/web";
const checkWith = (pods: number, isHeapLow: boolean) =>
  podLimitCheck({ count: () => pods, revision: 1 }, { maxPods: 1000, isHeapLow: () => isHeapLow });

describe("the pod limit", () => {
  it("refuses a pod beyond the maximum", () => {
    expect(() => checkWith(999, false)(POD)).not.toThrow();
    expect(() => checkWith(1000, false)(POD)).toThrow(
      `pods "web" is forbidden: exceeded mockube's pod limit: this cluster can have at most 1000 pods; the library option maxPods sets that`,
    );
  });

  it("checks again after each commit", () => {
    const store = { count: () => store.revision, revision: 999 };
    const check = podLimitCheck(store, { maxPods: 1000, isHeapLow: () => false });
    check(POD);
    store.revision++;
    expect(() => check(POD)).toThrow("at most 1000 pods");
    expect(() => check(POD)).toThrow("at most 1000 pods");
  });

  it("refuses a pod when the heap is low, unless the cluster is small", () => {
    expect(() => checkWith(99, true)(POD)).not.toThrow();
    expect(() => checkWith(100, true)(POD)).toThrow("the heap is nearly full");
  });

  it("does not apply to other resources", () => {
    expect(() => checkWith(1000, true)("/registry/podtemplates/default/web")).not.toThrow();
  });
});
