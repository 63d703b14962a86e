import { DEFAULT_CLASS_ANNOTATION } from "../../api/kinds/storage/storageclass/default-class.js";
import type { Client } from "../../client/client.js";
import { ignoreErrors, isAlreadyExists } from "../../client/errors.js";
import { CLASSES, type StorageClass } from "../../controllers/volume/api.js";
import { NODES_PROVISIONER } from "../../controllers/volume/driver/models.js";

/**
 * Creates the StorageClass for volumes on simulated nodes, unless it exists. If the cluster has no other StorageClass,
 * the new one is marked as the default, so that claims that name no class get volumes.
 */
export async function ensureStorageClass(client: Client, name: string): Promise<void> {
  const classes = client.resource<StorageClass>(CLASSES);
  const { items } = await classes.list("");
  if (items.some(({ metadata }) => metadata.name === name)) return;
  const storageClass: StorageClass = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name, ...(items.length === 0 ? { annotations: { [DEFAULT_CLASS_ANNOTATION]: "true" } } : {}) },
    provisioner: NODES_PROVISIONER,
    reclaimPolicy: "Delete",
    // Wait for the first pod, so that the volume is provisioned on that pod's node.
    volumeBindingMode: "WaitForFirstConsumer",
  };
  await classes.create("", storageClass).catch(ignoreErrors(isAlreadyExists));
}
