/** Reads and writes the files of cgroup v2. Source: the kernel's admin-guide/cgroup-v2.rst. */
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Logger } from "../../../client/component/types.js";
import type { Limits } from "../../../containers/contract/index.js";
import { readHead } from "../../../host/files/read-head.js";
import { sharesToWeight } from "../../../simulation/files/cgroup.js";
import { runCommand } from "../../common/commands.js";
import REMOVE_CGROUP from "./remove-cgroup.sh" with { type: "text" };

export const CGROUP_ROOT = "/sys/fs/cgroup";
export const CONTROLLERS = ["cpu", "memory"];
const CPU_PERIOD_US = 100_000;
const MAX_FILE_BYTES = 64 * 1024;

/** Returns "" if the cgroup is gone. */
export const readCgroupFile = (cgroup: string, name: string): string =>
  readHead(path.join(cgroup, name), MAX_FILE_BYTES);

export const readCgroupCounter = (cgroup: string, name: string, key: string): number =>
  Number(new RegExp(`^${key} (\\d+)`, "m").exec(readCgroupFile(cgroup, name))?.[1] ?? 0);

function writeCgroupFiles(cgroup: string, files: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(files)) writeFileSync(path.join(cgroup, name), value);
}

export const enableControllers = (cgroup: string): void =>
  writeCgroupFiles(cgroup, { "cgroup.subtree_control": CONTROLLERS.map((name) => `+${name}`).join(" ") });

/** Creates a cgroup that will have child cgroups. */
export function createParentCgroup(cgroup: string): string {
  mkdirSync(cgroup);
  enableControllers(cgroup);
  return cgroup;
}

export const removeCgroup = (cgroup: string, log: Logger): Promise<unknown> =>
  runCommand(["sh", "-c", `cgroup=$0\n${REMOVE_CGROUP}`, cgroup], { log });

export const toLimitFiles = ({ memoryBytes, cpuQuota, cpuShares }: Limits): Record<string, string> => ({
  "memory.max": String(memoryBytes ?? "max"),
  "cpu.max": `${cpuQuota ?? "max"} ${CPU_PERIOD_US}`,
  ...(cpuShares && { "cpu.weight": String(sharesToWeight(cpuShares)) }),
});

/** Like the kubelet, refuses a lower memory limit that could cause an OOM kill at once. Source: kuberuntime_manager.go. */
export function writeLimits(cgroup: string, subject: string, limits: Limits): void {
  const { memoryBytes = Number.POSITIVE_INFINITY } = limits;
  const used = Number(readCgroupFile(cgroup, "memory.current"));
  const previous = Number(readCgroupFile(cgroup, "memory.max")) || Number.POSITIVE_INFINITY;
  if (memoryBytes < previous && used >= memoryBytes)
    throw new Error(
      `cannot decrease memory limits: attempting to set ${subject} memory limit (${memoryBytes}) below current usage (${used})`,
    );
  writeCgroupFiles(cgroup, toLimitFiles(limits));
}
