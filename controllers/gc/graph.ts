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

const referenceKey = ({ apiVersion, kind, name }: OwnerReference, namespace: string): string =>
  `${apiVersion}|${kind}|${namespace}|${name}`;

/** Maps each owner's UID to its dependents, even if the owner does not exist. */
export class OwnerGraph {
  private readonly dependents = new Map<string, Map<string, GraphKey>>();
  /**
   * For each deleted owner that still has dependents, the references that were found to dangle. They still do when the
   * owner's kind is no longer served. Source: absentOwnerCache.
   */
  private readonly danglingReferences = new Map<string, Set<string>>();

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
      if (dependents?.size !== 0) continue;
      this.dependents.delete(uid);
      this.danglingReferences.delete(uid);
    }
  }

  markDangling(ref: OwnerReference, namespace: string): void {
    const references = this.danglingReferences.get(ref.uid) ?? new Set();
    this.danglingReferences.set(ref.uid, references.add(referenceKey(ref, namespace)));
  }

  isDangling(ref: OwnerReference, namespace: string): boolean {
    return this.danglingReferences.get(ref.uid)?.has(referenceKey(ref, namespace)) === true;
  }

  dependentsOf(uid: string | undefined): GraphKey[] {
    return uid ? [...(this.dependents.get(uid)?.values() ?? [])] : [];
  }
}
