/**
 * Restores an export. Its objects may be older than any of its policies, so they are judged by the policies that the
 * cluster had before. Pods are written before their workloads, whose controllers adopt them instead of creating others.
 * What the controllers do create is judged by all policies, as it would be in the original cluster.
 */
import { isKind } from "../../../api/kinds/conventions.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { controllerOf } from "../../../client/helpers/pod-template.js";
import { JOB_TRACKING_FINALIZER } from "../../../controllers/job/pods.js";
import { isPolicy } from "../../manifests/dependencies.js";
import { isBuiltInKind } from "../../manifests/order.js";
import type { ManifestObject } from "../../manifests/read.js";
import { type BatchWriter, createSettler } from "../../manifests/writer.js";
import { createClusterLookup } from "./lookup.js";
import { JOB_LABELS } from "./portable.js";
import { managersPatchOf, withLastApplied } from "./recorded-details.js";
import { orderWrites } from "./restore-order.js";
import { findGenerator, isActiveWorkload } from "./workloads.js";

/** The workload that is to adopt each generated object. */
type Adoptions = ReadonlyMap<ManifestObject, ApiObject>;

/** `beforeExport` is the revision before the first write, if the user may choose one. */
export async function restoreExport(
  files: readonly ManifestObject[],
  writer: BatchWriter,
  beforeExport: number | undefined,
): Promise<void> {
  const settle = createSettler(writer);
  const items = await withRecordedPods(files, writer);
  const adoptions = await findAdoptions(items, writer);
  const podLabels = new Map([...adoptions].map(([{ object }, owner]) => [owner, object.metadata.labels]));
  const writes: ManifestObject[] = [];
  for (const item of items) {
    const object = await withOriginalSelector(item.object, podLabels.get(item.object), writer);
    writes.push({ ...item, object: adoptions.has(item) ? withoutController(object) : object, original: item });
  }

  const finishAdoptions = async (): Promise<void> => {
    for (const [item, owner] of adoptions) await ensureAdopted(item, owner, writer, beforeExport);
  };

  const isExempt = beforeExport !== undefined;
  let wasPolicy = false;
  let mayHaveOrphans = false;
  for (const item of orderWrites(writes, findPodAdopters(adoptions), isExempt)) {
    mayHaveOrphans ||= isActiveWorkload(item.object);
    // Without the exemption, nothing waits for the controllers, and the policy could refuse a later adoption.
    if (mayHaveOrphans && !isExempt && isBuiltInKind(item.object, /AdmissionPolicy$/)) {
      await finishAdoptions();
      mayHaveOrphans = false;
    }
    // What controllers create for earlier objects must precede a policy, and a quota needs its usage before it applies.
    if (isPolicy(item.object) !== wasPolicy) await settle();
    wasPolicy = isPolicy(item.object);
    await (item.exported ? writeExported(item, writer, beforeExport) : writer.write(item, undefined));
  }
  await settle();
  await finishAdoptions();
}

/** A write makes its client the manager of all fields that it sets, so the recorded managers need a second one. */
export async function writeExported(
  item: ManifestObject,
  writer: BatchWriter,
  policiesAt: number | undefined,
): Promise<void> {
  const details = item.exported?.details;
  const object = withLastApplied(item.object, details);
  const stored = await writer.write({ ...item, object, original: item.original ?? item }, policiesAt);
  if (stored && details) await writer.patchMetadata(item, managersPatchOf(details), policiesAt);
}

/** Adds the pods that the export has recorded for its workloads, except for a workload that already exists. */
async function withRecordedPods(files: readonly ManifestObject[], writer: BatchWriter): Promise<ManifestObject[]> {
  const items = [...files];
  for (const { object: workload, source, exported } of files) {
    if (!exported?.recorded || (await writer.find(workload))) continue;
    for (const object of exported.recorded) items.push({ object, source, exported: {}, isOptional: true });
  }
  return items;
}

async function findAdoptions(items: readonly ManifestObject[], writer: BatchWriter): Promise<Adoptions> {
  const lookup = createClusterLookup(items.map(({ object }) => object));
  const adoptions = new Map<ManifestObject, ApiObject>();
  const isNew = new Map<ApiObject, boolean>();
  for (const item of items) {
    const owner = findGenerator(item.object, lookup);
    if (!owner) continue;
    if (!isNew.has(owner)) isNew.set(owner, !(await writer.find(owner)));
    if (isNew.get(owner)) adoptions.set(item, owner);
  }
  return adoptions;
}

/** Lists the workloads that adopt pods. A Deployment counts with all its ReplicaSets, which must precede it. */
function findPodAdopters(adoptions: Adoptions): ApiObject[] {
  const owners = new Map([...adoptions].map(([{ object }, owner]) => [object, owner]));
  const podOwners = [...owners].filter(([{ kind }]) => kind === "Pod").map(([, owner]) => owner);
  const roots = new Set(podOwners.map((owner) => owners.get(owner) ?? owner));
  const replicaSets = [...owners].filter(([{ kind }, owner]) => kind === "ReplicaSet" && roots.has(owner));
  return [...roots, ...replicaSets.map(([replicaSet]) => replicaSet)];
}

function withoutController(object: ApiObject): ApiObject {
  const { ownerReferences = [], ...metadata } = object.metadata;
  const others = ownerReferences.filter(({ controller }) => !controller);
  return { ...object, metadata: others.length > 0 ? { ...metadata, ownerReferences: others } : metadata };
}

/** A new Job would select pods by its new UID. Only a manual selector lets it take over those of the original. */
async function withOriginalSelector(
  job: ApiObject,
  podLabels: ApiObject["metadata"]["labels"],
  writer: BatchWriter,
): Promise<ApiObject> {
  if (!isActiveWorkload(job) || !isKind(job, "Job") || !job.spec?.template || job.spec.manualSelector) return job;
  // The selector is immutable, so a Job that was restored earlier keeps it.
  const existing = ((await writer.find(job)) as typeof job | undefined)?.spec;
  const labels = existing?.manualSelector ? existing.selector?.matchLabels : podLabels;
  if (!labels) return job;
  const matchLabels = Object.fromEntries(Object.entries(labels).filter(([key]) => JOB_LABELS.includes(key)));
  const { template } = job.spec;
  const metadata = { ...template.metadata, labels: { ...template.metadata?.labels, ...matchLabels } };
  const spec = { ...job.spec, manualSelector: true, selector: { matchLabels }, template: { ...template, metadata } };
  return Object.assign({ ...job }, { spec });
}

/** Sets the owner that no controller has set, because none runs or because a policy has refused the update. */
async function ensureAdopted(
  item: ManifestObject,
  owner: ApiObject,
  writer: BatchWriter,
  policiesAt: number | undefined,
): Promise<void> {
  const stored = await writer.find(item.object);
  const uid = stored && !controllerOf(stored) && (await writer.find(owner))?.metadata.uid;
  if (!stored || !uid) return;
  const { ownerReferences = [], finalizers = [] } = stored.metadata;
  const metadata = {
    ownerReferences: [...ownerReferences, { ...controllerOf(item.object), uid }],
    ...(owner.kind === "Job" && { finalizers: [...finalizers, JOB_TRACKING_FINALIZER] }),
  };
  await writer.patchMetadata(item, metadata, policiesAt);
}
