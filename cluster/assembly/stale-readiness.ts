/**
 * A fork and a restarted cluster have an API before their kubelets run. The stored status then shows the readiness of
 * real processes that no longer exist, so it is withdrawn before any client can read it.
 */

import type { ContainerStatus } from "../../api/kinds/schema/api/core.v1.js";
import { PODS, type Pod } from "../../client/api.js";
import { isPodReady, withPodCondition } from "../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createClient } from "../../client/index.js";
import { RESUMING_CONDITION, resumingState } from "../../kubelet/restore/real/condition.js";
import type { PlaneWith } from "../plane/types.js";

/** Returns the pod with these containers unready, if they run. Undefined if that changes nothing. */
function withoutReadiness(pod: Pod, names: readonly string[], now: number): Pod | undefined {
  const { conditions = [], containerStatuses = [], initContainerStatuses } = pod.status ?? {};
  const stale = [...(initContainerStatuses ?? []), ...containerStatuses].filter(
    ({ name, state }) => names.includes(name) && state?.running,
  );
  if (stale.length === 0 || !isPodReady(pod)) return undefined;
  const withdraw = (status: ContainerStatus): ContainerStatus =>
    stale.includes(status) ? { ...status, ready: false } : status;
  const unready = {
    status: "False",
    reason: "ContainersNotReady",
    message: `containers with unready status: [${stale.map(({ name }) => name).join(" ")}]`,
    lastTransitionTime: formatTimestamp(now),
  } as const;
  return {
    ...pod,
    status: {
      ...pod.status,
      conditions: conditions.map((condition) =>
        ["Ready", "ContainersReady"].includes(condition.type) ? { ...condition, ...unready } : condition,
      ),
      containerStatuses: containerStatuses.map(withdraw),
      ...(initContainerStatuses && { initContainerStatuses: initContainerStatuses.map(withdraw) }),
    },
  };
}

/** Tells the kubelet that the pod was ready. */
function withResumingCondition(pod: Pod, now: number): Pod {
  const conditions = withPodCondition(pod, { type: RESUMING_CONDITION, ...resumingState() }, formatTimestamp(now));
  return conditions ? { ...pod, status: { ...pod.status, conditions } } : pod;
}

export async function withdrawStaleReadiness({
  config,
  components: { pods },
  api: { server },
  time: { clock },
}: PlaneWith<"config" | "api" | "time" | "components">): Promise<void> {
  if (!pods || (pods.mappedImages.isEmpty && !pods.realRuntime)) return;
  const client = createClient(server.services, "system:apiserver", "kubelet", { isBootstrap: true }).resource<Pod>(
    PODS,
  );
  for (const pod of (await client.list("")).items) {
    const names = [...(pod.spec.initContainers ?? []), ...pod.spec.containers]
      .filter((container) => pods.mappedImages.isMapped(container.image ?? "") || pods.realImagesFor(pod, container))
      .map(({ name }) => name);
    const unready = withoutReadiness(pod, names, clock.now());
    if (!unready) continue;
    const changed = pods.realRuntime ? withResumingCondition(unready, clock.now()) : unready;
    // A cluster must start on a full disk. Its kubelet then corrects the status.
    await client
      .updateStatus(pod.metadata.namespace ?? "", changed)
      .catch((error) => config.log.warn({ error: String(error) }, "failed to mark a resumed pod as not ready"));
  }
}
