import { describe, expect, it } from "vitest";
import { persistentVolumeClaim } from "../../../../api/kinds/core/persistentvolumeclaim/index.js";
import { createErrors, updateErrors } from "../support.js";

const claim = (spec: object = {}): Record<string, unknown> => ({
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, ...spec },
});
const from = (apiGroup: string): object => ({
  dataSource: { apiGroup, kind: "K", name: "n" },
  dataSourceRef: { apiGroup, kind: "K", name: "n" },
});
const selector = (value: string): object => ({
  selector: { matchExpressions: [{ key: "a", operator: "In", values: [value] }] },
});
const about = (found: string[], field: string): string[] => found.filter((text) => text.startsWith(`${field}:`));

describe("PersistentVolumeClaim validation", () => {
  it("allows an invalid dataSource apiGroup only if it was already stored", () => {
    expect(about(createErrors(persistentVolumeClaim, claim(from("Bad_"))), "spec.dataSource.apiGroup")).toHaveLength(1);
    expect(
      updateErrors(persistentVolumeClaim, claim(from("Bad_")), claim(from("Bad_"))).filter((text) =>
        text.includes("apiGroup"),
      ),
    ).toEqual([]);
  });

  it("allows invalid selector values only if they were already stored", () => {
    const field = "spec.selector.matchExpressions[0].values[0]";
    expect(about(createErrors(persistentVolumeClaim, claim(selector("-"))), field)).toHaveLength(1);
    expect(about(updateErrors(persistentVolumeClaim, claim(selector("-")), claim(selector("-"))), field)).toEqual([]);
    expect(about(updateErrors(persistentVolumeClaim, claim(selector("a")), claim(selector("-"))), field)).toHaveLength(
      1,
    );
  });

  it("requires dataSource and dataSourceRef to match", () => {
    const both = (dataSource: object, dataSourceRef: object): string[] =>
      about(createErrors(persistentVolumeClaim, claim({ dataSource, dataSourceRef })), "spec");
    const pvc = { kind: "PersistentVolumeClaim", name: "n" };
    expect(both(pvc, pvc)).toEqual([]);
    expect(both(pvc, { ...pvc, name: "m" })).toEqual(["spec: Invalid value: {}: must match dataSourceRef"]);
    expect(both(pvc, { ...pvc, apiGroup: "" })).toEqual(["spec: Invalid value: {}: must match dataSourceRef"]);
  });
});
