/** Divides rendered manifests into the applications of Flux and Argo CD, and decides which of them get a cluster. Pure. */
import { isDeepStrictEqual } from "node:util";
import { isCrd } from "../../cluster/manifests/order.js";
import { formatList, formatTarget, keyOfObject } from "../../diagnosis/findings/finding.js";
import { findGap, hasDefinitionChanged } from "./definitions.js";
import { asDeployed, withoutSkippedUpdates } from "./deployed.js";
import { indexOf, listForeignObjects, listNeeds, nameOf, typeOf } from "./needs.js";
import { findApplication, formatOwner, ownerKeyOf } from "./owners.js";
import { planUpgrade } from "./plan.js";
import type { RevisionChange } from "./pruning.js";
import { findReleaseChange } from "./reinstall.js";
import {
  type DefinedObject,
  NoVerdictError,
  type PathCheckOptions,
  type RenderedRevision,
  type RenderedUnit,
} from "./types.js";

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

/** One revision, by the keys of the owners. The objects without an owner have the empty key. */
interface Division {
  readonly revision: RenderedRevision;
  readonly objects: ReadonlyMap<string, readonly DefinedObject[]>;
  /** The objects of other applications that each one names. */
  readonly needs: ReadonlyMap<string, readonly DefinedObject[]>;
}

function divide(revision: RenderedRevision): Division {
  const index = indexOf(revision);
  const crds = new Map<string, DefinedObject>();
  for (const item of revision.objects)
    if (isCrd(item.object)) crds.set(`${item.object.spec?.names?.kind}.${item.object.spec?.group}`, item);

  const objects = Map.groupBy(revision.objects, ownerKeyOf);
  const needs = new Map<string, DefinedObject[]>();
  for (const [key, own] of objects) {
    const named = listNeeds({ ...revision, objects: own }).flatMap((need) => index.get(keyOfObject(need)) ?? []);
    needs.set(key, [...named, ...listForeignObjects(own).flatMap((item) => crds.get(typeOf(item)) ?? [])]);
  }
  return { revision, objects, needs };
}

/** Lists the keys of the objects that differ, or that only one revision has. */
function listChangedObjects({ old, current }: RevisionChange): Set<string> {
  // Several objects can have the same generated name.
  const [before, after] = [old, current].map((revision) =>
    Map.groupBy(revision.objects, (item) => keyOfObject(nameOf(item, revision))),
  );
  const contentOf = (items: readonly DefinedObject[] = []) => items.map(({ object, written }) => written ?? object);
  const keys = [...before.keys(), ...after.keys()];
  return new Set(keys.filter((key) => !isDeepStrictEqual(contentOf(before.get(key)), contentOf(after.get(key)))));
}

/** Lists the pairs of applications whose upgrades cannot be judged apart. */
function* listLinks(
  change: RevisionChange,
  divisions: readonly Division[],
  changed: ReadonlySet<string>,
): Generator<[string, string]> {
  const successors = indexOf(change.current);
  for (const [key, item] of indexOf(change.old)) {
    const successor = successors.get(key);
    if (successor) yield [ownerKeyOf(item), ownerKeyOf(successor)];
  }
  const plan = planUpgrade(change);
  for (const { revision, needs } of divisions) {
    for (const [user, items] of needs) {
      for (const item of items) {
        const key = keyOfObject(nameOf(item, revision));
        const { kind } = item.object;
        const isDeleted = plan.get(key)?.action === "prune" || plan.get(key)?.action === "recreate";
        const isShared = kind === "PersistentVolumeClaim" || (CONFIG_KINDS.has(kind) && changed.has(key));
        if (isDeleted || isShared) yield [user, ownerKeyOf(item)];
      }
    }
  }
}

function groupOwners(owners: Iterable<string>, links: Iterable<[string, string]>): string[][] {
  const groups = new Map([...owners].map((owner) => [owner, [owner]]));
  for (const link of links) {
    const [larger = [], smaller = []] = link
      .map((owner) => groups.get(owner) ?? [])
      .sort((a, b) => b.length - a.length);
    if (larger === smaller) continue;
    for (const owner of smaller) groups.set(owner, larger);
    larger.push(...smaller);
  }
  return [...new Set(groups.values())];
}

/** Returns both revisions of a group. Whatever either of them needs from others is in both, so that it is not pruned. */
function selectRevisions(
  group: readonly string[],
  divisions: readonly Division[],
  indexes: readonly ReadonlyMap<string, DefinedObject>[],
): RenderedRevision[] {
  const lent = new Set<string>();
  for (const { revision, needs } of divisions)
    for (const item of group.flatMap((owner) => needs.get(owner) ?? []))
      if (LENT_KINDS.has(item.object.kind)) lent.add(keyOfObject(nameOf(item, revision)));
  return divisions.map(({ revision, objects }, i) => {
    const borrowed = [...lent].flatMap((key) => indexes[i].get(key) ?? []);
    const own = group.flatMap((owner) => objects.get(owner) ?? []);
    return { ...revision, objects: [...new Set([...borrowed, ...own])] };
  });
}

