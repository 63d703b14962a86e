/**
 * The kernel settings that charts raise in a privileged container. Each is a file that is mounted over its place in
 * /proc/sys, so the machine's own value never changes. The files are stored, because a fork runs no init container again.
 */

import { existsSync, statSync, utimesSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Pod } from "../../client/api.js";
import type { ContainerConfig } from "../../containers/contract/index.js";
import { readHead } from "../../host/files/read-head.js";
import type { NodeSysctls, PrivateSysctl } from "../../kubelet/pod/real-runtime.js";
import type { PlannedMount } from "../common/description.js";
import { createFiles } from "../common/files.js";
import type { ClusterServices } from "./context.js";

/** The settings that a privileged container may write. docs/real-images.md lists them. */
const NAMES = [
  "fs.aio-max-nr",
  "fs.file-max",
  "fs.inotify.max_user_instances",
  "fs.inotify.max_user_watches",
  "net.core.somaxconn",
  "net.ipv4.ip_local_port_range",
  "vm.max_map_count",
  "vm.overcommit_memory",
  "vm.swappiness",
];
/**
 * Matches a valid value. Unlike the kernel, a plain file accepts any text, such as the 1.048576e+06 that Helm makes of
 * a large number.
 */
const NUMBERS = /^(\d+|0x[\da-f]+)( |$)/i;
const MAX_VALUE_BYTES = 32;

const procFile = (name: string): string => `/proc/sys/${name.replaceAll(".", "/")}`;
const readValue = (file: string): string => readHead(file, MAX_VALUE_BYTES).trim().replace(/\s+/, " ");

export class StoredSysctls implements NodeSysctls {
  constructor(
    private readonly cluster: Pick<ClusterServices, "podFolder" | "nodeFolder">,
    private readonly pod: Pod,
  ) {}

  /**
   * Returns the file that stores a setting. A network setting belongs to the pod, and any other setting to the node.
   */
  private fileOf(name: string): string {
    const { cluster, pod } = this;
    const folder = name.startsWith("net.")
      ? cluster.podFolder(pod.metadata.uid ?? "")
      : cluster.nodeFolder(pod.spec.nodeName ?? "");
    return path.join(folder, `sysctl-${name}`);
  }

  /**
   * Returns a setting's value if a container has changed it. A file that only repeats the machine's value has the
   * modification time 0.
   */
  private readChanged(name: string): string | undefined {
    const file = this.fileOf(name);
    const value = statSync(file, { throwIfNoEntry: false })?.mtimeMs ? readValue(file) : "";
    return value || undefined;
  }

  get(name: string): string | undefined {
    return (NAMES.includes(name) && (this.readChanged(name) ?? readValue(procFile(name)))) || undefined;
  }

  set(name: string, value: string): void {
    if (NAMES.includes(name)) createFiles([{ path: this.fileOf(name), text: `${value}\n`, mode: 0o644 }]);
  }

  listChanged(): PrivateSysctl[] {
    return NAMES.flatMap((name) => {
      const value = this.readChanged(name);
      return value ? { name, value, isValid: NUMBERS.test(value), machineValue: readValue(procFile(name)) } : [];
    });
  }

  /**
   * A privileged container may write all of these settings. Other containers see the settings that have been changed.
   */
  prepareMounts({ isPrivileged, sysctls }: ContainerConfig): PlannedMount[] {
    // Skip the settings in the pod's securityContext, which runc writes to the kernel.
    return NAMES.filter((name) => !sysctls?.has(name)).flatMap((name) => {
      const source = this.fileOf(name);
      const changed = this.readChanged(name);
      // A kernel may lack a setting.
      if (!(changed || isPrivileged) || !existsSync(procFile(name))) return [];
      if (changed) this.endLine(source, changed);
      else this.copyFromMachine(name);
      return { path: procFile(name), source, access: isPrivileged ? "write" : "read" };
    });
  }

  /** Some `sysctl` programs write no line feed. */
  private endLine(file: string, value: string): void {
    if (statSync(file).size === value.length) writeFileSync(file, "\n", { flag: "a" });
  }

  private copyFromMachine(name: string): void {
    const file = this.fileOf(name);
    const value = readValue(procFile(name));
    const modified = statSync(file, { throwIfNoEntry: false })?.mtimeMs;
    // Leave the file alone if possible, because another container may be writing to it.
    if (modified || (modified === 0 && readValue(file) === value)) return;
    this.set(name, value);
    utimesSync(file, 0, 0);
  }
}
