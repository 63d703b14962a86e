/** Words the findings about data that is no longer mounted. */
import { groupBy } from "../../api/machinery/lists.js";
import { isSameObject, type NamedObject } from "../../client/component/journal.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import { objectRef } from "../causes/advice.js";
import type { Classification } from "../codes.js";
import { formatList, formatObject, keyOfObject, type RawFinding } from "../finding.js";
import { listRevisions, releaseNameOf } from "../helm-records.js";
import { ignoredCodesOf } from "../ignored.js";
import { adviseOnLeftData } from "./fixes.js";
import { isOnOtherNode, type LeftData } from "./left-behind.js";
import { describeMount } from "./mounts.js";
import type { ClaimDeletion } from "./records.js";
import type { DataScope } from "./scope.js";

const CODES = {
  erased: "ErasedClaim",
  doomed: "ErasedClaim",
  stranded: "StrandedClaim",
  hidden: "HiddenData",
} as const;

function classify(left: LeftData): Classification {
  const { fate, isUncertain, isReturn, mayBeDeliberate, old } = left;
  if (fate === "moved") return { code: "MovedMount", severity: "note" };
  // A CronJob may use its claim only as scratch space, and a folder of each node may be meant as a cache.
  const mayNotNeedData = (old.user.ref.kind === "CronJob" && CODES[fate] !== "ErasedClaim") || isOnOtherNode(left);
  return {
    code: CODES[fate],
    severity: isUncertain || isReturn || mayBeDeliberate || mayNotNeedData ? "note" : "warning",
  };
}

function describeFate({ fate, old, pod, replacement, isReturn }: LeftData, claims: string): Phrase {
  if (isReturn && fate === "erased")
    return say`the pod has its earlier data again, and what it wrote to claim ${claims} in between was erased`;
  if (isReturn && fate !== "doomed")
    return say`the pod has its earlier data again, but no longer sees what it wrote to claim ${claims} in between`;
  if (fate === "erased") return say`the data on claim ${claims} was erased`;
  if (fate === "doomed")
    return pod
      ? say`the data on claim ${claims} will be erased when pod ${pod.metadata.name} ends`
      : say`the data on claim ${claims} will be erased when the deletion of the claim ends`;
  if (fate === "stranded") return say`the data on claim ${claims} is stranded: it is no longer mounted at ${old.path}`;
  if (fate === "moved")
    return say`the data on claim ${claims} has moved from ${old.path} to ${replacement?.path}, and mockube cannot know whether the program looks there`;
  if (!replacement) return say`the data on claim ${claims} is hidden: the pod mounts only other folders of the volume`;
  return replacement.subPath === old.subPath
    ? say`the data on claim ${claims} is hidden: it is no longer in the database's data directory`
    : say`the data on claim ${claims} is hidden by another subPath`;
}

function describeDeletion(deletion: ClaimDeletion): Phrase {
  if (deletion.by === "scale-down") return say`a scale-down deleted the claim (whenScaled: Delete)`;
  if (deletion.by === "hand") return say`a client deleted the claim, and mockube cannot know whether that was meant`;
  if (deletion.by === "helm" && deletion.isHook)
    return say`the claim is a hook, so Helm deleted it in order to create it again for revision ${deletion.revision} of release ${deletion.release}`;
  if (deletion.by === "helm")
    return say`revision ${deletion.revision} of Helm release ${deletion.release} does not contain the claim, so Helm deleted it`;
  if (deletion.by !== "owner") return say`a client deleted the claim when the workload no longer named it`;
  return deletion.kind === "Pod"
    ? say`the claim was deleted with pod ${deletion.name}, which was not among the replicas of its changed StatefulSet (whenScaled: Delete)`
    : say`the claim was deleted with its owner, ${formatObject(deletion)}`;
}