/** Says what the verdict rests on, where the report's list of changes does not show it. */
function listRemarks(change: RevisionChange): string[] {
  const planned = [...planUpgrade(change).values()].filter(({ item }) => ownerKeyOf(item) !== "");
  const remarks: string[] = [];
  for (const [key, own] of Map.groupBy(planned, ({ item }) => ownerKeyOf(item))) {
    const [before, after] = [change.old, change.current].map((revision) => findApplication(revision, key));
    if (!before) continue;
    const name = formatOwner(before.owner);
    const release = after && findReleaseChange(before, after);
    if (release)
      remarks.push(
        `Flux uninstalls ${name} first, because its ${release.field} changes from ${release.from} to ${release.to}`,
      );
    const deletes = own.some(({ action, isRace }) => action === "prune" || isRace);
    if (deletes && !before.definition)
      remarks.push(`the input lacks ${name}, so it is assumed to delete what it loses`);
    const kept = own
      .filter(({ action }) => action === "keep")
      .map(({ item }) => formatTarget(nameOf(item, change.old)));
    if (kept.length > 0) remarks.push(`${name} leaves ${formatList(kept)} in the cluster`);
  }
  return remarks;
}

function withRemarks(unit: RenderedUnit): RenderedUnit {
  const { old, current, remark } = unit;
  const remarks = old && current ? listRemarks({ old, current }) : [];
  return { ...unit, remark: [remark, ...remarks].filter(Boolean).join(". ") || undefined };
}

/** The first gap has the advice. */
function joinGaps(gaps: readonly string[]): string | undefined {
  const [first, ...others] = gaps;
  return others.length === 0 ? first : [first, ...others.map((gap) => gap.split("\n", 1)[0])].join("\n");
}

function divideChange(unit: RenderedUnit, change: RevisionChange, isOneApplication: boolean): RenderedUnit[] {
  const { old, current } = change;
  const changed = listChangedObjects(change);
  const gaps = new Map<string, string[]>();
  for (const [key, { definition, objects }] of old.applications ?? []) {
    const gap = findGap(change, key, changed);
    const hasObjects = objects.length > 0 || Boolean(findApplication(current, key)?.objects.length);
    if (gap && definition) gaps.getOrInsert(hasObjects ? key : ownerKeyOf(definition), []).push(gap);
  }

  const owners = new Set([...current.objects, ...old.objects].map(ownerKeyOf));
  if (isOneApplication || owners.isSubsetOf(new Set([""]))) {
    const isUnchanged = unit.type === "manifests" && !unit.isRequired && changed.size === 0;
    return [withRemarks({ ...unit, ...change, isUnchanged, reservation: joinGaps([...gaps.values()].flat()) })];
  }

  const divisions = [divide(old), divide(current)];
  const indexes = [indexOf(old), indexOf(current)];
  function hasChanged(key: string): boolean {
    const isDifferent = ({ revision, objects }: Division) =>
      objects.get(key)?.some((item) => changed.has(keyOfObject(nameOf(item, revision))));
    const [before, after] = [old, current].map((revision) => findApplication(revision, key));
    return gaps.has(key) || divisions.some(isDifferent) || hasDefinitionChanged(before, after, changed);
  }
  function describeGroup(group: readonly string[]): RenderedUnit {
    const named = group.flatMap((key) => (findApplication(current, key) ?? findApplication(old, key))?.owner ?? []);
    const part = { ...unit, owners: named, needs: [], notChecked: [] };
    if (!unit.isRequired && !group.some(hasChanged))
      return { ...part, old: undefined, current: undefined, isUnchanged: true };

    const [hadObjects, hasObjects] = divisions.map(({ objects }) => group.some((key) => objects.has(key)));
    const [before, after] = selectRevisions(group, divisions, indexes);
    const gap = joinGaps(group.flatMap((key) => gaps.get(key) ?? []));
    // Objects that a renderer has skipped would seem to be deleted.
    const isSkipped = group.some(
      (key) =>
        gaps.has(key) &&
        findApplication(old, key)?.definition &&
        !divisions.every(({ objects }) => objects.has(key)) &&
        findApplication(current, key)?.definition,
    );
    const verdict = isSkipped ? { reason: gap } : { reservation: gap };
    const { needs, notChecked } = unit;
    return withRemarks({
      ...part,
      ...verdict,
      needs,
      notChecked,
      old: hadObjects ? before : undefined,
      current: after,
      isRemoved: !hasObjects,
    });
  }
  return groupOwners(owners, listLinks(change, divisions, changed)).map(describeGroup);
}

/** Returns the unit itself if its objects have no owners, and otherwise one unit for each group of applications. */
export function divideIntoApplications(
  unit: RenderedUnit,
  options: Pick<PathCheckOptions, "as" | "against" | "release">,
): RenderedUnit[] {
  if (!unit.current || unit.reason) return [unit];
  const application = options.as && ((unit.current.chart ?? unit.old?.chart)?.release ?? options.release ?? "app");
  try {
    const old = unit.old && withoutSkippedUpdates(asDeployed(unit.old, String(options.against), application));
    const current = withoutSkippedUpdates(asDeployed(unit.current, "the new revision", application), old);
    // The objects of a document that cannot be read only seem to be removed.
    if (!old || unit.findings.length > 0) return [{ ...unit, old, current }];
    return divideChange(unit, { old, current }, unit.type === "chart" || options.as !== undefined);
  } catch (error) {
    if (!(error instanceof NoVerdictError)) throw error;
    return [{ ...unit, reason: error.message }];
  }
}
