import { describe, expect, it } from "vitest";
import type { Kind } from "../../../api/kinds/kind.js";
import type { KubeObject } from "../../../api/kinds/object.js";
import { KINDS } from "../../../api/kinds/registry.js";
import { DEFAULT_RELEASE } from "../../../api/kinds/releases/index.js";
import { structFact } from "../../../api/kinds/schema/index.js";
import { prepareForUpdate } from "../../../server/pipeline/write/strategy.js";

const NOW = Date.parse("2024-05-01T00:00:00Z");
const ctx = { release: DEFAULT_RELEASE, now: NOW, user: "test" };
const all = KINDS.map((kind) => [`${kind.group || "core"}/${kind.version} ${kind.kind}`, kind] as const);

/** An object with nothing but its name. */
const bare = (kind: Kind): KubeObject => ({
  apiVersion: kind.group ? `${kind.group}/${kind.version}` : kind.version,
  kind: kind.kind,
  metadata: { name: "a", ...(kind.namespaced ? { namespace: "b" } : {}), creationTimestamp: "2024-04-30T23:58:00Z" },
});

describe("every kind in the registry", () => {
  it("has a unique resource and kind within its group and version", () => {
    const unique = (of: (kind: Kind) => string): number => new Set(KINDS.map(of)).size;
    expect(unique((k) => `${k.group}/${k.version}/${k.resource}`)).toBe(KINDS.length);
    expect(unique((k) => `${k.group}/${k.version}/${k.kind}`)).toBe(KINDS.length);
  });

  it.each(all)("has schema facts (%s)", (_, kind) => {
    expect(structFact(kind.schema.name)?.go).toBe(kind.kind);
  });

  it.each(all)("has idempotent defaults (%s)", (_, kind) => {
    const object = bare(kind);
    kind.defaults?.(object, DEFAULT_RELEASE);
    const once = structuredClone(object);
    kind.defaults?.(object, DEFAULT_RELEASE);
    expect(object).toEqual(once);
  });

  it.each(all)("prepares and validates an almost empty object without throwing (%s)", (_, kind) => {
    const object = bare(kind);
    kind.defaults?.(object, DEFAULT_RELEASE);
    kind.prepareForCreate?.(object, ctx);
    expect(Array.isArray(kind.validate?.(object, DEFAULT_RELEASE) ?? [])).toBe(true);
    expect(Array.isArray(kind.validateUpdate?.(object, structuredClone(object), DEFAULT_RELEASE) ?? [])).toBe(true);
    expect(kind.warnings?.(object) ?? []).toEqual([]);
  });

  it.each(all)("prints as many cells as it has columns (%s)", (_, kind) => {
    const object = bare(kind);
    kind.defaults?.(object, DEFAULT_RELEASE);
    const { columns, row } = kind.printer as NonNullable<Kind["printer"]>;
    const { cells } = row(object, ctx);
    // an IPAddress has an age that no column shows
    expect(cells).toHaveLength(columns.length + (kind.kind === "IPAddress" ? 1 : 0));
    expect(cells.every((cell) => cell === null || ["string", "number", "boolean"].includes(typeof cell))).toBe(true);
    const age = columns.findIndex((c) => c.name === "Age");
    if (age >= 0) expect(cells[age]).toBe("2m");
  });

  // conversion to the storage version would drop the marker fields
  it.each(all.filter(([, kind]) => typeof kind.status === "object" && !kind.storedAs))(
    "keeps spec and status updates separate (%s)",
    (_, kind) => {
      const old = bare(kind);
      kind.defaults?.(old, DEFAULT_RELEASE);
      old.spec = { ...old.spec, marker: "old" };
      old.status = { ...old.status, marker: "old" };
      const change = (): KubeObject => {
        const object = structuredClone(old);
        object.spec.marker = "new";
        object.status.marker = "new";
        return object;
      };
      if (typeof kind.status !== "object") throw new Error("unreachable");
      const byStatus = change();
      kind.status.prepareForUpdate(byStatus, structuredClone(old), ctx);
      expect(byStatus.spec.marker).toBe("old");
      expect(byStatus.status.marker).toBe("new");
      const bySpec = change();
      prepareForUpdate(kind, "", bySpec, structuredClone(old), ctx);
      expect(bySpec.status.marker).toBe("old");
    },
  );

  it.each(all.filter(([, kind]) => kind.storedAs))("round-trips through its storage version (%s)", (_, kind) => {
    const { storedAs } = kind as { storedAs: NonNullable<Kind["storedAs"]> };
    expect(storedAs.kind.storedAs).toBeUndefined();
    expect(storedAs.kind.resource).toBe(kind.resource);
    // a hook inherited from the storage version would receive objects of another version
    const taken = Object.entries(kind).filter(
      ([name, hook]) => typeof hook === "function" && hook === storedAs.kind[name as keyof Kind],
    );
    expect(taken.map(([name]) => name).filter((name) => !["validateName", "unselectable"].includes(name))).toEqual([]);
    const object = bare(kind);
    kind.defaults?.(object, DEFAULT_RELEASE);
    const before = structuredClone(object);
    const stored = storedAs.toStored(object);
    expect(JSON.parse(JSON.stringify(storedAs.fromStored(stored)))).toEqual(JSON.parse(JSON.stringify(before)));
    expect(object).toEqual(before);
  });

  it.each(all)("does not mutate the stored object during an update (%s)", (_, kind) => {
    const old = bare(kind);
    kind.defaults?.(old, DEFAULT_RELEASE);
    const frozen = structuredClone(old);
    const object = structuredClone(old);
    kind.prepareForUpdate?.(object, old, ctx);
    kind.validateUpdate?.(object, old, DEFAULT_RELEASE);
    expect(old).toEqual(frozen);
  });
});
