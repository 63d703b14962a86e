/**
 * Finds the replica counts of the controllers of a budget's pods. Source: pkg/controller/disruption getExpectedScale
 * and its finders.
 */

import { groupOf, referenceNamesOf } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { DEPLOYMENTS, type OwnerReference, type Pod, REPLICA_SETS, type TypedResource } from "../../client/api.js";
import type { Client } from "../../client/client.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { sumBy } from "../runtime/collections.js";
import type { ServedResources } from "../runtime/served-resources.js";

interface ExpectedScale {
  /** The sum of the controllers' replica counts. */
  readonly total: number;
  /** Pods that no controller manages. */
  readonly unmanaged: readonly string[];
}

interface ControlledPod {
  readonly namespace: string;
  readonly name: string;
  readonly controller: OwnerReference;
}

/** A Deployment, or the Scale of any other controller. */
interface ScaledWorkload {
  readonly metadata: { readonly uid?: string };
  readonly spec?: { readonly replicas?: number };
}

const DEPLOYMENT_GROUPS = new Set(["apps", "extensions"]);
const ignoreNotFound = ignoreErrors(isNotFound);

/** Sets the unmanaged pods apart. Of the pods with the same controller reference, the first stands for all. */
function classifyPods(pods: readonly Pod[]): { managed: ControlledPod[]; unmanaged: string[] } {
  const byReference = new Map<string, ControlledPod>();
  const unmanaged: string[] = [];
  for (const pod of pods) {
    const { namespace = "", name = "" } = pod.metadata;
    const controller = controllerOf(pod);
    if (!controller) {
      unmanaged.push(name);
      continue;
    }
    const key = JSON.stringify([controller.apiVersion, controller.kind, controller.name, controller.uid]);
    if (!byReference.has(key)) byReference.set(key, { namespace, name, controller });
  }
  return { managed: [...byReference.values()], unmanaged };
}

/** Reads the Deployment that controls a pod through a ReplicaSet, if both references are intact. */
async function readDeployment(client: Client, pod: ControlledPod): Promise<ScaledWorkload | undefined> {
  async function follow<T extends ApiObject>(
    reference: OwnerReference | undefined,
    kind: string,
    resource: TypedResource<T>,
  ): Promise<T | undefined> {
    if (reference?.kind !== kind || !DEPLOYMENT_GROUPS.has(groupOf(reference.apiVersion))) return undefined;
    const owner = await client.resource(resource).get(pod.namespace, reference.name).catch(ignoreNotFound);
    return owner?.metadata.uid === reference.uid ? owner : undefined;
  }
  const replicaSet = await follow(pod.controller, "ReplicaSet", REPLICA_SETS);
  return replicaSet && follow(controllerOf(replicaSet), "Deployment", DEPLOYMENTS);
}

/** Reads the Scale of a pod's controller, or throws an error that says why there is none. */
async function readScale(client: Client, served: ServedResources, pod: ControlledPod): Promise<ScaledWorkload> {
  const { apiVersion, kind, name, uid } = pod.controller;
  const group = groupOf(apiVersion);
  const resource = served
    .list()
    .find((candidate) => candidate.group === group && referenceNamesOf(candidate).includes(kind));
  if (!resource)
    throw new Error(`no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(apiVersion)}`);

  const controllers = client.resource(resource);
  const scale = await controllers.getScale(pod.namespace, name).catch(ignoreNotFound);
  if (scale && scale.metadata.uid === uid) return scale;

  // NotFound can refer to the object or to its subresource.
  const lacksSubresource = !scale && (await controllers.get(pod.namespace, name).catch(ignoreNotFound));
  throw new Error(
    lacksSubresource
      ? `${resource.resource}${group && `.${group}`} does not implement the scale subresource`
      : `found no controllers for pod ${JSON.stringify(pod.name)}`,
  );
}

export function createScaleFinder(
  client: Client,
  served: ServedResources,
): (pods: readonly Pod[]) => Promise<ExpectedScale> {
  return async (pods) => {
    const { managed, unmanaged } = classifyPods(pods);
    const workloads = new Map<string | undefined, ScaledWorkload>();
    for (const pod of managed) {
      if (workloads.has(pod.controller.uid)) continue;
      const workload = (await readDeployment(client, pod)) ?? (await readScale(client, served, pod));
      workloads.set(workload.metadata.uid, workload);
    }
    return { total: sumBy([...workloads.values()], ({ spec }) => spec?.replicas ?? 0), unmanaged };
  };
}
