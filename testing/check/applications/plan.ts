/** Plans what the tool that deploys manifests does with each object of the old revision, besides applying the new one. Pure. */
import { isDeepStrictEqual } from "node:util";
import { isNamespaceOrCrd } from "../../../cluster/manifests/dependencies.js";
import { isCrd } from "../../../cluster/manifests/order.js";
import { helmHooksOf } from "../../../diagnosis/objects/workloads.js";
import { indexOf } from "../needs.js";
import { fieldOf } from "../references.js";
import type { DefinedObject, RenderedRevision } from "../types.js";
import { findApplication, ownerKeyOf, ownerOf } from "./owners.js";
import { hasFluxOption, hookTimeOf, listSyncOptions } from "./protection.js";
import { decidePruning, type RevisionChange, syncOptionOf } from "./pruning.js";
import { findReleaseChange } from "./reinstall.js";

export interface PlannedObject {
  /** Its old version. */
  readonly item: DefinedObject;
  /**
   * - `keep`: it stays, although the new revision lacks it.
   * - `prune`: it is deleted after the new revision is applied.
   * - `recreate`: it is deleted before that.
   * - `force`: it is recreated if the API server refuses its update.
   */
  readonly action: "keep" | "prune" | "recreate" | "force";
  /** Set if it is deleted only once a person asks for that. */
  readonly isManual?: boolean;
  /** Set if it has a new owner, which races with the old one's deletion. */
  readonly isRace?: boolean;
}

const REPLACE_ANNOTATION = "mockube.dev/replace";

const runsOnce = ({ object }: DefinedObject): boolean => object.kind === "Job" || object.kind === "Pod";

/** Whether the user deletes the old object first, or whether it is gone by then. */
function isReplacedAnyway(item: DefinedObject, successor: DefinedObject): boolean {
  const [before, after] = [item, successor].map(({ object }) => object.metadata.annotations?.[REPLACE_ANNOTATION]);
  if (after !== undefined && after !== before) return true;
  return runsOnce(successor) && fieldOf(successor.object.spec, "ttlSecondsAfterFinished") !== undefined;
}

function isRecreatedHook(successor: DefinedObject): boolean {
  const time = hookTimeOf(successor.object);
  if (!time || runsOnce(successor)) return time !== undefined;
  // Without an owner, it may be kubectl that applies the object.
  return time === "upgrade" && ownerOf(successor.object) !== undefined && !isCrd(successor.object);
}

/** The marks of the object in the cluster count too. */
function decideForce(item: DefinedObject, successor: DefinedObject, current: RenderedRevision) {
  const kind = ownerOf(successor.object)?.kind;
  const definition = findApplication(current, ownerKeyOf(successor))?.definition?.object;
  const objects = [item.object, successor.object];
  if (kind === "HelmRelease") return undefined;
  if (kind === "Kustomization" && fieldOf(definition?.spec, "force") === true) return "force";
  if (kind !== "Application" && objects.some((object) => hasFluxOption(object, "force", "enabled"))) return "force";
  if (kind === "Kustomization" || !objects.flatMap(listSyncOptions).includes("Force=true")) return undefined;

  // With both options, Argo CD recreates even an unchanged object at each sync.
  const replaces = objects.some((object) => syncOptionOf("Replace", object, definition) === "true");
  const isSkipped =
    syncOptionOf("ApplyOutOfSyncOnly", item.object, definition) === "true" &&
    isDeepStrictEqual(item.object, successor.object);
  return replaces && !isSkipped && !isNamespaceOrCrd(item.object) ? "recreate" : "force";
}

/** Lists the keys of the HelmReleases that Flux uninstalls, and installs again. */
function listReinstalled({ old, current }: RevisionChange): Set<string> {
  const keys = [...new Set(old.objects.map(ownerKeyOf))];
  const isReinstalled = (key: string): boolean => {
    const [before, after] = [old, current].map((revision) => findApplication(revision, key));
    return Boolean(before && after && findReleaseChange(before, after));
  };
  return new Set(keys.filter(isReinstalled));
}

/** Has only the objects that are not simply updated, by their keys. Helm itself does most of this for a chart. */
export function planUpgrade(change: RevisionChange): Map<string, PlannedObject> {
  const { old, current } = change;
  const reinstalled = listReinstalled(change);

  function planRemoval(item: DefinedObject): PlannedObject | undefined {
    if (old.chart) return undefined;
    const pruning = decidePruning(change, item);
    return { item, action: pruning === "keep" ? "keep" : "prune", isManual: pruning === "manual" };
  }

  function planUpdate(item: DefinedObject, successor: DefinedObject): PlannedObject | undefined {
    if (current.chart && helmHooksOf(successor.object).length > 0) return undefined;
    if (isReplacedAnyway(item, successor) || isRecreatedHook(successor)) return { item, action: "recreate" };

    const owner = ownerKeyOf(item);
    const isRace = owner !== "" && owner !== ownerKeyOf(successor);
    // A recorded object has the marks of its real owner, which the files lack.
    const isTakenAway = !current.chart && !old.recording && (isRace || reinstalled.has(owner));
    const pruning = isTakenAway ? decidePruning(change, item, successor) : "keep";
    if (pruning !== "keep") return { item, action: "recreate", isRace, isManual: pruning === "manual" };

    const force = decideForce(item, successor, current);
    if (!current.chart) return force && { item, action: force };
    // A chart's Job with such a mark is deployed by that tool.
    return force && runsOnce(item) ? { item, action: "recreate" } : undefined;
  }

  const successors = indexOf(current);
  const plan = new Map<string, PlannedObject>();
  for (const [key, item] of indexOf(old)) {
    const successor = successors.get(key);
    const planned = successor ? planUpdate(item, successor) : planRemoval(item);
    if (planned) plan.set(key, planned);
  }
  return plan;
}
