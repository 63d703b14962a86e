/** The mounts of a container. Source: kubelet_pods.go makeMounts. */

import type { Volume, VolumeMount } from "../../api/kinds/schema/api/core.v1.js";
import { quote } from "../../api/machinery/field.js";
import type { Pod } from "../../client/api.js";
import type { Mount } from "../../containers/contract/index.js";
import { normalizePath } from "../folders/links.js";
import { sharedEtcFile } from "../folders/paths.js";
import { kernelHostname, type PodHostname } from "../network/hostname.js";
import { buildHostsFile } from "../network/hosts-file.js";
import { buildResolvConf } from "../network/resolv-conf.js";
import { persistentVolumeOf, resolveFolderSource } from "../volume-manager/folder-sources.js";
import { isDeclaredReadOnly, isReadOnlyOnNode } from "../volume-manager/mount-settings.js";
import { isGenerated } from "../volume-manager/volumes.js";
import { expandReferences } from "./expand.js";
import type { ContainerStart } from "./start.js";
import { resolveVolumeSource } from "./volumes.js";

/** Whether the volume is read-only, whatever its mount says. */
const isReadOnly = ({ podEnv }: ContainerStart, volume: Volume): boolean =>
  isGenerated(volume) || isDeclaredReadOnly(volume) || isReadOnlyOnNode(volume, persistentVolumeOf(podEnv, volume));

const resolveSubPath = ({ subPath, subPathExpr }: VolumeMount, env: ReadonlyMap<string, string>): string =>
  subPathExpr ? expandReferences(subPathExpr, (name) => env.get(name)) : (subPath ?? "");

/**
 * Returns an error message if the mount's `subPath` or `subPathExpr` is invalid.
 * Sources: makeMounts, ExpandContainerVolumeMounts.
 */
export function validateMount(mount: VolumeMount, env: ReadonlyMap<string, string>): string | undefined {
  const missing = new Set<string>();
  // Expand only to collect the variables that are unset or empty.
  expandReferences(mount.subPathExpr ?? "", (name) => {
    if (!env.get(name)) missing.add(name);
    return "";
  });
  if (missing.size > 0) return `missing value for ${[...missing].sort().join(", ")}`;
  const path = resolveSubPath(mount, env);
  if (path.startsWith("/")) return `error SubPath \`${path}\` must not be an absolute path`;
  return path.split("/").includes("..") ? `unable to provision SubPath \`${path}\`: must not contain '..'` : undefined;
}

/**
 * Returns an error message if a symlink in the `subPath` points outside the volume, or if the `subPath` is missing in a
 * volume that the kubelet cannot write to.
 */
export function validateSubPath(
  start: ContainerStart,
  mount: VolumeMount,
  env: ReadonlyMap<string, string>,
): string | undefined {
  const path = resolveSubPath(mount, env);
  if (path === "") return undefined;
  const { podEnv, container } = start;
  const volume = podEnv.pod().spec.volumes?.find(({ name }) => name === mount.name);
  if (!volume || isGenerated(volume)) return undefined;
  const { folder } = resolveFolderSource(podEnv, volume);
  const subject = `volumeMount ${quote(mount.name)} of container ${quote(container.name)}`;
  if (!podEnv.folders.contains(folder, path)) return `failed to prepare subPath for ${subject}`;
  // The driver of an inline CSI volume would supply its files, and is not simulated.
  const canCreate = volume.csi !== undefined || !isReadOnlyOnNode(volume, persistentVolumeOf(podEnv, volume));
  if (canCreate || podEnv.folders.exists(folder, path)) return undefined;
  return `failed to create subPath directory for ${subject}`;
}

/**
 * Builds the mounts for the files in /etc that a pod's containers share. containerd makes its two files read-only
 * along with the root file system, but the kubelet always mounts `hosts` writable. Sources: kubelet_pods.go
 * makeHostsMount; containerd, internal/cri/server linuxContainerMounts.
 */
