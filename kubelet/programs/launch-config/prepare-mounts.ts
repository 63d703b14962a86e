/**
 * The changes to files that the kubelet and runc make when a container starts. Its program may start much later or
 * never, so the changes that others can see are made here. Source: kubelet_pods.go makeMounts.
 */

import { posix } from "node:path";
import { isSidecar } from "../../../api/kinds/core/pod/visit.js";
import type { Container, VolumeMount } from "../../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../../client/api.js";
import type { Containers } from "../../../containers/container.js";
import { canonicalImage } from "../../identity.js";
import { isDeclaredReadOnly } from "../../volume-manager/mount-settings.js";
import { isGenerated, isStoredWithPod } from "../../volume-manager/volumes.js";
import type { PodEnvironment } from "../types.js";
import { buildEnvironment } from "./environment.js";
import { normalizePath, sharedEtcFile } from "./folders.js";
import { mountPointErrorMessage, validateMountpoints } from "./mount-point.js";
import { buildVolumeMounts } from "./mounts.js";
import { takeStartSnapshot } from "./start.js";

export type MountRuntime = Pick<Containers, "imageFileKind" | "createMountPoints" | "resetSharedFile">;

const hasSubPath = ({ subPath, subPathExpr }: VolumeMount): boolean => Boolean(subPath || subPathExpr);

/** Pairs each nested mount with the nearest mount that contains it. */
function findNestedMounts(mounts: readonly VolumeMount[]): { outer: VolumeMount; inner: VolumeMount }[] {
  if (mounts.length < 2) return [];
  const byPath = new Map(mounts.map((mount) => [normalizePath(mount.mountPath), mount]));
  return [...byPath].flatMap(([path, inner]) => {
    for (let parent = posix.dirname(path); parent !== "/"; parent = posix.dirname(parent)) {
      const outer = byPath.get(parent);
      if (outer) return { outer, inner };
    }
    return [];
  });
}

/** The names of the volumes that the pod's other containers can use while this container runs, or afterwards. */
function volumesOfPeers({ spec }: Pod, container: Container): ReadonlySet<string> {
  const { initContainers = [], containers, ephemeralContainers = [] } = spec;
  const isInitializing = initContainers.some(({ name }) => name === container.name);
  const peers = [...(isInitializing ? initContainers : initContainers.filter(isSidecar)), ...containers];
  return new Set(
    [...peers, ...ephemeralContainers]
      .filter(({ name }) => name !== container.name)
      .flatMap(({ volumeMounts = [] }) => volumeMounts.map(({ name }) => name)),
  );
}

/**
 * Selects the mounts that cannot wait for the container's program: those that create a folder that another container
 * or pod can see, and those that need a mount point in a read-only volume. Most containers have none.
 */
function selectUrgentMounts(pod: Pod, container: Container): VolumeMount[] {
  const { volumeMounts = [] } = container;
  const nested = findNestedMounts(volumeMounts);
  if (nested.length === 0 && !volumeMounts.some(hasSubPath)) return [];

  const peerVolumes = volumesOfPeers(pod, container);
  const shared = new Set<string>();
  const readOnly = new Set<string>();
  for (const volume of pod.spec.volumes ?? []) {
    if (isGenerated(volume) || isDeclaredReadOnly(volume)) readOnly.add(volume.name);
    if (!isGenerated(volume) && (!isStoredWithPod(volume) || peerVolumes.has(volume.name))) shared.add(volume.name);
  }

  const urgent = new Set(volumeMounts.filter((mount) => hasSubPath(mount) && shared.has(mount.name)));
  for (const { outer, inner } of nested) {
    if (outer.readOnly || readOnly.has(outer.name) || shared.has(outer.name)) urgent.add(outer).add(inner);
  }
  return volumeMounts.filter((mount) => urgent.has(mount));
}

/** The kubelet writes the pod's hosts file anew for each container that uses it. Source: ensureHostsFile. */
function rewriteHostsFile(pod: Pod, container: Container, podEnv: PodEnvironment, containers: MountRuntime): void {
  if (container.volumeMounts?.some(({ mountPath }) => mountPath === "/etc/hosts")) return;
  containers.resetSharedFile(sharedEtcFile(podEnv, pod, "hosts"));
}

/** Prepares the mounts of a container that is starting. Returns runc's error message if one of them fails. */
export function prepareMounts(
  pod: Pod,
  container: Container,
  podEnv: PodEnvironment,
  containers: MountRuntime,
): string | undefined {
  rewriteHostsFile(pod, container, podEnv, containers);
  const conflict = validateMountpoints(pod, container, podEnv, containers);
  if (conflict !== undefined) return conflict;

  const urgent = selectUrgentMounts(pod, container);
  if (urgent.length === 0) return undefined;
  const start = { ...takeStartSnapshot(pod, container, podEnv), container, podEnv };
  const env = urgent.some((mount) => mount.subPathExpr) ? buildEnvironment(start) : new Map<string, string>();
  const mounts = buildVolumeMounts(start, urgent, env);
  const failure = containers.createMountPoints(canonicalImage(container.image ?? ""), mounts);
  return failure && mountPointErrorMessage(pod, container, podEnv, failure.place, failure.message);
}
