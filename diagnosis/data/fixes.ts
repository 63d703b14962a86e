/** Says what to do about data that a workload no longer finds. */
import {
  advise,
  editingManifests,
  type Fix,
  joinPhrases,
  type NamedObject,
  rollingOut,
  say,
} from "../../client/explanations/phrase.js";
import { describeMount, showsSameFiles } from "../containers/claim-mounts.js";
import type { Advice } from "../findings/advice.js";
import { formatList, formatObject } from "../findings/finding.js";
import { either, inSteps } from "../findings/fix-steps.js";
import { IGNORE_WARNINGS } from "../findings/ignored.js";
import { withRollback } from "../fixes/spec-change.js";
import { claimRefOf, findClaim } from "../objects/volumes.js";
import { subjectOf, templateOf } from "../objects/workloads.js";
import { findSnapshotOf } from "../storage/data-sources.js";
import { followRecipe, rebindVolume } from "../storage/recipes.js";
import { isOnOtherNode, isRenamed, type LeftData } from "./left-behind.js";
import type { DataScope } from "./scope.js";

interface ReportedAs {
  readonly object: NamedObject;
  readonly code: string;
}

/** The history never forgets a loss, so the user has to acknowledge it. */
const thenSilence = (step: Fix, { object, code }: ReportedAs): Fix =>
  inSteps([
    step,
    advise`silence this finding with the annotation ${`${IGNORE_WARNINGS}=${code}`} on ${formatObject(object)}`,
  ]);

/** The manifests that have the former mounts may lack any present claim. */
function restoreMount(group: readonly LeftData[]): Fix {
  const [{ old, workload, storage }] = group;
  const views = group.map((left) => left.old).filter(({ claim }) => claim === old.claim);
  const mounts = joinPhrases(views.map((view) => describeMount({ ...view, claim: storage.claim ?? view.claim })));
  if (!workload) return editingManifests(advise`add ${formatObject(old.user.ref)} to the chart again, with ${mounts}`);
  const containers = formatList(views.map(({ container }) => container));
  const step = advise`give container ${containers} of ${formatObject(workload.ref)} its former mount again: ${mounts}`;
  return editingManifests(rollingOut(workload.ref, step));
}

/** Whether the workload would have its former view if its claim had the former volume. */
function stillNamesClaim({ old, workload, replacement }: LeftData): boolean {
  if (replacement) return replacement.claim === old.claim && showsSameFiles(old, replacement);
  const volumes = (workload && templateOf(workload)?.spec?.volumes) ?? [];
  return volumes.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === old.claim);
}

function restoreFiles({ context, informers, namespace }: DataScope, group: readonly LeftData[]): Fix {
  const snapshots = group.flatMap(
    ({ old: { claim } }) =>
      findSnapshotOf(context, claimRefOf(namespace, claim), findClaim(informers, namespace, claim)) ?? [],
  );
  return snapshots.length > 0
    ? advise`restore the files from VolumeSnapshot ${formatList(snapshots)}, as the dataSource of a new claim`
    : advise`restore the files from a backup, if you have any`;
}

/** `group` has one member for each replica or folder. */
export function adviseOnLeftData(scope: DataScope, group: readonly LeftData[], finding: ReportedAs): Fix | undefined {
  const [first] = group;
  const { fate, old, pod, replacement, isReturn, volume, storage } = first;
  const needsCopying = fate === "erased" || isReturn || isOnOtherNode(first);
  // After a rehearsal, there is nothing to restore or to copy yet.
  if (needsCopying && scope.context.rehearsal) return undefined;
  if (fate === "erased") return thenSilence(restoreFiles(scope, group), finding);
  if (isRenamed(first, scope))
    return followRecipe(say`to give the workload that volume instead of its new one`, "move-volume", []);
  if (isReturn || isOnOtherNode(first))
    return thenSilence(advise`copy over the files that the pod still needs`, finding);
  // A workload that may be another app has no former mount.
  if (first.isUncertain) return storage.claim ? undefined : rebindVolume([], false);
  if (fate === "moved")
    return either(
      advise`make sure that the program uses ${replacement?.path} instead of ${old.path}`,
      restoreMount(group),
    );
  // If the mount is the same, the image or a setting has moved the data directory.
  const isSameMount = fate === "hidden" && replacement?.path === old.path && replacement.subPath === old.subPath;
  const rollback = isSameMount && pod && withRollback<Advice>(scope.context, subjectOf("Pod", pod), {}).fix;
  if (storage.claim) return rollback || restoreMount(group);
  const rebind = rebindVolume([], false);
  return volume.droppedBy || stillNamesClaim(first) ? rebind : inSteps([rebind, restoreMount(group)]);
}
