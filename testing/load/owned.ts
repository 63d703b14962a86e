/** Finds and deletes only the objects that `mockube load` has created. */
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterApi } from "../../client/remote/cluster-api.js";
import { collectionPath, type ResourceDescription } from "../../cluster/copies/import-export/discovery.js";
import { UserError } from "../../host/user-error.js";
import { LOAD_LABEL } from "./description.js";

/** An object that this run or an earlier one has created. */
export interface OwnedObject {
  readonly path: string;
  readonly uid: string;
}

/** The Namespace resource. */
export const NAMESPACES: ResourceDescription = {
  apiVersion: "v1",
  kind: "Namespace",
  name: "namespaces",
  namespaced: false,
  verbs: [],
  hasStatus: true,
};

/**
 * Lists the cluster-scoped objects that carry a load's label, namespaces first. Namespaced objects are left out,
 * because they are deleted with their namespace.
 */
export async function listOwnedObjects(
  api: ClusterApi,
  name: string,
  resources: readonly ResourceDescription[],
): Promise<OwnedObject[]> {
  const objects: OwnedObject[] = [];
  const otherClusterScoped = resources.filter((resource) => !resource.namespaced && resource.name !== NAMESPACES.name);
  const labelSelector = encodeURIComponent(`${LOAD_LABEL}=${name}`);
  for (const resource of [NAMESPACES, ...otherClusterScoped]) {
    const { code, body } = await api.request("GET", `${collectionPath(resource)}?labelSelector=${labelSelector}`);
    if (code !== 200) throw new UserError(body.message);
    for (const { metadata } of body.items ?? [])
      objects.push({ path: `${collectionPath(resource)}/${encodeURIComponent(metadata.name)}`, uid: metadata.uid });
  }
  return objects;
}

/**
 * Deletes the objects, waits until they are gone, and returns how many were deleted. Objects that were recreated under
 * the same name are kept.
 */
export async function removeOwned(
  api: ClusterApi,
  owned: readonly OwnedObject[],
  signal: AbortSignal,
): Promise<number> {
  const terminating: OwnedObject[] = [];
  for (const object of owned) {
    const options = {
      kind: "DeleteOptions",
      apiVersion: "v1",
      propagationPolicy: "Background",
      preconditions: { uid: object.uid },
    };
    const { code, body } = await api.request("DELETE", object.path, options);
    if (code < 300) terminating.push(object);
    else if (code !== 404 && code !== 409) throw new UserError(body.message);
  }

  for (const { path, uid } of terminating) {
    while (!signal.aborted) {
      const { code, body } = await api.request("GET", path);
      if (code !== 200 || body.metadata.uid !== uid) break;
      await sleep(200, undefined, { signal }).catch(() => {});
    }
  }
  return terminating.length;
}

/** How long to wait for a new namespace's default ServiceAccount, which pods need. Some clusters never create it. */
const SERVICE_ACCOUNT_TIMEOUT_MS = 5000;

/** Creates a namespace, and waits until it accepts pods. Returns undefined if the namespace already exists. */
export async function createNamespace(api: ClusterApi, name: string, load: string): Promise<OwnedObject | undefined> {
  const { code, body } = await api.request("POST", collectionPath(NAMESPACES), {
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name, labels: { [LOAD_LABEL]: load } },
  });
  if (code === 409) return undefined;
  if (code >= 300) throw new UserError(body.message);

  const path = `${collectionPath(NAMESPACES)}/${name}`;
  const startedAt = performance.now();
  while (performance.now() - startedAt < SERVICE_ACCOUNT_TIMEOUT_MS) {
    const serviceAccountResponse = await api.request("GET", `${path}/serviceaccounts/default`);
    if (serviceAccountResponse.code !== 404) break;
    await sleep(50);
  }
  return { path, uid: body.metadata.uid };
}