function managedFiles({ podEnv, container }: ContainerStart, hostname: PodHostname): Mount[] {
  const file = (name: string, content: (pod: Pod) => string): Mount => ({
    path: `/etc/${name}`,
    source: {
      kind: "file",
      content: () => content(podEnv.pod()),
      sharedPath: sharedEtcFile(podEnv, podEnv.pod(), name),
    },
  });
  const access = container.securityContext?.readOnlyRootFilesystem ? { readOnly: true } : {};
  return [
    file("hosts", (pod) => buildHostsFile(pod, hostname)),
    { ...file("hostname", (pod) => `${kernelHostname(pod, hostname)}\n`), ...access },
    { ...file("resolv.conf", (pod) => buildResolvConf(pod, podEnv.dns)), ...access },
  ];
}

/**
 * The directories that hold a simulated node's executables. Each shows the `subPath` of an image. Busybox supplies
 * programs that Debian's image lacks, such as `ps`.
 */
const NODE_EXECUTABLE_FOLDERS = [
  { folder: "bin", image: "debian", subPath: "usr/bin" },
  { folder: "usr/bin", image: "debian", subPath: "usr/bin" },
  { folder: "sbin", image: "busybox", subPath: "bin" },
];

/**
 * Returns mounts for the node's executables, which are not on its simulated disk. A container that mounts the node's
 * root needs them, for example for `chroot /host`.
 */
const nodeExecutableMounts = (mountPath: string): Mount[] =>
  NODE_EXECUTABLE_FOLDERS.map(({ folder, image, subPath }) => ({
    path: normalizePath(`${mountPath}/${folder}`),
    source: { kind: "image", image: `docker.io/library/${image}:latest` },
    subPath,
    readOnly: true,
  }));

/**
 * Resolves one entry of `volumeMounts`. A mount of the node's root is followed by mounts for the node's executables.
 */
function resolveVolumeMount(
  start: ContainerStart,
  mount: VolumeMount,
  volume: Volume,
  env: ReadonlyMap<string, string>,
): Mount[] {
  const subPath = resolveSubPath(mount, env);
  const readOnly = mount.readOnly || isReadOnly(start, volume);
  // A subPath mount does not receive updates of its ConfigMap or Secret.
  const source = resolveVolumeSource(start, volume, { receivesUpdates: subPath === "" });
  const path = normalizePath(mount.mountPath);
  const { mountPropagation: propagation = "None" } = mount;
  const settings = {
    ...(readOnly ? { readOnly } : {}),
    ...(subPath === "" ? {} : { subPath }),
    ...(propagation === "None" ? {} : { propagation }),
  };
  const resolved = { path, source, ...settings } as Mount;

  const isNodeRoot = volume.hostPath !== undefined && subPath === "" && normalizePath(volume.hostPath.path) === "/";
  return isNodeRoot ? [resolved, ...nodeExecutableMounts(path)] : [resolved];
}

/** Builds the mounts for entries of a container's `volumeMounts`. */
function buildVolumeMounts(
  start: ContainerStart,
  volumeMounts: readonly VolumeMount[],
  env: ReadonlyMap<string, string>,
): Mount[] {
  const volumes = new Map<string, Volume>(
    (start.podEnv.pod().spec.volumes ?? []).map((volume) => [volume.name, volume]),
  );
  return volumeMounts.flatMap((mount): Mount[] => {
    const volume = volumes.get(mount.name);
    return volume ? resolveVolumeMount(start, mount, volume, env) : [];
  });
}

/** Builds the mounts for a container's volumes, and for the generated files in /etc that no volume replaces. */
export function buildMounts(
  start: ContainerStart,
  env: ReadonlyMap<string, string>,
  hostname: PodHostname,
): readonly Mount[] {
  const mounts = buildVolumeMounts(start, start.container.volumeMounts ?? [], env);
  const usedPaths = new Set(mounts.map(({ path }) => path));
  return [...mounts, ...managedFiles(start, hostname).filter(({ path }) => !usedPaths.has(path))];
}
