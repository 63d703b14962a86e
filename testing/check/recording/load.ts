/** Loads the selected objects of a recording into the cluster of a rehearsal. */
import { maskResourceList, subtractResourceLists } from "../../../api/kinds/resource-list.js";
import type { ResourceQuota } from "../../../api/kinds/schema/api/core.v1.js";
import { ignoreErrors, isNotFound } from "../../../client/errors.js";
import type { Cluster } from "../../../cluster/cluster.js";
import { createJsonApiClient, importInto } from "../../../cluster/copies/import-export/index.js";
import type { ManifestObject } from "../../../cluster/manifests/read.js";
import { formatObject, formatTarget, keyOfObject } from "../../../diagnosis/findings/finding.js";
import type { Installer } from "../install.js";
import { PLATFORM_OBJECT } from "../stand-ins.js";
import { NoVerdictError, type RenderedRevision } from "../types.js";
import { nameOfRecorded } from "./folder.js";
import { SHARED_DRIVER_OBJECT } from "./stand-ins.js";
import type { RecordedState } from "./state.js";

/** How long the controllers get to create pods, as after an installation. */
const CREATION_MS = 5000;

/** An import would only patch the platform's objects, whose immutable fields may differ. */
async function removePlatformObjects(cluster: Cluster, { own, hasClasses }: RecordedState): Promise<void> {
  for (const { metadata } of hasClasses ? await cluster.list("storageclasses") : [])
    await cluster.delete(`storageclass/${metadata.name}`);
  for (const name of own.map(nameOfRecorded))
    if (PLATFORM_OBJECT.test(keyOfObject(name)))
      await cluster.delete(formatObject(name)).catch(ignoreErrors(isNotFound));
}

/** Without these, a loss of data would go unnoticed, or a kind would seem to be missing. */
const INDISPENSABLE_KINDS = new Set([
  "PersistentVolumeClaim",
  "PersistentVolume",
  "StorageClass",
  "CustomResourceDefinition",
]);

/** Returns the keys of the surroundings that were refused. A cluster can have objects that it would not accept again. */
async function importAll(cluster: Cluster, { own, surroundings, onUnloaded }: RecordedState): Promise<Set<string>> {
  const ownKeys = new Set(own.map(nameOfRecorded).map(keyOfObject));
  const refusals: string[] = [];
  const unloaded = new Set<string>();
  function onRefused(item: ManifestObject, message: string): void {
    const name = nameOfRecorded(item);
    if (ownKeys.has(keyOfObject(name)) || INDISPENSABLE_KINDS.has(name.kind))
      refusals.push(`the recorded ${formatTarget(name)} cannot be loaded: ${message}`);
    unloaded.add(keyOfObject(name));
    onUnloaded?.(name);
  }
  const client = createJsonApiClient({ url: cluster.url, ca: cluster.ca, token: cluster.token, proxy: false });
  try {
    await importInto(client, [SHARED_DRIVER_OBJECT, ...own, ...surroundings], { onRefused });
  } finally {
    client.close();
  }
  if (refusals.length > 0)
    throw new NoVerdictError(
      `${refusals[0]}\nChoose the cluster's version and gates with --kubernetes-version and --feature-gates, or delete that file from the recording`,
    );
  return unloaded;
}

/** Lowers the limits by what the workloads that are not loaded use, so that the quota has as much room as it had. */
async function chargeOtherWorkloads(cluster: Cluster, loaded: readonly ManifestObject[]): Promise<void> {
  for (const item of loaded) {
    const used = item.exported?.details?.used;
    if (!used) continue;
    const name = nameOfRecorded(item);
    const place = { namespace: name.namespace };
    const { spec, status } = await cluster.get<ResourceQuota>(formatObject(name), place);
    const usedByOthers = subtractResourceLists(used, status?.used);
    const hard = maskResourceList(subtractResourceLists(spec?.hard, usedByOthers), Object.keys(spec?.hard ?? {}));
    await cluster.patch(formatObject(name), { spec: { hard } }, place);
  }
}

/** Takes the place of the old revision's installation. */
export async function loadRecording(
  { cluster, standIns }: Installer,
  old: RenderedRevision,
  recording: RecordedState,
): Promise<[]> {
  await removePlatformObjects(cluster, recording);
  await standIns.prepare(cluster, old);
  const unloaded = await importAll(cluster, recording);
  await cluster.time.advance(CREATION_MS);
  await standIns.complete(cluster);
  await cluster.time.advance(CREATION_MS);
  const loaded = recording.surroundings.filter((item) => !unloaded.has(keyOfObject(nameOfRecorded(item))));
  await chargeOtherWorkloads(cluster, loaded);
  return [];
}
