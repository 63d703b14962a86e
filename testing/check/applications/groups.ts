/** Decides which applications share a cluster, and what each cluster gets from the others. Pure. */
import { isCrd } from "../../../cluster/manifests/order.js";
import { keyOfObject } from "../../../diagnosis/findings/finding.js";
import { indexOf, listForeignObjects, listNeeds, nameOf, typeOf } from "../needs.js";
import type { DefinedObject, RenderedRevision } from "../types.js";
import { ownerKeyOf } from "./owners.js";
import { planUpgrade } from "./plan.js";
import type { RevisionChange } from "./pruning.js";

export interface ApplicationGroup {
  /** The keys of its owners. The objects without an owner have the empty key. */
  readonly keys: readonly string[];
  readonly hasChangedObjects: boolean;
  readonly hadObjects: boolean;
  readonly hasObjects: boolean;
  /** Its own objects, and those that it borrows. */
  selectRevisions(): RevisionChange;
}

/** An application's cluster also gets what it needs of these kinds from other applications. */
const LENT_KINDS = new Set([
  "Namespace",
  "CustomResourceDefinition",
  "Secret",
  "ConfigMap",
  "ServiceAccount",
  "StorageClass",
  "PriorityClass",
  "PersistentVolume",
]);
/** A change of these reaches the pods of other applications. */
const CONFIG_KINDS = new Set(["Secret", "ConfigMap"]);

/** One revision, by the keys of the owners. */
interface Division {
  readonly revision: RenderedRevision;
  readonly index: ReadonlyMap<string, DefinedObject>;
  readonly objects: ReadonlyMap<string, readonly DefinedObject[]>;
  /** The objects of other applications that each one names, by their keys. */
  readonly needs: ReadonlyMap<string, ReadonlyMap<string, DefinedObject>>;
}

function divide(revision: RenderedRevision): Division {
  const index = indexOf(revision);
  const crds = new Map<string, DefinedObject>();
  for (const item of revision.objects)
    if (isCrd(item.object)) crds.set(`${item.object.spec?.names?.kind}.${item.object.spec?.group}`, item);

  const objects = Map.groupBy(revision.objects, ownerKeyOf);
  const needs = new Map<string, Map<string, DefinedObject>>();
  for (const [key, own] of objects) {
    const named = listNeeds({ ...revision, objects: own }).flatMap((need) => index.get(keyOfObject(need)) ?? []);
    const types = listForeignObjects(own).flatMap((item) => crds.get(typeOf(item)) ?? []);
    needs.set(key, indexOf({ ...revision, objects: [...named, ...types] }));
  }
  return { revision, index, objects, needs };
}

/** Lists the pairs of applications whose upgrades cannot be judged apart. */
function* listLinks(old: Division, current: Division, changed: ReadonlySet<string>): Generator<[string, string]> {
  for (const [key, item] of old.index) {
    const successor = current.index.get(key);
    if (successor) yield [ownerKeyOf(item), ownerKeyOf(successor)];
  }
  const plan = planUpgrade({ old: old.revision, current: current.revision });
  for (const [user, needs] of [...old.needs, ...current.needs]) {
    for (const [key, item] of needs) {
      const { kind } = item.object;
      const action = plan.get(key)?.action;
      const isDeleted = action === "prune" || action === "recreate";
      const isShared = kind === "PersistentVolumeClaim" || (CONFIG_KINDS.has(kind) && changed.has(key));
      if (isDeleted || isShared) yield [user, ownerKeyOf(item)];
    }
  }
}

function joinLinked(keys: Iterable<string>, links: Iterable<[string, string]>): string[][] {
  const groups = new Map([...keys].map((key) => [key, [key]]));
  for (const link of links) {
    const [larger, smaller] = link.map((key) => groups.get(key) ?? []).sort((a, b) => b.length - a.length);
    if (larger === smaller) continue;
    for (const key of smaller) groups.set(key, larger);
    larger.push(...smaller);
  }
  return [...new Set(groups.values())];
}

const listOwn = ({ objects }: Division, keys: readonly string[]): DefinedObject[] =>
  keys.flatMap((key) => objects.get(key) ?? []);

/** Whatever either revision needs from others is in both, so that it is not pruned. */
function selectRevision(division: Division, both: readonly Division[], keys: readonly string[]): RenderedRevision {
  const needs = both.flatMap((each) => keys.flatMap((key) => [...(each.needs.get(key) ?? [])]));
  const lent = needs.filter(([, { object }]) => LENT_KINDS.has(object.kind));
  const borrowed = lent.flatMap(([key]) => division.index.get(key) ?? []);
  return { ...division.revision, objects: [...new Set([...borrowed, ...listOwn(division, keys)])] };
}

/** `changed` has the keys of the objects that differ between the revisions. */
export function groupApplications(change: RevisionChange, changed: ReadonlySet<string>): ApplicationGroup[] {
  const both = [divide(change.old), divide(change.current)];
  const [old, current] = both;
  const all = [...current.objects.keys(), ...old.objects.keys()];
  const hasChanged = (division: Division, keys: readonly string[]): boolean =>
    listOwn(division, keys).some((item) => changed.has(keyOfObject(nameOf(item, division.revision))));

  return joinLinked(all, listLinks(old, current, changed)).map((keys) => ({
    keys,
    hasChangedObjects: both.some((division) => hasChanged(division, keys)),
    hadObjects: keys.some((key) => old.objects.has(key)),
    hasObjects: keys.some((key) => current.objects.has(key)),
    selectRevisions: () => ({ old: selectRevision(old, both, keys), current: selectRevision(current, both, keys) }),
  }));
}
