import type { OwnerReference } from "../../api/kinds/object.js";

/** Identifies an object in the dependency graph. */
export interface GraphKey {
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
}

/** Formats a queue key. No part can contain "|". */
export const formatGraphKey = (key: GraphKey): string => `${key.resource}|${key.namespace}|${key.name}`;

export function parseGraphKey(key: string): GraphKey {
  const [resource, namespace, name] = key.split("|");
  return { resource, namespace, name };
}

/** Indexes dependents by the UIDs of their owners, whether or not these exist. */
export class Graph {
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
  all(): GraphKey[] {
    const keys = new Map<string, GraphKey>();
    for (const dependents of this.dependents.values())
      for (const [key, graphKey] of dependents) keys.set(key, graphKey);
    return [...keys.values()];
  }

  dependentsOf(uid: string | undefined): GraphKey[] {
    return uid ? [...(this.dependents.get(uid)?.values() ?? [])] : [];
  }
}
