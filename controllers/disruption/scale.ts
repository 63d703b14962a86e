/**
 * Finds the replica counts of the controllers of a budget's pods. Source: pkg/controller/disruption getExpectedScale
 * and its finders.
 */

import { groupOf } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { TypedResource } from "../../client/api.js";
import { DEPLOYMENTS, type OwnerReference, type Pod, REPLICA_SETS } from "../../client/api.js";
import type { Client } from "../../client/client.js";
import { isNotFound } from "../../client/errors.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import type { ServedResources } from "../runtime/served-resources.js";

interface ExpectedScale {
  /** The sum of the controllers' replica counts. */
  readonly total: number;
  /** Pods that no controller manages. */
  readonly unmanaged: readonly string[];
}

interface ControllerScale {
  readonly uid: string;
  readonly replicas: number;
}

async function ignoreNotFound<T>(run: () => Promise<T>): Promise<T | undefined> {
  try {
    return await run();
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}

const refersToAppsKind = (ref: OwnerReference, kind: string): boolean =>
  ref.kind === kind && ["apps", "extensions"].includes(groupOf(ref.apiVersion));

/** Fetches the object of an owner reference. Returns undefined if it is missing or has another UID. */
async function getOwner<T extends ApiObject>(
  client: Client,
  resource: TypedResource<T>,
  namespace: string,
  { name, uid }: OwnerReference,
): Promise<T | undefined> {
  const found = await ignoreNotFound(() => client.resource(resource).get(namespace, name));
  return found?.metadata.uid === uid ? found : undefined;
}

/** The scale of the Deployment that owns a ReplicaSet, if there is one. */
async function owningDeploymentScale(
  client: Client,
  ref: OwnerReference,
  namespace: string,
): Promise<ControllerScale | undefined> {
  if (!refersToAppsKind(ref, "ReplicaSet")) return undefined;
  const set = await getOwner(client, REPLICA_SETS, namespace, ref);
  const ownerRef = set && controllerOf(set);
  if (!ownerRef || !refersToAppsKind(ownerRef, "Deployment")) return undefined;
  const deployment = await getOwner(client, DEPLOYMENTS, namespace, ownerRef);
  return deployment && { uid: ownerRef.uid, replicas: deployment.spec?.replicas ?? 0 };
}

async function readScaleSubresource(
  client: Client,
  served: ServedResources,
  ref: OwnerReference,
  namespace: string,
): Promise<ControllerScale | undefined> {
  const group = groupOf(ref.apiVersion);
  const version = ref.apiVersion.slice(group ? group.length + 1 : 0);
  const resource = served.list().find((resource) => resource.group === group && resource.kind === ref.kind);
  if (!resource)
    throw new Error(
      `no matches for kind ${JSON.stringify(ref.kind)} in version ${JSON.stringify(group ? `${group}/${version}` : version)}`,
    );

  const scale = await ignoreNotFound(() => client.resource(resource).getScale(namespace, ref.name));
  if (scale) return scale.metadata.uid === ref.uid ? { uid: ref.uid, replicas: scale.spec?.replicas ?? 0 } : undefined;

  // NotFound is ambiguous here, so check whether the object is missing or its kind has no scale subresource.
  if (!(await ignoreNotFound(() => client.resource(resource).get(namespace, ref.name)))) return undefined;
  throw new Error(
    `${group ? `${resource.resource}.${group}` : resource.resource} does not implement the scale subresource`,
  );
}

export function createScaleFinder(
  client: Client,
  served: ServedResources,
): (pods: readonly Pod[]) => Promise<ExpectedScale> {
  return async (pods) => {
    const scales = new Map<string, number>();
    const unmanaged: string[] = [];
    for (const pod of pods) {
      const ref = controllerOf(pod);
      if (!ref) unmanaged.push(pod.metadata.name ?? "");
      if (!ref || scales.has(ref.uid)) continue;
      const namespace = pod.metadata.namespace ?? "";
      const found =
        (await owningDeploymentScale(client, ref, namespace)) ??
        (await readScaleSubresource(client, served, ref, namespace));
      if (!found) throw new Error(`found no controllers for pod ${JSON.stringify(pod.metadata.name)}`);
      scales.set(found.uid, found.replicas);
    }
    return { total: [...scales.values()].reduce((sum, n) => sum + n, 0), unmanaged };
  };
}
