/**
 * The changes to files that the kubelet and runc make when a container starts. Its program may start much later or
 * never, so the changes that others can see, and those that can fail, are made here. Source: kubelet_pods.go makeMounts.
 */

import type { Container, VolumeMount } from "../../api/kinds/schema/api/core.v1.js";
import { isWithin } from "../../api/machinery/paths.js";
import type { Pod } from "../../client/api.js";
import type { Containers } from "../../containers/contract/index.js";
import { normalizePath } from "../folders/links.js";
import { emptyDirFolder, sharedEtcFile } from "../folders/paths.js";
import { computePodHostname } from "../network/hostname.js";
import { buildHostsFile } from "../network/hosts-file.js";
import { TOKEN_MOUNT } from "../placeholder/ports.js";
import { resolveImage } from "../pod/identity.js";
import { buildBaseConfig } from "./index.js";
import { setUpErrorMessage } from "./mount-point.js";
import type { PodEnvironment } from "./pod-environment.js";
import { takeStartSnapshot } from "./start.js";

type MountRuntime = Pick<Containers, "lookUpFolder" | "tryFileSystem" | "resetSharedFile">;

const DEFAULT_TERMINATION_LOG = "/dev/termination-log";
/** Where every container may have a mount. In most images, /var/run is a link to /run. */
const RESERVED_PATHS = [
  ...["/dev", "/proc", "/sys", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf"],
  ...[TOKEN_MOUNT, TOKEN_MOUNT.replace("/var", "")],
];

const overlap = (a: string, b: string): boolean => a === "/" || isWithin(a, b) || b.startsWith(`${a}/`);

/**
 * Whether setting up the container's file system can neither fail nor change a volume: whole volumes are mounted side by
 * side, on folders of the image or on new ones. This is true of most containers.
 */
function hasPlainMounts({ spec }: Pod, container: Container, { lookUpFolder }: MountRuntime): boolean {
  const { image = "", volumeMounts = [], workingDir, terminationMessagePath = DEFAULT_TERMINATION_LOG } = container;
  if (workingDir || terminationMessagePath !== DEFAULT_TERMINATION_LOG) return false;
  const mounts = volumeMounts.filter(({ mountPath, subPath }) => mountPath !== TOKEN_MOUNT || subPath);
  if (mounts.length === 0) return true;

  const paths = mounts.map(({ mountPath }) => normalizePath(mountPath));
  const mayBeFile = ({ name }: VolumeMount): boolean => {
    const hostPath = spec.volumes?.find((volume) => volume.name === name)?.hostPath;
    return hostPath !== undefined && !hostPath.type?.startsWith("Directory");
  };
  return mounts.every((mount, i) => {
    if (mount.subPath || mount.subPathExpr) return false;
    if ([...RESERVED_PATHS, ...paths.slice(i + 1)].some((other) => overlap(paths[i], other))) return false;
    const target = lookUpFolder(resolveImage(image).reference, paths[i]);
    return target === "missing" || (target === "folder" && !mayBeFile(mount));
  });
}

/** The folders of the emptyDirs that only this container mounts, and that need not exist until its program starts. */
function findUnusedFolders(pod: Pod, container: Container, podEnv: PodEnvironment): string[] {
  const { initContainers = [], containers, ephemeralContainers = [], volumes = [] } = pod.spec;
  const others = [...initContainers, ...containers, ...ephemeralContainers].filter(
    ({ name }) => name !== container.name,
  );
  const shared = new Set(others.flatMap(({ volumeMounts = [] }) => volumeMounts.map(({ name }) => name)));
  return volumes
    .filter(({ name, emptyDir }) => emptyDir && !shared.has(name))
    .map(({ name }) => emptyDirFolder(podEnv, pod, name))
    .filter((folder) => !podEnv.folders.exists(folder, ""));
}

/** The kubelet writes the pod's hosts file anew for each container that uses it. Source: ensureHostsFile. */
function rewriteHostsFile(pod: Pod, container: Container, podEnv: PodEnvironment, containers: MountRuntime): void {
  if (container.volumeMounts?.some(({ mountPath }) => mountPath === "/etc/hosts")) return;
  containers.resetSharedFile({
    kind: "file",
    content: () => buildHostsFile(podEnv.pod(), computePodHostname(pod, podEnv.dns.domain)),
    sharedPath: sharedEtcFile(podEnv, pod, "hosts"),
  });
}

/** Prepares the mounts of a container that is starting. Returns runc's error message if one of them fails. */
export function prepareMounts(
  pod: Pod,
  container: Container,
  podEnv: PodEnvironment,
  containers: MountRuntime,
  isForeign: (mountPath: string) => boolean,
): string | undefined {
  rewriteHostsFile(pod, container, podEnv, containers);
  if (hasPlainMounts(pod, container, containers)) return undefined;
  const config = buildBaseConfig({ ...takeStartSnapshot(pod, container, podEnv), container, podEnv });
  const scratch = findUnusedFolders(pod, container, podEnv);
  const mounts = config.mounts.map(({ source, ...mount }) => ({
    ...mount,
    source: source.kind === "folder" && scratch.includes(source.folder) ? { ...source, isScratch: true } : source,
  }));
  const failure = containers.tryFileSystem({ ...config, mounts, isForeign });
  return failure && setUpErrorMessage(pod, container, podEnv, failure);
}
