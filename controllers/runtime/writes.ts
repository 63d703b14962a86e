/** Writes that several controllers make. */

import type { ApiObject, Pod } from "../../client/api.js";
import type { ResourceClient } from "../../client/client.js";
import { ignoreErrors, isConflict, isNotFound } from "../../client/errors.js";
import { withPodCondition } from "../../client/helpers/pod-util.js";

/**
 * Changes an object, unless another one has its name now. `change` returns undefined for no change. `subresource`: as
 * in `ResourceClient.modify`.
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
 * Deletes a pod whose status says why. A pod that is gone already is no error. `now` is RFC 3339. Source:
 * addConditionAndDeletePod.
 */
export async function addConditionAndDeletePod(
  pods: ResourceClient<Pod>,
  pod: Pod,
  reason: string,
  message: string,
  now: string,
): Promise<void> {
  const why = { type: "DisruptionTarget", status: "True", reason, message };
  const condemned = (current: Pod): Pod | undefined => {
    const conditions = withPodCondition(current, why, now);
    return conditions && { ...current, status: { ...current.status, conditions } };
  };
  const { namespace = "", name = "", uid } = pod.metadata;
  await modifyIfSameUid(pods, pod, condemned, "status")
    .then(() => pods.delete(namespace, name, { preconditions: { uid } }))
    .catch(ignoreErrors(isNotFound, isConflict));
}
