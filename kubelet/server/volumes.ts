/**
 * Reports the disk usage of a pod's PersistentVolumeClaims. Source: pkg/kubelet/server/stats parsePodVolumeStats, with
 * pkg/kubelet/metrics/collectors/volume_stats.go.
 */
import type { Pod } from "../../client/api.js";
import { claimOf } from "../volume-manager/volumes.js";
import type { KubeletHost } from "./host.js";

export interface VolumeStats {
  readonly time: string;
  readonly availableBytes: number;
  readonly capacityBytes: number;
  readonly usedBytes: number;
  readonly name: string;
  readonly pvcRef: { readonly name: string; readonly namespace: string };
}

export function collectVolumeStats(
  pod: Pod,
  time: string,
  volumeUsage: KubeletHost["volumeUsage"],
): readonly VolumeStats[] {
  const { namespace = "" } = pod.metadata;
  return (pod.spec.volumes ?? []).flatMap((volume) => {
    const claim = claimOf(pod, volume);
    if (claim === undefined) return [];
    const usage = volumeUsage(namespace, claim);
    if (!usage) return [];
    const { capacity, used } = usage;
    return [
      {
        time,
        availableBytes: Math.max(0, capacity - used),
        capacityBytes: capacity,
        usedBytes: used,
        name: volume.name,
        pvcRef: { name: claim, namespace },
      },
    ];
  });
}
