/** Words the findings about data that is no longer mounted. */
import { isSameObject } from "../../client/explanations/journal.js";
import { type NamedObject, type Phrase, say } from "../../client/explanations/phrase.js";
import { parentAndOrdinal } from "../../controllers/statefulset/identity.js";
import { describeMount, folderOf } from "../containers/claim-mounts.js";
import { nameFrom } from "../findings/cause-id.js";
import type { Classification } from "../findings/codes.js";
import { formatList, formatObject, keyOfObject, type RawFinding } from "../findings/finding.js";
import { ignoredCodesOf } from "../findings/ignored.js";
import { listRevisions, releaseNameOf } from "../objects/helm-records.js";
import { claimRefOf } from "../objects/volumes.js";
import type { ClaimDeletion } from "../records/volumes/records.js";
import { describeDeletedVolume } from "../storage/place.js";
import { adviseOnLeftData } from "./fixes.js";
import { isOnOtherNode, type LeftData } from "./left-behind.js";
import type { DataScope } from "./scope.js";

const MAX_DESCRIBED_MOUNTS = 2;

export const LOSS_CODES: ReadonlySet<string> = new Set(["ErasedClaim", "StrandedClaim"]);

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
  const mayNotNeedData = (old.user.ref.kind === "CronJob" && fate !== "erased") || isOnOtherNode(left);
  return {
    code: CODES[fate],
    severity: isUncertain || isReturn || mayBeDeliberate || mayNotNeedData ? "note" : "warning",
  };
}

function describeData(group: readonly LeftData[], claims: string): Phrase {
  const [{ fate }] = group;
  const isPartial = fate !== "erased" && group.every(({ old }) => old.subPath);
  return isPartial
    ? say`the data in folder ${formatList(group.map(({ old }) => old.subPath))} of claim ${claims}`
    : say`the data on claim ${claims}`;
}

function describeFate(group: readonly LeftData[], claims: string): Phrase {
  const [{ fate, old, replacement, isReturn }] = group;
  const data = describeData(group, claims);
  if (isReturn && fate === "erased")
    return say`the pod has its earlier data again, and anything that it wrote to claim ${claims} in between was erased`;
  if (isReturn)
    return say`the pod has its earlier data again, but no longer sees anything that it wrote to claim ${claims} in between`;
  if (fate === "erased") return say`${data} was erased`;
  if (fate === "stranded" && isOnOtherNode(group[0]))
    return say`${data} is stranded on node ${formatList(group.map((left) => left.old.node ?? ""))}`;
  if (fate === "stranded")
    return say`${data} is stranded: it is no longer mounted at ${formatList(group.map((left) => left.old.path))}`;
  if (fate === "moved")
    return say`${data} has moved from ${old.path} to ${replacement?.path}, and mockube cannot know whether the program looks there`;
  if (!replacement) return say`${data} is hidden: the pod mounts only other folders of the volume`;
  return replacement.subPath === old.subPath
    ? say`${data} is hidden: it is no longer in the database's data directory`
    : say`${data} is hidden by another subPath`;
}

function describeDeletion(deletion: ClaimDeletion): Phrase {
  if (deletion.by === "scale-down") return say`a scale-down deleted the claim (whenScaled: Delete)`;
  if (deletion.by === "hand") return say`a client deleted the claim`;
  if (deletion.by === "namespace")
    return say`revision ${deletion.revision} of Helm release ${deletion.release} does not contain the claim's namespace, so Helm deleted it`;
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
    ? [say`Helm release ${installation.name} has gone from revision ${before} to ${latest.number}`]
    : [];
}

function describeMounts({ storageIds }: DataScope, left: LeftData): Phrase[] {
  const { fate, old, pod, replacement } = left;
  const before = say`before: container ${old.container} of ${formatObject(old.user.ref)} had ${describeMount(old)}`;
  if (!pod || fate === "doomed") return [before];
  if (!replacement) return [before, say`now: pod ${pod.metadata.name} has no claim at ${old.path}`];
  const now = say`now: pod ${pod.metadata.name} has ${describeMount(replacement)}`;
  if (isOnOtherNode(left)) return [before, say`${now}, but on another node`];
  const isNameReused = replacement.claim === old.claim && (storageIds.get(old.claim) ?? left.id) !== left.id;
  return [before, isNameReused ? say`${now}, but that claim has another volume` : now];
}

