/**
 * Adapts field sets from an older schema of a custom resource to the current one: parts that became atomic are owned as
 * a whole. Source: structured-merge-diff typed/reconcile_schema.go.
 */
import { type FieldSet, FieldSetBuilder, isEmpty, recursiveDifference, union } from "./field-set.js";
import type { ListType, MapType, MergeType } from "./types.js";
import { fieldType } from "./values.js";

/** Adapts a field set to the current type. Returns the same set if nothing changes. */
export function reconcileFieldSet(type: MergeType, set: FieldSet): FieldSet {
  const root = collectionOf(type);
  if (!root || root.atomic) return set;

  const atomicPaths = new FieldSetBuilder();
  const path: string[] = [];
  const search = (parent: MapType | ListType, { children }: FieldSet): void => {
    for (const [element, child] of children) {
      const collection = collectionOf(typeAt(parent, element));
      path.push(element);
      if (collection?.atomic) atomicPaths.insert(path);
      else if (collection) search(collection, child);
      path.pop();
    }
  };
  search(root, set);
  return isEmpty(atomicPaths) ? set : union(recursiveDifference(set, atomicPaths), atomicPaths);
}

/** Returns the collection that a type describes. Scalars and schemaless maps give undefined. */
function collectionOf(type: MergeType | undefined): MapType | ListType | undefined {
  if (!type) return undefined;
  const { map, list, scalar } = type;
  if (!map) return scalar ? undefined : list;
  return map.fields.size === 0 && map.elementType?.scalar === "untyped" ? undefined : map;
}

function typeAt(parent: MapType | ListType, element: string): MergeType | undefined {
  return "fields" in parent && element.startsWith("f:")
    ? fieldType(parent, element.slice("f:".length))
    : parent.elementType;
}
