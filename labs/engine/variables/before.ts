/**
 * The variable `before`: the UIDs of a check's objects when its step began. They are kept in the cluster, like the
 * progress, so they survive a restart and a reset restores them.
 */
import { createHash } from "node:crypto";
import type { ApiObject } from "../../../api/kinds/object.js";
import { type ClusterApi, requireSuccess } from "../../../client/remote/cluster-api.js";

const NAME = "mockube-lab-uids";
const CONFIG_MAP_PATH = `/api/v1/namespaces/kube-system/configmaps/${NAME}`;

/** A lab may be edited while it is in progress, so a record belongs to a `get`, not to the position of a check. */
const keyOf = (step: number, get: string): string =>
  `${step}-${createHash("sha256").update(get).digest("hex").slice(0, 12)}`;

/** Records the result of each `get`, which is undefined if it found nothing. */
export async function saveUids(api: ClusterApi, step: number, results: ReadonlyMap<string, unknown>): Promise<void> {
  const data: Record<string, string> = {};
  for (const [get, result] of results) {
    const objects = result ? ((result as { items?: ApiObject[] }).items ?? [result as ApiObject]) : [];
    data[keyOf(step, get)] = objects.map(({ metadata }) => metadata.uid).join(" ");
  }
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: NAME }, data };
  // a manager for each step, because the tasks of an exam are all in progress at once
  const route = `${CONFIG_MAP_PATH}?fieldManager=mockube-lab-${step}&force=true`;
  await requireSuccess(api.ask("PATCH", route, object, "application/apply-patch+yaml"));
}

/**
 * Returns the UIDs recorded when a step began. Returns undefined if the learner deleted the record, or an earlier
 * release wrote none.
 */
export async function savedUids(api: ClusterApi, step: number, get: string): Promise<string[] | undefined> {
  const { body } = await api.ask("GET", CONFIG_MAP_PATH);
  return body.data?.[keyOf(step, get)]?.split(" ").filter(Boolean);
}
