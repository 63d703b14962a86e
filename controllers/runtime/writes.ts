/** Write operations that are shared by several controllers. */

import type { ApiObject, Pod } from "../../client/api.js";
import type { ResourceClient } from "../../client/client.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { withPodCondition } from "../../client/helpers/pod-util.js";

/**
 * Modifies an object, unless it has been replaced by one with another UID. `change` returns undefined for no change.
 */
export function modifyIfSameUid<T extends ApiObject>(
  resource: ResourceClient<T>,
  { metadata: { namespace = "", name = "", uid } }: T,
  change: (current: T) => T | undefined,
  subresource = "",
): Promise<T> {
  return resource.modify(namespace, name, (current) => (current.metadata.uid === uid ? change(current) : undefined), {
    subresource,
  });
}

/**
 * Adds the DisruptionTarget condition to a pod, then deletes the pod. A pod that is already gone is no error. `now`
 * is an RFC 3339 timestamp. Source: addConditionAndDeletePod.
 */
export async function addConditionAndDeletePod(
  pods: ResourceClient<Pod>,
  pod: Pod,
  reason: string,
  message: string,
  now: string,
): Promise<void> {
  const condition = { type: "DisruptionTarget", status: "True", reason, message };
  const withDisruptionCondition = (current: Pod): Pod | undefined => {
    const conditions = withPodCondition(current, condition, now);
    return conditions && { ...current, status: { ...current.status, conditions } };
  };
  const { namespace = "", name = "", uid } = pod.metadata;
  await modifyIfSameUid(pods, pod, withDisruptionCondition, "status")
    .then(() => pods.delete(namespace, name, { preconditions: { uid } }))
    .catch(ignoreErrors(isNotFound));
}
