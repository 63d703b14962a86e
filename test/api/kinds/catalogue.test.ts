import { describe, expect, it } from "vitest";
import { KindCatalogue, type KindChange } from "../../../api/kinds/catalogue.js";
import { compareVersions } from "../../../api/kinds/groups.js";
import type { Kind } from "../../../api/kinds/kind.js";
import { DEFAULT_RELEASE } from "../../../api/kinds/releases/index.js";
import { getBuiltInKinds } from "../../../api/kinds/releases/kinds.js";

/** A custom kind. `storedAs` is its storage version. */
const bus = (version: string, storedAs?: Kind): Kind => ({
  group: "traffic.example.com",
  version,
  kind: "Bus",
  resource: "buses",
  singular: "bus",
  namespaced: true,
  schema: { builtIn: false, name: `com.example.traffic.${version}.Bus` },
  ...(storedAs ? { storedAs: { kind: storedAs, toStored: (object) => object, fromStored: (object) => object } } : {}),
});

describe("the catalogue of kinds", () => {
  it("finds kinds by resource and by type", () => {
    const kinds = new KindCatalogue();
    expect(kinds.find("", "v1", "services")?.kind).toBe("Service");
    expect(kinds.findKind("storage.k8s.io", "v1", "StorageClass")?.resource).toBe("storageclasses");
    expect(kinds.find("", "v1", "leases")).toBeUndefined();
    expect([kinds.hasGroup("apps"), kinds.hasVersion("apps", "v1"), kinds.hasVersion("apps", "v2")]).toEqual([
      true,
      true,
      false,
    ]);
    expect(kinds.all).toEqual(getBuiltInKinds(DEFAULT_RELEASE));
  });

  it("lists the legacy group first, and versions by stability, then by number", () => {
    expect(new KindCatalogue().groups[0]).toEqual({ name: "", versions: ["v1"] });
    expect(["v1beta1", "v1", "v2", "v1alpha3", "v2beta2", "odd"].sort(compareVersions)).toEqual([
      "v2",
      "v1",
      "v2beta2",
      "v1beta1",
      "v1alpha3",
      "odd",
    ]);
  });

  it("adds and removes kinds, and notifies listeners", () => {
    const kinds = new KindCatalogue();
    const changes: KindChange[] = [];
    const stop = kinds.subscribe((change) => changes.push(change));
    const [first, other] = [bus("v1"), bus("v1")];
    const before = kinds.all;
    kinds.change({ added: [first] });
    expect([kinds.find("traffic.example.com", "v1", "buses"), kinds.all.at(-1)]).toEqual([first, first]);
    expect(kinds.groups.at(-1)).toEqual({ name: "traffic.example.com", versions: ["v1"] });
    kinds.change({ removed: [first], added: [other] });
    expect(kinds.findKind("traffic.example.com", "v1", "Bus")).toBe(other);
    kinds.change({ removed: [other] });
    expect([kinds.hasGroup("traffic.example.com"), kinds.all]).toEqual([false, before]);
    expect(changes).toEqual([
      { added: [first], removed: [] },
      { added: [other], removed: [first] },
      { added: [], removed: [other] },
    ]);
    stop();
    kinds.change({ added: [first] });
    expect(changes).toHaveLength(3);
    expect(() => kinds.change({ added: [other] })).toThrow("traffic.example.com/v1/buses is in the catalogue already");
    expect(() => kinds.change({ removed: [other] })).toThrow("traffic.example.com/v1/buses is not in the catalogue");
  });

  it("groups the versions of a resource, and lists each stored resource once", () => {
    const kinds = new KindCatalogue([]);
    const stored = bus("v1beta1");
    const [v1, v2] = [bus("v1", stored), bus("v2", stored)];
    kinds.change({ added: [stored] });
    expect([kinds.hasMultipleVersions(stored), kinds.stored]).toEqual([false, [stored]]);
    kinds.change({ added: [v1, v2] });
    expect([kinds.hasMultipleVersions(stored), kinds.hasMultipleVersions(v1), kinds.stored]).toEqual([
      true,
      true,
      [stored],
    ]);
    expect(kinds.findVersion(v1, "traffic.example.com/v2")).toBe(v2);
    expect(kinds.findVersion(v1, "traffic.example.com/v3")).toBeUndefined();
    // the storage version need not be served
    kinds.change({ removed: [stored] });
    expect([kinds.hasMultipleVersions(v1), kinds.stored]).toEqual([true, [v2]]);
  });
});
