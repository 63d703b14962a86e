/**
 * Decides whether the owner of an object deletes it, once a revision takes the object away from that owner. Pure.
 * Source: kustomize-controller, helm-controller and Argo CD's application controller.
 */
import { isCrd } from "../../../cluster/manifests/order.js";
import { fieldOf } from "../references.js";
import type { Application, DefinedObject, Owner, RenderedRevision } from "../types.js";
import { findApplication, ownerKeyOf, textOf } from "./owners.js";
import { hasFluxOption, hookTimeOf, isKeptByHelm, listSyncOptions, refusesPruning } from "./protection.js";

/** `manual` means that Argo CD deletes it once a person asks for that. */
export type Pruning = "keep" | "manual" | "delete";

type RenderedObject = DefinedObject["object"];

export interface RevisionChange {
  readonly old: RenderedRevision;
  readonly current: RenderedRevision;
}

export const ARGO_FINALIZER = "resources-finalizer.argocd.argoproj.io";
const SEVERITY: readonly Pruning[] = ["keep", "manual", "delete"];

const worstOf = (all: readonly Pruning[]): Pruning => SEVERITY.findLast((each) => all.includes(each)) ?? "delete";
const mildestOf = (all: readonly Pruning[]): Pruning => SEVERITY.find((each) => all.includes(each)) ?? "delete";

const listOf = (value: unknown): string[] => (Array.isArray(value) ? value.map(String) : []);

/** The option of the object overrides that of its Application. */
export function syncOptionOf(
  name: string,
  object: RenderedObject,
  definition: RenderedObject | undefined,
): string | undefined {
  const options = [...listSyncOptions(object), ...listOf(fieldOf(definition?.spec, "syncPolicy", "syncOptions"))];
  return options.find((option) => option.startsWith(`${name}=`))?.slice(name.length + 1);
}

function pruneWithArgoCd(object: RenderedObject, definition: RenderedObject | undefined): Pruning {
  const option = syncOptionOf("Prune", object, definition);
  if (option === "false") return "keep";
  const automated = fieldOf(definition?.spec, "syncPolicy", "automated");
  const isAutomatic = fieldOf(automated, "prune") === true && fieldOf(automated, "enabled") !== false;
  return option === "confirm" || (definition && !isAutomatic) ? "manual" : "delete";
}

/** While the owner stays. */
function prune(kind: Owner["kind"], object: RenderedObject, definition: RenderedObject | undefined): Pruning {
  if (kind === "Application") return pruneWithArgoCd(object, definition);
  if (kind === "HelmRelease") return isKeptByHelm(object) ? "keep" : "delete";
  return hasFluxOption(object, "prune", "disabled") || fieldOf(definition?.spec, "prune") === false ? "keep" : "delete";
}

function finalizeWithArgoCd(object: RenderedObject, definition: RenderedObject | undefined): Pruning {
  const cascades =
    !definition || listOf(definition.metadata.finalizers).some((name) => name.startsWith(ARGO_FINALIZER));
  const option = syncOptionOf("Delete", object, definition);
  if (!cascades || option === "false" || isCrd(object) || isKeptByHelm(object)) return "keep";
  return option === "confirm" ? "manual" : "delete";
}

/** When the owner is deleted. */
function finalize(kind: Owner["kind"], object: RenderedObject, definition: RenderedObject | undefined): Pruning {
  if (kind === "Application") return finalizeWithArgoCd(object, definition);
  if (fieldOf(definition?.spec, "suspend") === true) return "keep";
  const policy = textOf(definition?.spec, "deletionPolicy") ?? "MirrorPrune";
  if (kind === "HelmRelease" || policy === "MirrorPrune") return prune(kind, object, definition);
  return policy === "Orphan" ? "keep" : prune(kind, object, undefined);
}

/** Argo CD does not track CRDs, so they have no owner in its output. */
const isOfArgoCd = ({ applications }: RenderedRevision): boolean =>
  applications?.values().some(({ owner, objects }) => owner.kind === "Application" && objects.length > 0) ?? false;

/** Removal cascades: a definition that its own owner keeps goes on as it was. */
function pruneDefinition(change: RevisionChange, { definition }: Application, ancestors: readonly DefinedObject[]) {
  if (!definition || ancestors.includes(definition)) return "delete";
  return decidePruning(change, definition, undefined, ancestors);
}

/**
 * `successor` is the new version of an object that moves or is reinstalled. A protection must be in the old revision,
 * because nothing orders its arrival before the deletion. The new revision can withdraw it for the same reason.
 */
export function decidePruning(
  change: RevisionChange,
  item: DefinedObject,
  successor?: DefinedObject,
  ancestors: readonly DefinedObject[] = [],
): Pruning {
  const { object } = item;
  if (hookTimeOf(object)) return "keep";
  const before = findApplication(change.old, ownerKeyOf(item));
  if (!before) return refusesPruning(object) || (isCrd(object) && isOfArgoCd(change.old)) ? "keep" : "delete";

  const { kind } = before.owner;
  const objects = successor ? [object, successor.object] : [object];
  const after = findApplication(change.current, ownerKeyOf(item));
  if (after) {
    const definitions = [before, after].map(({ definition }) => definition?.object);
    return worstOf(definitions.flatMap((definition) => objects.map((each) => prune(kind, each, definition))));
  }
  const own = worstOf(objects.map((each) => finalize(kind, each, before.definition?.object)));
  return mildestOf([own, pruneDefinition(change, before, [...ancestors, item])]);
}
