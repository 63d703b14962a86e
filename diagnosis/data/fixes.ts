/** Says what to do about data that a workload no longer finds, and about changed passwords. */
import { groupBy } from "../../api/machinery/lists.js";
import type { NamedObject } from "../../client/component/journal.js";
import { advise, type Fix, repeatingUpdate, replacingPods } from "../../client/component/phrase.js";
import { objectRef } from "../causes/advice.js";
import { formatObject, inSteps } from "../finding.js";
import { IGNORE_WARNINGS } from "../ignored.js";
import { adviseRebinding } from "../storage/rebinding.js";
import { templateOf } from "../workloads.js";
import { isOnOtherNode, type LeftData } from "./left-behind.js";
import { describeMount, showsSameFiles } from "./mounts.js";
import type { DataScope } from "./scope.js";

/** The next check has the steps for further replicas. */
const MAX_REBINDINGS = 5;

interface ReportedAs {
  readonly object: NamedObject;
  readonly code: string;
}

/** The history never forgets a loss, so the user has to acknowledge it. */
const thenSilence = (step: Fix, { object, code }: ReportedAs): Fix =>
  advise`${step}; then silence this finding with the annotation ${`${IGNORE_WARNINGS}=${code}`} on ${formatObject(object)}`;

function restoreMount({ old, workload, storage }: LeftData): Fix {
  const mount = describeMount({ ...old, claim: storage.claim ?? old.claim });
  if (!workload) return advise`add ${formatObject(old.user.ref)} to the chart again, with ${mount}`;
  const step = advise`give container ${old.container} of ${formatObject(workload.ref)} its former mount again: ${mount}`;
  return replacingPods(workload.ref, step);
}

/** Binds each volume to the name of its deleted claim. If a name has had several volumes, the latest gets it. */
function rebindVolumes({ context, namespace }: DataScope, group: readonly LeftData[]): Fix[] {
  const formerVolumes = context.dataHistory.forNamespace(namespace)?.formerVolumes.entries;
  const unclaimed = group.filter(({ fate, storage }) => fate === "doomed" || !storage.claim);
  return [...groupBy(unclaimed, ({ old }) => old.claim)].slice(0, MAX_REBINDINGS).flatMap(([claim, views]) => {
    const [{ storage, volume: record }] = views.toSorted((a, b) => b.old.since - a.old.since);
    const volume = storage.object ?? formerVolumes?.get(record.name)?.volume;
    const ref = objectRef("PersistentVolumeClaim", claim, namespace);
    return (volume && adviseRebinding(context, volume, ref)) ?? [];
  });
}

/** Whether the workload would have its former view if its claim had the former volume. */
function stillNamesClaim({ old, workload, replacement }: LeftData): boolean {
  if (replacement) return replacement.claim === old.claim && showsSameFiles(old, replacement);
  const volumes = (workload && templateOf(workload)?.spec?.volumes) ?? [];
  return volumes.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === old.claim);
}

/** `group` has one member for each replica. */
export function adviseOnLeftData(scope: DataScope, group: readonly LeftData[], finding: ReportedAs): Fix {
  const [first] = group;
  const { fate, old, replacement, isReturn, volume } = first;
  if (fate === "erased") return thenSilence(advise`restore the files from a backup, if you have any`, finding);
  if (fate !== "doomed" && (isReturn || isOnOtherNode(first)))
    return thenSilence(advise`copy over the files that the pod still needs`, finding);

  // The manifests that have the former mount or claim may lack any present claim.
  const reapplying = (fix: Fix): Fix => repeatingUpdate(scope.namespace, fix);
  if (fate === "moved")
    return advise`make sure that the program uses ${replacement?.path} instead of ${old.path}; or ${reapplying(restoreMount(first))}`;
  const rebindings = rebindVolumes(scope, group);
  if (rebindings.length === 0 || !stillNamesClaim(first))
    return reapplying(inSteps([...rebindings, restoreMount(first)]));
  return volume.deletion?.by === "helm" ? reapplying(inSteps(rebindings)) : inSteps(rebindings);
}

export const adviseOnChangedPassword = (secret: string): Fix =>
  advise`put the old value back into Secret ${secret}, and keep upgrades from generating it again; or, if the change is meant, change the value in the stored data too; either way, new pods must read the Secret`;
