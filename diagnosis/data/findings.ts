/** Words the findings about data that is no longer mounted. */
import { groupBy } from "../../api/machinery/lists.js";
import { isSameObject, type NamedObject } from "../../client/component/journal.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import { objectRef } from "../causes/advice.js";
import type { Classification } from "../codes.js";
import { formatList, formatObject, keyOfObject, type RawFinding } from "../finding.js";
import { listRevisions, releaseNameOf } from "../helm-records.js";
import type { DataScope, LeftData } from "./left-behind.js";
import { describeMount } from "./mounts.js";
import type { ClaimDeletion } from "./records.js";

const CODES = {
  erased: "ErasedClaim",
  doomed: "ErasedClaim",
  stranded: "StrandedClaim",
  hidden: "HiddenData",
} as const;

function classify({ fate, isUncertain, isReturn, volume }: LeftData): Classification {
  if (fate === "moved") return { code: "MovedMount", severity: "note" };
  const isNote = isUncertain || isReturn || volume.deletion?.by === "cleanup";
  return { code: CODES[fate], severity: isNote ? "note" : "warning" };
}

function describeFate({ fate, old, pod, replacement }: LeftData, claims: string): Phrase {
  if (fate === "erased") return say`the data on claim ${claims} was erased`;
  if (fate === "doomed") return say`the data on claim ${claims} will be erased when pod ${pod?.metadata.name} ends`;
  if (fate === "stranded") return say`the data on claim ${claims} is stranded: it is no longer mounted at ${old.path}`;
  if (fate === "moved")
    return say`the data on claim ${claims} has moved from ${old.path} to ${replacement?.path}, and mockube cannot know whether the program looks there`;
  if (!replacement) return say`the data on claim ${claims} is hidden: the pod mounts only other folders of the volume`;
  return replacement.subPath === old.subPath
    ? say`the data on claim ${claims} is hidden: it is no longer in the database's data directory`
    : say`the data on claim ${claims} is hidden by another subPath`;
}

function describeDeletion(deletion: ClaimDeletion): Phrase {
  if (deletion.by === "helm")
    return say`revision ${deletion.revision} of Helm release ${deletion.release} does not contain the claim, so Helm deleted it`;
  if (deletion.by !== "owner") return say`a client deleted the claim when the workload no longer named it`;
  return deletion.kind === "Pod"
    ? say`the claim was deleted with pod ${deletion.name}, which was not among the replicas of its changed StatefulSet (whenScaled: Delete)`
    : say`the claim was deleted with its owner, ${formatObject(deletion)}`;
}

function describeChange(
  { informers }: DataScope,
  { old: { user }, workload, removal, isUncertain, volume }: LeftData,
): Phrase[] {
  const { ref, installation } = user;
  if (removal)
    return [say`revision ${removal.number} of Helm release ${installation?.name} removed ${formatObject(ref)}`];
  if (!workload) return [];
  if (isUncertain)
    return [say`${formatObject(ref)} was deleted, and this newer workload resembles it, but may be another app`];
  if (!isSameObject(ref, workload.ref))
    return [say`${formatObject(ref)} was deleted, and this workload has taken its place`];
  if (user.uid !== workload.object.metadata.uid) return [say`${formatObject(ref)} was deleted and created again`];
  if (volume.deletion) return [];
  const [latest] = installation ? listRevisions(informers, installation) : [];
  const before = installation?.revision?.number;
  return before && latest && latest.number > before
    ? [
        say`the workload was updated, and Helm release ${installation.name} has gone from revision ${before} to ${latest.number}`,
      ]
    : [say`the workload was updated`];
}

function describeMounts({ fate, old, pod, replacement }: LeftData): Phrase[] {
  const before = say`before: container ${old.container} of ${formatObject(old.user.ref)} had ${describeMount(old)}`;
  if (!pod || fate === "doomed") return [before];
  if (!replacement) return [before, say`now: pod ${pod.metadata.name} has no claim at ${old.path}`];
  const now = say`now: pod ${pod.metadata.name} has ${describeMount(replacement)}`;
  const isNameReused = replacement.claim === old.claim && (fate === "erased" || fate === "stranded");
  return [before, isNameReused ? say`${now}, but that claim has another volume` : now];
}

/** A finding needs an object that exists, so that it can be annotated. */
function selectObject({ namespace, controllers }: DataScope, { workload, old }: LeftData): NamedObject {
  const release = old.user.installation?.name;
  const subject = workload ?? controllers.find(({ object }) => release && releaseNameOf(object) === release);
  return subject?.ref ?? { kind: "Namespace", name: namespace };
}

/** Replicas share a finding, and so do the mounts of a volume that is lost as a whole. */
export function reportLeftData(scope: DataScope, all: readonly LeftData[]): RawFinding[] {
  const isPartial = ({ fate }: LeftData): boolean => fate === "hidden" || fate === "moved";
  const distinct = groupBy(all, (left) =>
    [
      left.volume.name,
      left.fate,
      ...(isPartial(left) ? [left.old.path, left.old.subPath, left.old.dataDirectory] : []),
    ].join(),
  );
  const groups = groupBy(
    [...distinct.values()].map(([first]) => first),
    (left) => [keyOfObject(left.old.user.ref), left.fate, left.old.path, classify(left).severity].join(),
  );
  return [...groups.values()].map((group) => {
    const [first] = group.sort((a, b) => a.old.claim.localeCompare(b.old.claim, "en", { numeric: true }));
    const { deletion } = first.volume;
    const claims = group.map(({ old }) => old.claim);
    return {
      ...classify(first),
      object: selectObject(scope, first),
      concerns: claims.map((claim) => objectRef("PersistentVolumeClaim", claim, scope.namespace)),
      field: "",
      message: describeFate(first, formatList(claims)),
      facts: [
        say`volume: ${formatList(group.map(({ volume }) => volume.name))}`,
        ...describeMounts(first),
        ...describeChange(scope, first),
        ...(deletion ? [describeDeletion(deletion)] : []),
        ...(first.isReturn
          ? [say`the pod has its earlier data again, so this concerns what was written in between`]
          : []),
      ],
    };
  });
}
