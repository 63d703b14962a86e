/** Turns the description of a process into runc's configuration. Source: the OCI runtime specification, config.md. */

import { existsSync, realpathSync } from "node:fs";
import path from "node:path";
import type { ContainerConfig } from "../../containers/contract/index.js";
import type { PlannedMount } from "../common/description.js";
import { createFiles } from "../common/files.js";
import { fstabLine, HostMounts } from "../common/host-mounts.js";
import { chooseCapabilities } from "./capabilities.js";
import type { ContainerCgroup } from "./cgroups/container.js";
import { CGROUP_ROOT } from "./cgroups/files.js";
import { planRuncDefaults } from "./crun.js";
import type { ImageDescription } from "./describe.js";
import type { IdRange, ImageHost } from "./host.js";

/** Exit code 64 means that only some mounts failed: older kernels hide `net.core` in a user namespace. */
const MOUNT_SYSCTLS = '"$0" -n --all --fstab "$1" || [ $? = 64 ]';

const PING_GROUPS = "net.ipv4.ping_group_range";
const MAX_PING_GROUP = 2 ** 31 - 1;

const RESTRICTED = ["nosuid", "noexec", "nodev"];
const SYSTEM_MOUNTS = [
  { destination: "/proc", type: "proc", options: RESTRICTED },
  { destination: "/dev", type: "tmpfs", options: ["nosuid", "mode=755", "size=65536k"] },
  {
    destination: "/dev/pts",
    type: "devpts",
    options: ["nosuid", "noexec", "newinstance", "ptmxmode=0666", "mode=0620", "gid=5"],
  },
  { destination: "/dev/mqueue", type: "mqueue", options: RESTRICTED },
  { destination: "/sys", type: "sysfs", options: [...RESTRICTED, "ro"] },
].map((mount) => ({ ...mount, source: mount.type }));

const CGROUP_MOUNT = { destination: CGROUP_ROOT, type: "cgroup", source: "cgroup", options: [...RESTRICTED, "ro"] };

/** Source: kubernetes.io, "Managing access to the /proc filesystem". */
const MASKED_IN_PROC = [
  "acpi",
  "asound",
  "kcore",
  "keys",
  "latency_stats",
  "sched_debug",
  "scsi",
  "timer_list",
  "timer_stats",
];
const READ_ONLY_IN_PROC = ["bus", "fs", "irq", "sys", "sysrq-trigger"];

interface BundleSettings {
  readonly config: Partial<ContainerConfig>;
  readonly host: ImageHost;
  readonly imageRoot: string;
  readonly cgroup?: ContainerCgroup | undefined;
  /** Mounts that replace files in /proc/sys. */
  readonly sysctlMounts?: readonly PlannedMount[];
  readonly hasTerminal: boolean;
  /** The process whose PID namespace the container joins, as runc sees it. */
  readonly joinedPid: number | undefined;
}

/** As with containerd, all groups may ping by default. The kernel refuses a range that ends beyond the mapped IDs. */
export function choosePingGroups(gids: readonly IdRange[], range = `0 ${MAX_PING_GROUP}`): string {
  const [, low, high] = /^\s*(\d+)\s+(\d+)\s*$/.exec(range)?.map(Number) ?? [];
  if (high === undefined || high > MAX_PING_GROUP) return range;
  const last = Math.max(...gids.map(({ first, count }) => first + count - 1));
  return low > last ? "1 0" : `${low} ${Math.min(high, last)}`;
}

