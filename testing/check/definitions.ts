/** Finds the HelmReleases, Kustomizations and Applications whose change cannot be rehearsed from the input. Pure. */
import { isDeepStrictEqual } from "node:util";
import { keyOfObject } from "../../diagnosis/findings/finding.js";
import { findApplication, formatOwner, textOf } from "./owners.js";
import { decidePruning, type RevisionChange } from "./pruning.js";
import { fieldOf } from "./references.js";
import type { Application, DefinedObject } from "./types.js";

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

/** Says why the change of an application gets no verdict, if that is so. */
export function findGap(change: RevisionChange, key: string, changed: ReadonlySet<string>): string | undefined {
  const before = findApplication(change.old, key);
  const after = findApplication(change.current, key);
  if (!before?.definition) return undefined;
  const name = formatOwner(before.owner);
  const [hadObjects, hasObjects] = [before, after].map((each) => Boolean(each?.objects.length));
  if (!after?.definition) {
    const isUnknown = !hadObjects && !hasObjects && decidePruning(change, before.definition) !== "keep";
    return isUnknown
      ? `${name} is removed, but the input lacks the objects that this deletes\n${RENDER_IT}`
      : undefined;
  }
  if (!isDeepStrictEqual(clusterOf(before.definition), clusterOf(after.definition)))
    return `${name} now targets another cluster, which does not have its data\nMove the data yourself, and check the new revision without --against`;
  if (hadObjects !== hasObjects)
    return `${name} is in both revisions, but only the ${hadObjects ? "old" : "new"} one has its objects\nMake sure that the renderer has not skipped it`;
  if (hadObjects || !hasDefinitionChanged(before, after, changed)) return undefined;
  return `${name} has changed, but the input lacks its objects\n${RENDER_IT}`;
}
