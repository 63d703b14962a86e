/** Divides rendered manifests into the applications of Flux and Argo CD, and decides which of them get a cluster. Pure. */
import { isDeepStrictEqual } from "node:util";
import { formatList, formatTarget, keyOfObject } from "../../../diagnosis/findings/finding.js";
import { nameOf } from "../needs.js";
import { type DefinedObject, NoVerdictError, type PathCheckOptions, type RenderedUnit } from "../types.js";
import { findGaps, findRecordedGaps, hasDefinitionChanged, type VerdictGap } from "./definitions.js";
import { asDeployed, isSkippedHook, withoutSkippedUpdates } from "./deployed.js";
import { type ApplicationGroup, groupApplications } from "./groups.js";
import { findApplication, formatOwner, ownerKeyOf } from "./owners.js";
import { planUpgrade } from "./plan.js";
import type { RevisionChange } from "./pruning.js";
import { findReleaseChange } from "./reinstall.js";

type DivisionOptions = Pick<PathCheckOptions, "as" | "against" | "release" | "render">;

interface RevisionComparison extends RevisionChange {
  /** The keys of the objects that differ, or that only one revision has. */
  readonly changed: ReadonlySet<string>;
  readonly gaps: readonly VerdictGap[];
}

function compare(change: RevisionChange): RevisionComparison {
  // Several objects can have the same generated name.
  const [before, after] = [change.old, change.current].map((revision) =>
    Map.groupBy(revision.objects, (item) => keyOfObject(nameOf(item, revision))),
  );
  const contentOf = (items: readonly DefinedObject[] = []) =>
    items.map(({ object, written, original }) => [object, written, original]);
  const keys = [...before.keys(), ...after.keys()];
  const changed = new Set(
    keys.filter((key) => !isDeepStrictEqual(contentOf(before.get(key)), contentOf(after.get(key)))),
  );
  return { ...change, changed, gaps: findGaps(change, changed) };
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
    if (deletes && !before.definition) remarks.push(`the input lacks ${name}, so mockube assumes that it prunes`);
    const kept = own
      .filter(({ action }) => action === "keep")
      .map(({ item }) => formatTarget(nameOf(item, change.old)));
    if (kept.length > 0) remarks.push(`${name} leaves ${formatList(kept)} in the cluster`);
  }
  return remarks;
}

function withChange(unit: RenderedUnit, change: RevisionChange, gaps: readonly VerdictGap[]): RenderedUnit {
  const remark = [unit.remark, ...listRemarks(change)].filter(Boolean).join(". ") || undefined;
  const lines = [...gaps.map(({ cause }) => cause), ...new Set(gaps.map(({ remedy }) => remedy))];
  const text = lines.join("\n") || undefined;
  const obstacle = gaps.some(({ preventsRehearsal }) => preventsRehearsal) ? { reason: text } : { reservation: text };
  return { ...unit, ...obstacle, old: change.old, current: change.current, remark };
}

function describeGroup(unit: RenderedUnit, comparison: RevisionComparison, group: ApplicationGroup): RenderedUnit {
  const { old, current, changed } = comparison;
  const pairs = group.keys.map((key) => [findApplication(old, key), findApplication(current, key)]);
  const owners = pairs.flatMap(([before, after]) => (after ?? before)?.owner ?? []);
  const gaps = comparison.gaps.filter(({ key }) => group.keys.includes(key));
  const hasNewDefinition = pairs.some(([before, after]) => hasDefinitionChanged(before, after, changed));
  if (!unit.isRequired && !group.hasChangedObjects && !hasNewDefinition && gaps.length === 0)
    return { ...unit, owners, old: undefined, current: undefined, isUnchanged: true };

  const change = group.selectRevisions();
  const files = new Set(change.current.objects.map(({ file }) => file));
  const needs = unit.needs.filter(({ file }) => files.has(file));
  const isRemoved = !group.hasObjects && !gaps.some(({ preventsRehearsal }) => preventsRehearsal);
  const part = withChange({ ...unit, owners, needs, isRemoved }, change, gaps);
  return group.hadObjects ? part : { ...part, old: undefined };
}

function divideChange(unit: RenderedUnit, change: RevisionChange, options: DivisionOptions): RenderedUnit[] {
  const comparison = compare(change);
  const hasOwners = [...change.old.objects, ...change.current.objects].some((item) => ownerKeyOf(item) !== "");
  if (hasOwners && unit.type !== "chart" && !options.as)
    return groupApplications(change, comparison.changed).map((group) => describeGroup(unit, comparison, group));

  // The change can be in a file that was left out, such as a template.
  const isComplete = options.render !== undefined || (unit.type === "manifests" && unit.notChecked.length === 0);
  const isUnchanged = isComplete && !unit.isRequired && comparison.changed.size === 0;
  return [withChange({ ...unit, isUnchanged }, change, comparison.gaps)];
}

export function withRecordedGaps(unit: RenderedUnit): RenderedUnit {
  const { old, current } = unit;
  return old && current ? withChange(unit, { old, current }, findRecordedGaps({ old, current })) : unit;
}

function withSkippedHooks(unit: RenderedUnit, objects: readonly DefinedObject[]): RenderedUnit {
  const what = "hooks for tests, rollbacks, failures and deletions";
  const hooks = objects.filter(isSkippedHook).map(({ file }) => ({ what, file }));
  return { ...unit, notChecked: [...unit.notChecked, ...hooks] };
}

/** Returns the unit itself if its objects have no owners, and otherwise one unit for each group of applications. */
export function divideIntoApplications(given: RenderedUnit, options: DivisionOptions): RenderedUnit[] {
  if (!given.current || given.reason) return [given];
  const application = options.as && ((given.current.chart ?? given.old?.chart)?.release ?? options.release ?? "app");
  const unit = given.current.chart && !application ? given : withSkippedHooks(given, given.current.objects);
  try {
    const old = unit.old && withoutSkippedUpdates(asDeployed(unit.old, String(options.against), application));
    const current = withoutSkippedUpdates(asDeployed(given.current, "the new revision", application), old);
    // The objects of a document that cannot be read only seem to be removed.
    if (!old || unit.findings.length > 0) return [{ ...unit, old, current }];
    return divideChange(unit, { old, current }, options);
  } catch (error) {
    if (!(error instanceof NoVerdictError)) throw error;
    return [{ ...unit, reason: error.message }];
  }
}
