/**
 * Adapts field sets from an older schema of a custom resource to the current one: parts that became atomic are owned as
 * a whole. Source: structured-merge-diff typed/reconcile_schema.go.
 */
import { type FieldSet, FieldSetBuilder, isEmpty, recursiveDifference, union } from "./field-set.js";
import { DEDUCED, type MapType, type MergeType } from "./types.js";

/** Adapts a field set to the current type. Returns the same set if nothing changes. */
export function reconcileFieldSet(type: MergeType, set: FieldSet): FieldSet {
  const atomicPaths: string[][] = [];
  collectNewlyAtomic(type, set, [], false, atomicPaths);
  if (atomicPaths.length === 0) return set;
  const paths = new FieldSetBuilder();
  for (const path of atomicPaths) paths.insert(path);
  return union(recursiveDifference(set, paths), paths);
}

/**
 * Collects partially owned paths that have become atomic. `isOwnedWhole` means that the path is owned without any
 * children.
 */
function collectNewlyAtomic(
  type: MergeType,
  set: FieldSet | undefined,
  path: string[],
  isOwnedWhole: boolean,
  atomicPaths: string[][],
): void {
  if (type.map) {
    if (isUntypedMap(type.map)) return;
    if (!isOwnedWhole && type.map.atomic) {
      if (set && !isEmpty(set)) atomicPaths.push(path.slice());
      return;
    }
    const { fields, elementType } = type.map;
    const typeAt = (element: string): MergeType | undefined => {
      // The path element of a field is `f:<name>`.
      const field = element.startsWith("f:") ? fields.get(element.slice("f:".length)) : undefined;
      return field?.type ?? elementType;
    };
    descend(set, typeAt, path, atomicPaths);
  } else if (type.list && !type.scalar) {
    if (!isOwnedWhole && type.list.atomic) {
      atomicPaths.push(path.slice());
      return;
    }
    const { elementType } = type.list;
    descend(set, () => elementType, path, atomicPaths);
  }
}

/** Runs `collectNewlyAtomic` on each path element directly below `set`. */
function descend(
  set: FieldSet | undefined,
  typeAt: (element: string) => MergeType | undefined,
  path: string[],
  atomicPaths: string[][],
): void {
  if (!set) return;
  const visit = (element: string, isOwned: boolean): void => {
    const type = typeAt(element);
    if (!type) return;
    const child = set.children.get(element);
    path.push(element);
    collectNewlyAtomic(type, child, path, isOwned && !child, atomicPaths);
    path.pop();
  };
  for (const element of set.children.keys()) if (!set.members.has(element)) visit(element, false);
  for (const element of set.members) visit(element, true);
}

/** Whether a map has free keys whose types are deduced from the values. */
const isUntypedMap = (map: MapType): boolean =>
  map.fields.size === 0 && (map.elementType === DEDUCED || map.elementType?.scalar === "untyped");
