/** Loads a batch of objects in two operations: it restores what an export has written, and applies the rest. */

import { applyManifests } from "../../manifests/apply.js";
import {
  createBindingFinder,
  isPolicy,
  isWebhook,
  requirementKey,
  requirementsOf,
} from "../../manifests/dependencies.js";
import type { ManifestObject } from "../../manifests/read.js";
import type { BatchWriter } from "../../manifests/writer.js";
import { restoreExport, writeExported } from "./restore-export.js";

/** `namespace` is that of the objects that name none. */
export async function loadBatch(
  items: readonly ManifestObject[],
  writer: BatchWriter,
  namespace: string,
): Promise<void> {
  if (!items.some(({ exported }) => exported)) return applyManifests(items, writer, namespace);

  const beforeExport = (await writer.settle(0))?.revision;
  const restored = selectRestored(items, namespace);
  // Webhooks come last, because their server may not be running yet.
  const webhooks = items.filter(({ object, exported }) => exported && isWebhook(object));
  const manifests = items.filter((item) => !item.exported && !restored.has(item));
  await restoreExport([...restored], writer, beforeExport);
  await applyManifests(
    manifests.filter(({ object }) => !isWebhook(object)),
    writer,
    namespace,
  );
  for (const item of webhooks) await writeExported(item, writer, beforeExport);
  await applyManifests(
    manifests.filter(({ object }) => isWebhook(object)),
    writer,
    namespace,
  );
}

/**
 * Selects the exported objects, and the manifests that cannot wait for them: policies at the head of the batch, the
 * parameters of policies, and what the export needs but lacks, such as the namespaces of `record --namespace`.
 */
function selectRestored(items: readonly ManifestObject[], namespace: string): Set<ManifestObject> {
  const headLength = items.findIndex(({ object, exported }) => exported || !isPolicy(object));
  const selected = items.filter(({ object, exported }, i) => i < headLength || (exported && !isWebhook(object)));
  const present = new Set(selected.map(({ object }) => requirementKey(object)));
  const candidates = items.filter(({ object, exported }) => !exported && !present.has(requirementKey(object)));

  const findBinding = createBindingFinder(selected.map(({ object }) => object));
  const params = candidates.filter(({ object }) => findBinding(object));
  const objects = [...selected, ...params].flatMap(({ object, exported }) => [object, ...(exported?.recorded ?? [])]);
  const required = new Set(objects.flatMap((object) => requirementsOf(object, namespace)));
  return new Set([...selected, ...params, ...candidates.filter(({ object }) => required.has(requirementKey(object)))]);
}
