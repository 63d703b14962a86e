/**
 * Provides the `before` variable, which holds the UIDs of a check's objects at the start of its step. The UIDs are
 * stored in the cluster, so they survive restarts and resets.
 */
import { createHash } from "node:crypto";
import type { ApiObject } from "../../../api/kinds/object.js";
import { type ClusterApi, requireSuccess } from "../../../client/remote/cluster-api.js";

const CONFIG_MAP_NAME = "mockube-lab-uids";
const CONFIG_MAP_PATH = `/api/v1/namespaces/kube-system/configmaps/${CONFIG_MAP_NAME}`;

/**
 * Builds the ConfigMap key for a check's UIDs. It uses a hash of the check's `get` arguments rather than the check's
 * index, because the lab may be edited while a learner is working on it.
 */
const keyOf = (step: number, getArgs: string): string =>
  `${step}-${createHash("sha256").update(getArgs).digest("hex").slice(0, 12)}`;

/** Returns the objects in a result of `kubectl get`, which is a list, a single object or nothing. */
function objectsIn(result: unknown): ApiObject[] {
  if (!result) return [];
  return (result as { items?: ApiObject[] }).items ?? [result as ApiObject];
}

/**
 * Saves the UIDs of a step's objects. `results` maps each check's `kubectl get` arguments to the returned object or
 * list, or to undefined if nothing was found.
 */
export async function saveUids(api: ClusterApi, step: number, results: ReadonlyMap<string, unknown>): Promise<void> {
  const data: Record<string, string> = {};
  for (const [getArgs, result] of results) {
    const uids = objectsIn(result).map(({ metadata }) => metadata.uid);
    data[keyOf(step, getArgs)] = uids.join(" ");
  }
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: CONFIG_MAP_NAME }, data };
  // Use one field manager per step, so that one exam task's apply does not remove another's records.
  const route = `${CONFIG_MAP_PATH}?fieldManager=mockube-lab-${step}&force=true`;
  await requireSuccess(api.request("PATCH", route, object, "application/apply-patch+yaml"));
}

/**
 * Returns the UIDs recorded when a step began. Returns undefined if the learner deleted the record, or the step
 * began without one.
 */
export async function savedUids(api: ClusterApi, step: number, getArgs: string): Promise<string[] | undefined> {
  const { body } = await api.request("GET", CONFIG_MAP_PATH);
  return body.data?.[keyOf(step, getArgs)]?.split(" ").filter(Boolean);
}