function toRuntimeConfig(
  folder: string,
  description: ImageDescription,
  { config, host, imageRoot, cgroup, sysctlMounts, hasTerminal, joinedPid }: BundleSettings,
  hostMounts: HostMounts,
): object {
  const { argv, env, workingDir, user, mounts } = description;
  const capabilities = chooseCapabilities(config, host.isMachineRoot).map((name) => `CAP_${name}`);
  const defaults = host.tools.isCrun ? planRuncDefaults(description, imageRoot, path.join(folder, "root")) : undefined;
  // runc refuses mounts below /proc, so a hook makes them before runc changes the root.
  const mountSysctls = {
    path: "/bin/sh",
    args: ["sh", "-c", MOUNT_SYSCTLS, host.tools.mount, path.join(folder, "sysctls")],
  };
  const hooks = [...(defaults?.hooks ?? []), ...(sysctlMounts?.length ? [mountSysctls] : [])];
  const binds = [...mounts]
    .sort((a, b) => a.path.split("/").length - b.path.split("/").length)
    .map(({ path: destination, source, access }) => ({
      destination,
      source,
      type: "bind",
      options: ["rbind", ...(access === "read" ? hostMounts.readOnlyOptions(realpathSync(source)) : [])],
    }));
  return {
    ociVersion: "1.0.2",
    hostname: config.hostname,
    root: { path: "root", readonly: config.isRootReadOnly },
    process: {
      args: argv,
      env: Object.entries({ ...env, ...defaults?.env }).map(([name, value = ""]) => `${name}=${value}`),
      cwd: workingDir,
      user: { ...user, umask: 0o022 },
      terminal: hasTerminal,
      noNewPrivileges: config.noNewPrivileges,
      capabilities: { bounding: capabilities, effective: capabilities, permitted: capabilities },
    },
    mounts: [...SYSTEM_MOUNTS, ...(cgroup ? [CGROUP_MOUNT] : []), ...binds],
    hooks: hooks.length > 0 ? { createContainer: hooks } : undefined,
    linux: {
      ...cgroup?.toRuntimeConfig(config.limits?.() ?? {}),
      // For runc, process 1 is the holder of the pod's namespaces.
      namespaces: [
        { type: "mount" },
        { type: "uts" },
        { type: "pid", path: joinedPid && `/proc/${joinedPid}/ns/pid` },
        { type: "network", path: "/proc/1/ns/net" },
        { type: "ipc", path: "/proc/1/ns/ipc" },
        ...(cgroup ? [{ type: "cgroup" }] : []),
      ],
      sysctl: {
        ...Object.fromEntries(config.sysctls ?? []),
        [PING_GROUPS]: choosePingGroups(host.gids, config.sysctls?.get(PING_GROUPS)),
      },
      maskedPaths: [...MASKED_IN_PROC.map((name) => `/proc/${name}`), "/sys/firmware"],
      readonlyPaths: READ_ONLY_IN_PROC.map((name) => `/proc/${name}`),
    },
  };
}

export function writeBundle(folder: string, description: ImageDescription, settings: BundleSettings): void {
  const hostMounts = new HostMounts();
  const inBundle = (name: string): string => path.join(folder, name);
  const layers = ["lowerdir=image", "upperdir=upper", "workdir=work", "userxattr", "volatile"];
  const protectsCgroups = !settings.cgroup && existsSync(CGROUP_ROOT);
  const sysctls = (settings.sysctlMounts ?? []).map(({ path: file, source, access }) => {
    const options = access === "read" ? hostMounts.readOnlyOptions(realpathSync(source)) : [];
    return fstabLine(source, inBundle(`root${file}`), ["bind", ...options]);
  });
  const fstab = [
    fstabLine("overlay", inBundle("root"), layers, "overlay"),
    ...(protectsCgroups ? hostMounts.bindReadOnly(CGROUP_ROOT, inBundle("cgroups")) : []),
  ];
  createFiles([
    ...description.files,
    ...["root", "upper", "work", ...(protectsCgroups ? ["cgroups"] : [])].map((name) => ({
      path: inBundle(name),
      mode: 0o755,
    })),
    { path: inBundle("image"), linkTo: settings.imageRoot },
    { path: inBundle("fstab"), text: fstab.join("") },
    { path: inBundle("sysctls"), text: sysctls.join("") },
    { path: inBundle("config.json"), text: JSON.stringify(toRuntimeConfig(folder, description, settings, hostMounts)) },
  ]);
}
