import { BoundedMap } from "../../api/machinery/bounded-map.js";

/** An object that the garbage collector deleted. */
export interface CollectedObject {
  readonly kind: string;
  /** "" for cluster-scoped objects. */
  readonly namespace: string;
  readonly name: string;
  readonly cause: string;
  /** True if the intended owner seems to exist, which suggests that the object's owner reference was wrong. */
  readonly hasWrongReference: boolean;
}

const MAX_OBJECTS = 100;

/** Remembers the garbage collector's latest deletions, which leave no other trace in the cluster. */
export class CollectedObjects {
  private readonly objects = new BoundedMap<string, CollectedObject & { readonly deletionCount: number }>(MAX_OBJECTS);

  add(object: CollectedObject): void {
    const key = `${object.kind}/${object.namespace}/${object.name}`;
    const deletionCount = (this.objects.get(key)?.deletionCount ?? 0) + 1;
    this.objects.set(key, { ...object, deletionCount });
  }

  /** Returns the objects, oldest first. `deletionCount` counts how often an object of that name was deleted. */
  list(): (CollectedObject & { readonly deletionCount: number })[] {
    return [...this.objects.values()];
  }
}
