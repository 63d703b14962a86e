/** Reduces rendered manifests to what Flux or Argo CD would apply. Pure. */
import { isDeepStrictEqual } from "node:util";
import { formatTarget, keyOfObject } from "../../../diagnosis/findings/finding.js";
import { indexOf, nameOf, typeOf } from "../needs.js";
import { type DefinedObject, NoVerdictError, type RenderedRevision } from "../types.js";
import { listApplications, ownerOf, trackWithArgoCd, withOwnersNamespaces, withoutOwnerMarks } from "./owners.js";
import { hasFluxOption, hookTimeOf } from "./protection.js";
import { ARGO_FINALIZER } from "./pruning.js";

const mayBeOfKustomization = ({ object }: DefinedObject): boolean =>
  (ownerOf(object)?.kind ?? "Kustomization") === "Kustomization";

const isIgnored = (item: DefinedObject): boolean =>
  mayBeOfKustomization(item) &&
  (hasFluxOption(item.object, "ssa", "ignore") || hasFluxOption(item.object, "reconcile", "disabled"));

const isOnlyCreated = (item: DefinedObject): boolean =>
  mayBeOfKustomization(item) && hasFluxOption(item.object, "ssa", "ifnotpresent");

export const isSkippedHook = ({ object }: DefinedObject): boolean => hookTimeOf(object) === "never";

/** mockube takes the place of the controller that would remove this finalizer. */
function withoutArgoFinalizer(item: DefinedObject): DefinedObject {
  const { written = item.object } = item;
  const { finalizers } = written.metadata;
  if (written.kind !== "Application" || !Array.isArray(finalizers)) return item;
  const others = finalizers.filter((name) => !String(name).startsWith(ARGO_FINALIZER));
  return { ...item, written: { ...written, metadata: { ...written.metadata, finalizers: others } } };
}

/** A renderer may have written the namespace in only one of them. */
function isSameObject(a: DefinedObject, b: DefinedObject): boolean {
  const [first, second] = [a, b]
    .map(withoutOwnerMarks)
    .map((object) => ({ ...object, metadata: { ...object.metadata, namespace: "" } }));
  return isDeepStrictEqual(first, second);
}

/** Several owners can have the same object, such as a Namespace. It counts for the first. */
function withoutDuplicates(revision: RenderedRevision, name: string): DefinedObject[] {
  const firsts = new Map<unknown, DefinedObject>();
  for (const item of revision.objects) {
    const object = nameOf(item, revision);
    const identity = item.object.metadata.name ? `${typeOf(item)} ${keyOfObject(object)}` : item;
    const first = firsts.getOrInsert(identity, item);
    if (first === item || isSameObject(first, item)) continue;
    throw new NoVerdictError(
      `${name} has two different versions of ${formatTarget(object)}\nRender one cluster at a time`,
    );
  }
  return [...firsts.values()];
}

/** `application` names the Application of `--as argocd`. `name` describes the revision in an error. */
export function asDeployed(revision: RenderedRevision, name: string, application?: string): RenderedRevision {
  if (revision.chart && !application) return { ...revision, applications: listApplications(revision.objects) };
  const { namespace } = revision;
  function select(all: readonly DefinedObject[]): DefinedObject[] {
    const marked = application ? all.map((item) => trackWithArgoCd(item, application, namespace)) : all;
    const applied = marked.filter((item) => !isSkippedHook(item)).map(withoutArgoFinalizer);
    return withoutDuplicates({ namespace, objects: withOwnersNamespaces(applied) }, name);
  }
  const objects = select(revision.objects);
  const repeated = revision.repeated && select(revision.repeated);
  return { namespace, objects, repeated, applications: listApplications(objects) };
}

/** An object that Flux does not update keeps its old version, or is absent. */
export function withoutSkippedUpdates(revision: RenderedRevision, old?: RenderedRevision): RenderedRevision {
  if (revision.chart) return revision;
  const former = old && indexOf(old);
  const objects = revision.objects.flatMap((item) => {
    if (!isIgnored(item) && !isOnlyCreated(item)) return item;
    const existing = former?.get(keyOfObject(nameOf(item, revision)));
    return existing ?? (isIgnored(item) ? [] : item);
  });
  return { ...revision, objects };
}
