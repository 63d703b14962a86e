/**
 * Applies manifests so that they obey their own quotas and admission policies. These are written before the workloads,
 * so they apply to all that controllers create. An object that is listed before a policy is judged by the policies of
 * the revision before that one was written, so it is accepted as it would be by `kubectl apply`.
 */
import { MODE_LABEL_KEYS } from "../../api/kinds/podsecurity/standards.js";
import {
  createBindingFinder,
  isAdmissionPolicy,
  isNamespaceOrCrd,
  isPolicy,
  isWebhook,
  requirementKey,
  requirementsOf,
} from "./dependencies.js";
import { sortByInstallOrder } from "./order.js";
import type { ManifestObject } from "./read.js";
import { type BatchWriter, createSettler } from "./writer.js";

interface PlannedWrite extends ManifestObject {
  readonly item: ManifestObject;
  /** How many of the batch's policies judge the object. */
  judgedBy: number;
  /** How many of them are written before it. */
  writtenAfter: number;
  /** Namespaces, CRDs and parameters precede the other objects between two policies. */
  isPrerequisite: boolean;
}

export async function applyManifests(
  items: readonly ManifestObject[],
  writer: BatchWriter,
  namespace: string,
): Promise<void> {
  const settle = createSettler(writer);
  const canChooseRevision = items.some(({ object }) => isPolicy(object)) && (await writer.settle(0)) !== undefined;

  /** The revision before each policy that has been written. */
  const revisions: (number | undefined)[] = [];
  let revision: number | undefined;
  let wasPolicy = false;
  for (const { item, judgedBy } of planWrites(items, canChooseRevision, namespace)) {
    const isPolicyNow = isPolicy(item.object);
    // What controllers create for earlier objects must precede a policy, and a quota needs its usage before it applies.
    if (isPolicyNow !== wasPolicy) revision = await settle();
    wasPolicy = isPolicyNow;

    const stored = await writer.write(item, revisions.at(judgedBy));
    if (isPolicyNow) revisions.push(revision);
    revision &&= Math.max(revision, Number(stored?.metadata.resourceVersion ?? 0));
  }
  if (wasPolicy) await settle();
}

function planWrites(items: readonly ManifestObject[], canChooseRevision: boolean, namespace: string): PlannedWrite[] {
  const policyCount = items.filter(({ object }) => isPolicy(object)).length;
  let listed = 0;
  let listedUpToAdmissionPolicy = 0;
  const writes = items.map((item): PlannedWrite => {
    const { object } = item;
    const write = { ...item, item, judgedBy: listed, writtenAfter: listed, isPrerequisite: isNamespaceOrCrd(object) };
    if (isPolicy(object)) listed++;
    // No quota judges a namespace or CRD.
    else if (write.isPrerequisite) write.writtenAfter = listedUpToAdmissionPolicy;
    else if (isWebhook(object)) write.writtenAfter = policyCount + 1;
    else if (canChooseRevision) write.writtenAfter = policyCount;
    if (isAdmissionPolicy(object)) listedUpToAdmissionPolicy = listed;
    return write;
  });
  moveParametersForward(writes);
  moveNamespacesAndCrdsForward(writes, namespace);

  const stageOf = ({ object, writtenAfter, isPrerequisite }: PlannedWrite): number =>
    3 * writtenAfter + (isPolicy(object) ? 2 : Number(!isPrerequisite));
  return sortByInstallOrder(writes, stageOf);
}

/** A parameter precedes its binding, and none of the batch's policies judges it. */
function moveParametersForward(writes: readonly PlannedWrite[]): void {
  const byObject = new Map(writes.map((write) => [write.object, write]));
  const findBinding = createBindingFinder([...byObject.keys()]);
  for (const write of writes) {
    const binding = findBinding(write.object);
    if (!binding || isPolicy(write.object)) continue;
    write.writtenAfter = Math.min(write.judgedBy, byObject.get(binding)?.writtenAfter ?? 0);
    write.judgedBy = 0;
    write.isPrerequisite = true;
  }
}

/** A namespace or CRD precedes its objects. It moves only if the manifests are in an order that kubectl would refuse. */
function moveNamespacesAndCrdsForward(writes: readonly PlannedWrite[], namespace: string): void {
  const candidates = writes.filter(({ object }) => isNamespaceOrCrd(object)).reverse();
  const firstByKey = new Map(candidates.map((write) => [requirementKey(write.object), write]));
  for (const { object, writtenAfter, judgedBy } of writes) {
    // These are cluster-scoped, and of built-in kinds.
    if (isAdmissionPolicy(object) || isNamespaceOrCrd(object)) continue;
    for (const required of requirementsOf(object, namespace).flatMap((key) => firstByKey.get(key) ?? [])) {
      // Pod Security reads the namespace's labels at the revision that judges the pod.
      const judgesPod = object.kind === "Pod" && required.object.metadata.labels?.[MODE_LABEL_KEYS.enforce.level];
      required.writtenAfter = Math.min(required.writtenAfter, judgesPod ? judgedBy : writtenAfter);
    }
  }
}