function describeChange({ informers }: DataScope, left: LeftData): Phrase[] {
  const {
    old: { user, node },
    workload,
    pod,
    removal,
    isUncertain,
    volume,
    storage,
  } = left;
  const { ref, installation } = user;
  if (removal)
    return [say`revision ${removal.number} of Helm release ${installation?.name} removed ${formatObject(ref)}`];
  if (!workload) return [];
  if (isUncertain)
    return [say`${formatObject(ref)} was deleted, and this newer workload resembles it, but may be another app`];
  if (!isSameObject(ref, workload.ref))
    return [say`${formatObject(ref)} was deleted, and this workload has taken its place`];
  if (user.uid !== workload.object.metadata.uid) return [say`${formatObject(ref)} was deleted and created again`];
  if (isOnOtherNode(left))
    return [say`the volume is a folder of each node, and the pod has moved from ${node} to ${pod?.spec.nodeName}`];
  if (volume.deletion || !storage.object) return [];
  const [latest] = installation ? listRevisions(informers, installation) : [];
  const before = installation?.revision?.number;
  return before && latest && latest.number > before
    ? [
        say`the workload was updated, and Helm release ${installation.name} has gone from revision ${before} to ${latest.number}`,
      ]
    : [say`the workload was updated`];
}

function describeMounts(left: LeftData): Phrase[] {
  const { fate, old, pod, replacement } = left;
  const before = say`before: container ${old.container} of ${formatObject(old.user.ref)} had ${describeMount(old)}`;
  if (!pod || fate === "doomed") return [before];
  if (!replacement) return [before, say`now: pod ${pod.metadata.name} has no claim at ${old.path}`];
  const now = say`now: pod ${pod.metadata.name} has ${describeMount(replacement)}`;
  const isNameReused =
    replacement.claim === old.claim && (fate === "erased" || fate === "stranded") && !isOnOtherNode(left);
  return [before, isNameReused ? say`${now}, but that claim has another volume` : now];
}

/** A finding needs an object that exists, so that it can be annotated. */
function selectObject({ namespace }: DataScope, { workload, storage: { claim } }: LeftData): NamedObject {
  if (workload) return workload.ref;
  return claim ? objectRef("PersistentVolumeClaim", claim, namespace) : { kind: "Namespace", name: namespace };
}

/** A chart cannot annotate a workload that it has removed, so its other workloads can silence that finding. */
function isSilencedByRelease({ controllers }: DataScope, left: LeftData): boolean {
  const release = left.old.user.installation?.name;
  if (left.workload || !release) return false;
  return controllers.some(
    ({ object }) => releaseNameOf(object) === release && ignoredCodesOf(object).includes(classify(left).code),
  );
}

/** Of several views of the same data, a warning comes first, and then a view whose workload has a pod. */
const rankOf = (left: LeftData): number => (classify(left).severity === "note" ? 2 : 0) + (left.pod ? 0 : 1);

/** Replicas share a finding, and so do the mounts of a volume that is lost as a whole. */
export function reportLeftData(scope: DataScope, all: readonly LeftData[]): RawFinding[] {
  const ranked = all.filter((left) => !isSilencedByRelease(scope, left)).sort((a, b) => rankOf(a) - rankOf(b));
  const distinct = groupBy(ranked, ({ id, fate, old, workload }) => {
    const isPartial = fate === "hidden" || fate === "moved";
    return [id, fate, ...(isPartial ? [workload?.ref.name, old.path, old.subPath, old.dataDirectory] : [])].join();
  });
  const groups = groupBy(
    [...distinct.values()].map(([first]) => first),
    (left) =>
      [
        keyOfObject(left.old.user.ref),
        left.fate,
        left.old.path,
        classify(left).severity,
        left.isReturn,
        left.volume.deletion?.by === "helm" ? left.volume.deletion.revision : left.volume.deletion?.by,
        Boolean(left.storage.claim),
        Boolean(left.storage.object),
      ].join(),
  );
  return [...groups.values()].map((group) => {
    const [first] = group.sort((a, b) => a.old.claim.localeCompare(b.old.claim, "en", { numeric: true }));
    const { deletion } = first.volume;
    const claims = group.map(({ old }) => old.claim);
    const classification = classify(first);
    const object = selectObject(scope, first);
    return {
      ...classification,
      object,
      concerns: claims.map((claim) => objectRef("PersistentVolumeClaim", claim, scope.namespace)),
      field: "",
      message: describeFate(first, formatList(claims)),
      facts: [
        say`volume: ${formatList(group.map(({ volume }) => volume.name))}`,
        ...describeMounts(first),
        ...describeChange(scope, first),
        ...(deletion ? [describeDeletion(deletion)] : []),
        ...(first.fate === "stranded" && !first.storage.object
          ? [say`the PersistentVolume was deleted, which did not erase its storage`]
          : []),
      ],
      fix: adviseOnLeftData(scope, group, { object, code: classification.code }),
    };
  });
}
