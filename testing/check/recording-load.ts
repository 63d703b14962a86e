/** Loads the selected objects of a recording into the cluster of a rehearsal. */
import { maskResourceList, subtractResourceLists } from "../../api/kinds/resource-list.js";
import type { ResourceQuota } from "../../api/kinds/schema/api/core.v1.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import type { Cluster } from "../../cluster/cluster.js";
import { createJsonApiClient, importInto } from "../../cluster/copies/import-export/index.js";
import type { ManifestObject } from "../../cluster/manifests/read.js";
import { formatObject, formatTarget, keyOfObject } from "../../diagnosis/findings/finding.js";
import type { Installer } from "./install.js";
import { nameOfRecorded } from "./recording-folder.js";
import type { RecordedState } from "./recording-state.js";
import { PLATFORM_OBJECT } from "./stand-ins.js";
import { NoVerdictError, type RenderedRevision } from "./types.js";

/** How long the controllers get to create pods, as after an installation. */
const CREATION_MS = 5000;

/** An import would only patch the platform's objects, whose immutable fields may differ. */
async function removePlatformObjects(cluster: Cluster, { own, hasClasses }: RecordedState): Promise<void> {
  for (const { metadata } of hasClasses ? await cluster.list("storageclasses") : [])
    await cluster.delete(`storageclass/${metadata.name}`);
  for (const name of own.map(nameOfRecorded))
    if (PLATFORM_OBJECT.test(keyOfObject(name))) await cluster.delete(formatObject(name)).catch(ignoreErrors(isNotFound));
}

/** Without one of the objects, the upgrade could pass although the recorded cluster would refuse it. */
async function importAll(cluster: Cluster, items: readonly ManifestObject[]): Promise<void> {
  const refusals: string[] = [];
  const client = createJsonApiClient({ url: cluster.url, ca: cluster.ca, token: cluster.token, proxy: false });
  try {
    const onRefused = (item: ManifestObject, message: string): void =>
      void refusals.push(`the recorded ${formatTarget(nameOfRecorded(item))} cannot be loaded: ${message}`);
    await importInto(client, items, { onRefused });
  } finally {
    client.close();
  }
  if (refusals.length > 0)
    throw new NoVerdictError(
      `${refusals[0]}\nChoose the cluster's version and gates with --kubernetes-version and --feature-gates, or delete that file from the recording`,
    );
}

/** Lowers the limits by what the workloads that are not loaded use, so that the quota has as much room as it had. */
async function chargeOtherWorkloads(cluster: Cluster, { surroundings }: RecordedState): Promise<void> {
  for (const item of surroundings) {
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
  await importAll(cluster, [...recording.own, ...recording.surroundings]);
  await cluster.time.advance(CREATION_MS);
  await standIns.complete(cluster);
  await cluster.time.advance(CREATION_MS);
  await chargeOtherWorkloads(cluster, recording);
  return [];
}