/** A finding needs an object that exists, so that it can be annotated. */
function selectObject({ namespace }: DataScope, { volume, workload, storage: { claim } }: LeftData): NamedObject {
  if (volume.droppedBy) return { kind: "Namespace", name: volume.droppedBy.namespace };
  if (workload) return workload.ref;
  return claim ? claimRefOf(namespace, claim) : { kind: "Namespace", name: namespace };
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

/** An erasure ends a volume as a whole. Anything else is judged by folder, because a claim may serve several programs. */
function keyOfData({ id, fate, old, workload }: LeftData): string {
  if (fate === "erased") return [id, fate].join();
  return [id, fate, folderOf(old), ...(fate === "stranded" ? [] : [workload?.ref.name, old.path])].join();
}

/** Replicas share a finding, and so do the folders of one claim that a workload has given up. */
function keyOfFinding(left: LeftData): string {
  const { fate, old, isReturn, volume, storage } = left;
  const { deletion } = volume;
  return JSON.stringify([
    keyOfObject(old.user.ref),
    fate,
    fate === "stranded" ? parentAndOrdinal(old.claim).parent || old.claim : [old.container, old.path],
    classify(left).severity,
    Boolean(isReturn),
    deletion && "revision" in deletion ? deletion.revision : deletion?.by,
    Boolean(storage.claim),
    Boolean(storage.object),
  ]);
}

/** Says what the workload had, and which change has ended that. */
export function describeLoss(scope: DataScope, views: readonly LeftData[]): Phrase[] {
  const [{ fate, volume, storage }] = views;
  const { deletion, lastState } = volume;
  const deletedVolume = lastState ? describeDeletedVolume(lastState) : say`the PersistentVolume was deleted`;
  return [
    ...views.slice(0, MAX_DESCRIBED_MOUNTS).flatMap((left) => describeMounts(scope, left)),
    ...describeChange(scope, views[0]),
    ...(deletion ? [describeDeletion(deletion)] : []),
    ...(fate === "stranded" && !storage.object ? [deletedVolume] : []),
  ];
}

/** The parts of a finding that decide whether an annotation silences it. */
function addressOf(scope: DataScope, group: readonly LeftData[]) {
  const concerns = group.map(({ old }) => claimRefOf(scope.namespace, old.claim));
  return { ...classify(group[0]), object: selectObject(scope, group[0]), concerns };
}

export type FindingAddress = Pick<RawFinding, "severity" | "code" | "object" | "concerns">;

/**
 * A view that `isSilenced` selects must not stand for another workload's view of the same data. Doomed data is left to
 * the warnings about erasures.
 */
export function reportLeftData(
  scope: DataScope,
  all: readonly LeftData[],
  isSilenced: (finding: FindingAddress) => boolean,
): RawFinding[] {
  const ranked = all
    .filter(({ fate }) => fate !== "doomed")
    .filter((left) => !isSilencedByRelease(scope, left) && !isSilenced(addressOf(scope, [left])))
    .sort((a, b) => rankOf(a) - rankOf(b));
  const distinct = [...Map.groupBy(ranked, keyOfData).values()].map(([first]) => first);
  return [...Map.groupBy(distinct, keyOfFinding).values()].map((group) => {
    const [first] = group.sort((a, b) => a.old.claim.localeCompare(b.old.claim, "en", { numeric: true }));
    const address = addressOf(scope, group);
    const claims = address.concerns.map((claim) => nameFrom(first.volume.droppedBy?.namespace, claim));
    const ofFirstClaim = group.filter(({ old }) => old.claim === first.old.claim);
    const volumes = say`volume: ${formatList(group.map(({ volume }) => volume.name))}`;
    return {
      ...address,
      message: describeFate(group, formatList(claims)),
      facts: [volumes, ...describeLoss(scope, ofFirstClaim)],
      fix: adviseOnLeftData(scope, group, address),
    };
  });
}
