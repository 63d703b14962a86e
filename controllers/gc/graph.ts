import type { OwnerReference } from "../../api/kinds/object.js";

/** Identifies an object in the dependency graph. */
export interface GraphKey {
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
}

/** Formats a queue key. No part can contain "|". */
export const placeKey = (p: GraphKey): string => `${p.resource}|${p.namespace}|${p.name}`;

export function parsePlace(key: string): GraphKey {
  const [resource, namespace, name] = key.split("|");
  return { resource, namespace, name };
}

/** Indexes dependents by the UIDs of their owners, whether or not these exist. */
export class Graph {
  private readonly dependents = new Map<string, Map<string, GraphKey>>();

  link(place: GraphKey, owners: readonly OwnerReference[] | undefined): void {
    const key = placeKey(place);
    for (const { uid } of owners ?? []) {
      let of = this.dependents.get(uid);
      if (!of) {
        of = new Map();
        this.dependents.set(uid, of);
      }
      of.set(key, place);
    }
  }

  unlink(place: GraphKey, owners: readonly OwnerReference[] | undefined): void {
    const key = placeKey(place);
    for (const { uid } of owners ?? []) {
      const of = this.dependents.get(uid);
      of?.delete(key);
      if (of?.size === 0) this.dependents.delete(uid);
    }
  }

  /** Every object that names an owner. */
  all(): GraphKey[] {
    const places = new Map<string, GraphKey>();
    for (const of of this.dependents.values()) for (const [key, place] of of) places.set(key, place);
    return [...places.values()];
  }

  dependentsOf(uid: string | undefined): GraphKey[] {
    return uid ? [...(this.dependents.get(uid)?.values() ?? [])] : [];
  }
}
