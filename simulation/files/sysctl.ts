/** `/proc/sys`: the kernel settings that scripts and programs read. */

import type { RandomStream } from "../../api/machinery/random-stream.js";
import type { SharedSysctls } from "../../containers/contract/index.js";
import { generatedFile, generatedFolder } from "./generated.js";
import type { FileTreeNode, FolderNode } from "./node.js";

/** The kernel version that the nodes report. */
export const KERNEL_RELEASE = "6.12.0";

/** Default sysctl values, as in a container on a new containerd node. */
const SETTINGS: Readonly<Record<string, string>> = {
  "fs.file-max": "9223372036854775807",
  "fs.inotify.max_user_instances": "8192",
  "fs.inotify.max_user_watches": "524288",
  "kernel.msgmax": "8192",
  "kernel.msgmnb": "16384",
  "kernel.msgmni": "32000",
  "kernel.osrelease": KERNEL_RELEASE,
  "kernel.ostype": "Linux",
  "kernel.pid_max": "4194304",
  "kernel.sem": "32000\t1024000000\t500\t32000",
  "kernel.shm_rmid_forced": "0",
  "kernel.shmall": "18446744073692774399",
  "kernel.shmmax": "18446744073692774399",
  "kernel.shmmni": "4096",
  "net.core.somaxconn": "4096",
  "net.ipv4.ip_forward": "1",
  "net.ipv4.ip_local_port_range": "32768\t60999",
  "net.ipv4.ip_local_reserved_ports": "",
  "net.ipv4.ip_unprivileged_port_start": "0",
  "net.ipv4.ping_group_range": "0\t2147483647",
  "net.ipv4.tcp_fin_timeout": "60",
  "net.ipv4.tcp_keepalive_intvl": "75",
  "net.ipv4.tcp_keepalive_probes": "9",
  "net.ipv4.tcp_keepalive_time": "7200",
  "net.ipv4.tcp_rmem": "4096\t131072\t6291456",
  "net.ipv4.tcp_syncookies": "1",
  "net.ipv4.tcp_wmem": "4096\t16384\t4194304",
  "vm.max_map_count": "1048576",
  "vm.overcommit_memory": "1",
  "vm.swappiness": "60",
};
const NAMES = [...Object.keys(SETTINGS), "kernel.hostname", "kernel.random.uuid"];

interface KernelSettings {
  readonly hostname: string;
  readonly random: RandomStream;
  /** Sysctl values that override the defaults. */
  readonly sysctls?: Map<string, string>;
  readonly sharedSysctls?: SharedSysctls | undefined;
  /** Only a privileged container may change sysctls. */
  readonly isPrivileged?: boolean;
}

/** Creates the folder of the sysctls whose names start with `prefix`. */
export function sysctlFolder(kernel: KernelSettings, prefix = ""): FolderNode {
  const { hostname, sysctls = new Map<string, string>(), sharedSysctls, isPrivileged } = kernel;
  const readSetting = (name: string): string => {
    if (name === "kernel.random.uuid") return kernel.random.uuid();
    return sysctls.get(name) ?? sharedSysctls?.get(name) ?? (name === "kernel.hostname" ? hostname : SETTINGS[name]);
  };
  const writeSetting = (name: string, text: string): void => {
    // The parts of a value are separated by tabs.
    sysctls.set(name, text.trim().replace(/\s+/g, "\t"));
    sharedSysctls?.set(name, text.trim());
  };

  /** Returns the folder entry that leads to a setting: either the setting's file, or the next subfolder. */
  const entryFor = (name: string): [childName: string, node: FileTreeNode] => {
    const [childName, ...descendants] = name.slice(prefix.length).split(".");
    if (descendants.length > 0) return [childName, sysctlFolder(kernel, `${prefix}${childName}.`)];
    const change = isPrivileged ? (text: string) => writeSetting(name, text) : undefined;
    return [childName, generatedFile(() => `${readSetting(name)}\n`, { mode: 0o644, change })];
  };

  return generatedFolder(() => {
    const names = [...new Set([...NAMES, ...sysctls.keys()])].filter((name) => name.startsWith(prefix));
    return Object.fromEntries(names.map(entryFor));
  });
}
