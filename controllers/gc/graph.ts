import type { OwnerReference } from "../../api/kinds/object.js";

/** Identifies an object in the dependency graph. */
export interface GraphKey {
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
}

/** Joins the parts of a graph key into a queue key. The separator "|" cannot occur in any part. */
export const formatGraphKey = (key: GraphKey): string => `${key.resource}|${key.namespace}|${key.name}`;

export function parseGraphKey(key: string): GraphKey {
  const [resource, namespace, name] = key.split("|");
  return { resource, namespace, name };
}

/** Maps each owner's UID to its dependents, even if the owner does not exist. */
export class OwnerGraph {
  private readonly dependents = new Map<string, Map<string, GraphKey>>();

  link(graphKey: GraphKey, owners: readonly OwnerReference[] | undefined): void {
    const key = formatGraphKey(graphKey);
    for (const { uid } of owners ?? []) {
      let dependents = this.dependents.get(uid);
      if (!dependents) {
        dependents = new Map();
        this.dependents.set(uid, dependents);
      }
      dependents.set(key, graphKey);
    }
  }

  unlink(graphKey: GraphKey, owners: readonly OwnerReference[] | undefined): void {
    const key = formatGraphKey(graphKey);
    for (const { uid } of owners ?? []) {
      const dependents = this.dependents.get(uid);
      dependents?.delete(key);
      if (dependents?.size === 0) this.dependents.delete(uid);
    }
  }

  /** Lists the keys of all objects that have an owner reference. */
  allDependents(): GraphKey[] {
    const keys = new Map<string, GraphKey>();
    for (const dependents of this.dependents.values()) {
      for (const [key, graphKey] of dependents) keys.set(key, graphKey);
    }
    return [...keys.values()];
  }

  dependentsOf(uid: string | undefined): GraphKey[] {
    return uid ? [...(this.dependents.get(uid)?.values() ?? [])] : [];
  }
}
