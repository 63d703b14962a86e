/** Finds the HelmReleases, Kustomizations and Applications whose change cannot be rehearsed from the input. Pure. */
import { isDeepStrictEqual } from "node:util";
import { keyOfObject } from "../../diagnosis/findings/finding.js";
import { findApplication, formatOwner, ownerKeyOf, textOf } from "./owners.js";
import { decidePruning, type RevisionChange } from "./pruning.js";
import { fieldOf } from "./references.js";
import type { Application, DefinedObject } from "./types.js";

/** Why an application gets no verdict. */
export interface Gap {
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

/** A definition whose objects neither revision has is a gap of the application that applies it. */
function findInvisibleChange(
  change: RevisionChange,
  before: Application,
  after: Application | undefined,
  changed: ReadonlySet<string>,
): Gap | undefined {
  const { owner, definition } = before;
  if (!definition) return undefined;
  const gap = { key: ownerKeyOf(definition), remedy: RENDER_IT };
  if (!after?.definition) {
    const isKept = decidePruning(change, definition) === "keep";
    return isKept ? undefined : { ...gap, cause: `${formatOwner(owner)} is removed, but the input lacks its objects` };
  }
  if (!hasDefinitionChanged(before, after, changed)) return undefined;
  return { ...gap, cause: `${formatOwner(owner)} has changed, but the input lacks its objects` };
}

function findGap(
  change: RevisionChange,
  key: string,
  before: Application,
  changed: ReadonlySet<string>,
): Gap | undefined {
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
  return { key, cause, remedy: "Make sure that the renderer does not skip it", preventsRehearsal: true };
}

export function findGaps(change: RevisionChange, changed: ReadonlySet<string>): Gap[] {
  const applications = [...(change.old.applications ?? [])];
  return applications.flatMap(([key, before]) => findGap(change, key, before, changed) ?? []);
}
