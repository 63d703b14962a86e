/** Finds the HelmReleases, Kustomizations and Applications whose change cannot be rehearsed from the input. Pure. */
import { isDeepStrictEqual } from "node:util";
import { keyOfObject } from "../../../diagnosis/findings/finding.js";
import { indexOf, nameOf } from "../needs.js";
import { fieldOf } from "../references.js";
import type { Application, DefinedObject, Owner } from "../types.js";
import { findApplication, formatOwner, ownerKeyOf, textOf } from "./owners.js";
import { decidePruning, type RevisionChange } from "./pruning.js";

/** Why an application gets no verdict. */
export interface VerdictGap {
  /** That of its owner. */
  readonly key: string;
  readonly cause: string;
  readonly remedy: string;
  /** Set if a rehearsal would mislead. Otherwise it can still find an error. */
  readonly preventsRehearsal?: boolean;
}

const RENDER_IT = "Pass --render with a command that prints its objects with their owner's labels or tracking-id";

/** Source: the fields `kubeConfig` of Flux and `destination` of Argo CD. */
function clusterOf({ object: { spec } }: DefinedObject): unknown[] {
  const destination = textOf(spec, "destination", "server") ?? textOf(spec, "destination", "name");
  return [fieldOf(spec, "kubeConfig"), destination === "https://kubernetes.default.svc" ? "in-cluster" : destination];
}

/** A HelmRelease can have its chart's version and its values in other objects. */
function listParts({ owner, definition }: Application): string[] {
  const { spec } = definition?.object ?? {};
  return [fieldOf(spec, "chartRef"), fieldOf(spec, "valuesFrom")].flat().flatMap((reference) => {
    const [kind, name] = [textOf(reference, "kind"), textOf(reference, "name")];
    return kind && name
      ? keyOfObject({ kind, namespace: textOf(reference, "namespace") ?? owner.namespace, name })
      : [];
  });
}

/** `changed` has the keys of the objects that differ between the revisions. */
export function hasDefinitionChanged(
  before: Application | undefined,
  after: Application | undefined,
  changed: ReadonlySet<string>,
): boolean {
  if (!isDeepStrictEqual(before?.definition?.object.spec, after?.definition?.object.spec)) return true;
  return after !== undefined && listParts(after).some((key) => changed.has(key));
}

/** A definition without objects is a gap of the application that applies it. */
function describeInvisibleChange(
  owner: Owner,
  definition: DefinedObject,
  change: "has changed" | "is removed",
): VerdictGap {
  const cause = `${formatOwner(owner)} ${change}, but the input lacks its objects`;
  return { key: ownerKeyOf(definition), cause, remedy: RENDER_IT };
}

function findInvisibleChange(
  change: RevisionChange,
  before: Application,
  after: Application | undefined,
  changed: ReadonlySet<string>,
): VerdictGap | undefined {
  const { owner, definition } = before;
  if (!definition) return undefined;
  if (after?.definition)
    return hasDefinitionChanged(before, after, changed)
      ? describeInvisibleChange(owner, definition, "has changed")
      : undefined;
  const isKept = decidePruning(change, definition) === "keep";
  return isKept ? undefined : describeInvisibleChange(owner, definition, "is removed");
}

function findGap(
  change: RevisionChange,
  key: string,
  before: Application,
  changed: ReadonlySet<string>,
): VerdictGap | undefined {
  const after = findApplication(change.current, key);
  const [hadObjects, hasObjects] = [before, after].map((each) => Boolean(each?.objects.length));
  if (!hadObjects && !hasObjects) return findInvisibleChange(change, before, after, changed);
  if (!before.definition || !after?.definition) return undefined;

  const name = formatOwner(before.owner);
  if (!isDeepStrictEqual(clusterOf(before.definition), clusterOf(after.definition))) {
    const remedy = "Move the data yourself, and check the new revision without --against";
    return { key, cause: `${name} now targets another cluster`, remedy, preventsRehearsal: true };
  }
  if (hadObjects === hasObjects) return undefined;
  const cause = `${name} is in both revisions, but only the ${hadObjects ? "old" : "new"} one has its objects`;
  const remedy = "Make sure that the renderer does not skip it. If it is meant to be empty, remove its definition too";
  return { key, cause, remedy, preventsRehearsal: true };
}

export function findGaps(change: RevisionChange, changed: ReadonlySet<string>): VerdictGap[] {
  const applications = [...(change.old.applications ?? [])];
  return applications.flatMap(([key, before]) => findGap(change, key, before, changed) ?? []);
}

/** The API server adds defaults to what was written. */
function isContained(written: unknown, recorded: unknown): boolean {
  if (typeof written !== "object" || written === null) return written === recorded;
  if (typeof recorded !== "object" || recorded === null) return false;
  if (Array.isArray(written) && written.length !== Reflect.get(recorded, "length")) return false;
  return Object.entries(written).every(([key, value]) => isContained(value, Reflect.get(recorded, key)));
}

/** A recording has only the objects that the path defines, so only a changed definition can be seen. */
export function findRecordedGaps({ old, current }: RevisionChange): VerdictGap[] {
  const recorded = indexOf(old);
  return [...(current.applications?.values() ?? [])].flatMap(({ owner, definition, objects }) => {
    const former = definition && recorded.get(keyOfObject(nameOf(definition, current)));
    if (!former || objects.length > 0 || isContained(definition.object.spec, former.object.spec)) return [];
    return describeInvisibleChange(owner, definition, "has changed");
  });
}
