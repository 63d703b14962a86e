/** Says what to do about data that a workload no longer finds, and about changed passwords. */
import { command, formatPatch } from "../../client/component/commands.js";
import type { NamedObject } from "../../client/component/journal.js";
import { advise, deleting, type Fix } from "../../client/component/phrase.js";
import { formatObject } from "../finding.js";
import { IGNORE_WARNINGS } from "../ignored.js";
import { isOnOtherNode, type LeftData } from "./left-behind.js";
import { describeMount } from "./mounts.js";
import type { DataScope } from "./scope.js";

interface ReportedAs {
  readonly object: NamedObject;
  readonly code: string;
}

/** The history never forgets a loss, so the user has to acknowledge it. */
const thenSilence = (step: Fix, { object, code }: ReportedAs): Fix =>
  advise`${step}; then silence this finding with the annotation ${`${IGNORE_WARNINGS}=${code}`} on ${formatObject(object)}`;

function retainVolumes(group: readonly LeftData[]): Fix {
  const names = group.flatMap(({ storage }) => storage.object?.metadata.name ?? []);
  const patch = formatPatch({ spec: { persistentVolumeReclaimPolicy: "Retain" } });
  return advise`before that happens, set the reclaim policy to Retain: ${command("kubectl", "patch", "pv", ...names, "-p", patch)}`;
}

function restoreMount({ old, workload, storage }: LeftData): Fix {
  const mount = describeMount({ ...old, claim: storage.claim ?? old.claim });
  const step = advise`give container ${old.container} of ${formatObject(workload?.ref ?? old.user.ref)} its former mount again: ${mount}`;
  // The manifests that have the former mount may lack the present claim.
  return workload ? deleting([workload.ref], step) : step;
}

/** `group` has one member for each replica. */
export function adviseOnLeftData(_scope: DataScope, group: readonly LeftData[], finding: ReportedAs): Fix {
  const [first] = group;
  const { fate, old, replacement, isReturn } = first;
  if (fate === "doomed") return retainVolumes(group);
  if (fate === "erased") return thenSilence(advise`restore the files from a backup, if you have any`, finding);
  if (isReturn || isOnOtherNode(first))
    return thenSilence(advise`copy over the files that the pod still needs`, finding);
  if (fate === "moved")
    return advise`make sure that the program uses ${replacement?.path} instead of ${old.path}; or ${restoreMount(first)}`;
  return restoreMount(first);
}

export const adviseOnChangedPassword = (secret: string): Fix =>
  advise`put the old value back into Secret ${secret}, and keep upgrades from generating it again; or, if the change is meant, change the value in the stored data too; either way, new pods must read the Secret`;
