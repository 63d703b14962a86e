/**
 * Up to 1.11, `mockube nodes` made its StorageClass the default of a cluster that had no other. As long as that mark
 * stays, the cluster gives the class to every claim without one, and a claim's class cannot be changed.
 */
import { DEFAULT_CLASS_ANNOTATION, isDefaultClass } from "../../../api/kinds/storage/storageclass/default-class.js";
import { type ClusterApi, requireSuccess } from "../../../client/remote/cluster-api.js";
import type { StorageClass } from "../../../controllers/volume/api.js";
import { NODES_PROVISIONER } from "../../../controllers/volume/driver/models.js";
import { warn } from "../../output/print.js";

const CLASSES = "/apis/storage.k8s.io/v1/storageclasses";

/** A mark that the user has set has another field manager. */
function isMarkedByMockube(storageClass: StorageClass): boolean {
  const managers = (storageClass.metadata.managedFields ?? [])
    .filter(({ fieldsV1 }) => JSON.stringify(fieldsV1 ?? {}).includes(`"f:${DEFAULT_CLASS_ANNOTATION}"`))
    .map(({ manager }) => manager);
  return (
    storageClass.provisioner === NODES_PROVISIONER && isDefaultClass(storageClass) && managers.join() === "mockube"
  );
}

/** Only warns of a failure, because the nodes need no permission to change StorageClasses. */
export async function unmarkFormerDefault({ request }: ClusterApi): Promise<void> {
  const { items = [] }: { items?: StorageClass[] } = (await request("GET", CLASSES)).body;
  for (const { metadata } of items.filter(isMarkedByMockube)) {
    const patch = { metadata: { annotations: { [DEFAULT_CLASS_ANNOTATION]: null } } };
    const subject = `StorageClass ${metadata.name}`;
    await requireSuccess(request("PATCH", `${CLASSES}/${metadata.name}`, patch, "application/merge-patch+json")).then(
      () => warn(`${subject} is no longer the default, so new claims must name it. An earlier mockube had marked it`),
      (error: Error) =>
        warn(`${subject} is still the default, because an earlier mockube's mark cannot be removed: ${error.message}`),
    );
  }
}
