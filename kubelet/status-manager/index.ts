/** Writes the status of pods. Source: pkg/kubelet/status/status_manager.go. */

import type { Features } from "../../api/kinds/releases/types.js";
import type { PodStatus } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type { ResourceClient } from "../../client/client.js";
import type { ResourceClaim } from "../../client/helpers/resource-claims.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import type { PodRejection } from "../allocation/admission.js";
import type { Resizing } from "../allocation/resizing.js";
import { withClaimedDevices } from "../devices/claimed.js";
import type { PodRuntime } from "../runtime-manager/records.js";
import { podStatus, rejectedStatus } from "./status.js";
import type { TerminationCounts } from "./terminations.js";

interface StatusManagerOptions {
  /** A client with the identity of a node's kubelet. */
  client(node: string): Pick<ResourceClient<Pod>, "modify">;
  hostIP(node: string): string;
  now(): number;
  readonly features: Features;
  readonly resizing: Pick<Resizing, "podForStatus" | "addResizeStatus">;
  /** Looks up a ResourceClaim. */
  deviceClaim(namespace: string, name: string): ResourceClaim | undefined;
  readonly terminations?: Pick<TerminationCounts, "recordStatusChange"> | undefined;
}

export interface StatusManager {
  /** Writes the pod's status if it has changed since the last write. */
  sync(pod: Pod, runtime: PodRuntime): Promise<void>;
  /** Sets the pod's status to Failed, with the reason why its node rejected it. */
  reject(pod: Pod, runtime: PodRuntime, rejection: PodRejection): Promise<void>;
}

export function createStatusManager({
  client,
  hostIP,
  now,
  features,
  resizing,
  deviceClaim,
  terminations,
}: StatusManagerOptions): StatusManager {
  /** Writes a pod's status, calling `buildStatus` again after a conflict. */
  const write = async (
    pod: Pod,
    { uid, node }: PodRuntime,
    buildStatus: (current: Pod) => PodStatus,
  ): Promise<void> => {
    const { namespace = "", name = "" } = pod.metadata;
    // The pod may have been replaced by another with the same name.
    const change = (current: Pod): Pod | undefined =>
      current.metadata.uid === uid ? { ...current, status: buildStatus(current) } : undefined;
    await client(node).modify(namespace, name, change, { subresource: "status" });
  };

  const computeStatus = (current: Pod, runtime: PodRuntime): PodStatus => {
    const context = { hostIP: hostIP(runtime.node), now: formatTimestamp(now()), features };
    const status = podStatus(resizing.podForStatus(current, runtime), runtime, context);
    const claimOf = (name: string) => deviceClaim(runtime.namespace, name);
    return withClaimedDevices(resizing.addResizeStatus(status, current, runtime), current, claimOf);
  };

  return {
    async sync(pod, runtime) {
      if (!runtime.needsStatusWrite) return;
      // Clear the flag before writing, so that a change during the write triggers another write.
      runtime.needsStatusWrite = false;
      let statusChange: { readonly before: PodStatus | undefined; readonly after: PodStatus } | undefined;
      try {
        await write(pod, runtime, (current) => {
          statusChange = { before: current.status, after: computeStatus(current, runtime) };
          return statusChange.after;
        });
        if (statusChange) terminations?.recordStatusChange(runtime.node, statusChange.before, statusChange.after);
      } catch (error) {
        runtime.needsStatusWrite = true;
        throw error;
      }
    },
    reject: (pod, runtime, rejection) =>
      write(pod, runtime, (current) => rejectedStatus(current, rejection, formatTimestamp(now()))),
  };
}
