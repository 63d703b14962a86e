/**
 * `/sys/fs/cgroup`: the resource limits of a container, as programs read them. Source of the formats: Linux,
 * Documentation/admin-guide/cgroup-v2.rst.
 */

import type { Limits } from "../../containers/contract/index.js";
import { generatedFile, generatedFolder } from "./generated.js";
import type { ContainerVolume } from "./node.js";
import type { ShownMachine } from "./process-info.js";

interface ControlGroup {
  readonly machine: ShownMachine;
  /** Returns the container's resource limits. Absent if there are none. */
  limits?(): Limits;
}

const CPU_PERIOD_MICROS = 100_000;
const MIN_CPU_SHARES = 2;
/** The memory usage reported for each process, in bytes. mockube does not measure it. */
const BYTES_PER_PROCESS = 4 * 1024 * 1024;

/**
 * Converts cgroup v1 CPU shares (2 to 262144) to a cgroup v2 weight (1 to 10000). The curve is quadratic on a
 * logarithmic scale, and maps 1024 shares to a weight of 100. Source: github.com/opencontainers/cgroups
 * ConvertCPUSharesToCgroupV2Value.
 */
export function sharesToWeight(shares: number): number {
  if (shares <= MIN_CPU_SHARES) return 1;
  if (shares >= 262_144) return 10_000;
  const log = Math.log2(shares);
  return Math.ceil(10 ** ((log * log + 125 * log) / 612 - 7 / 34));
}

export function cgroupVolume({ machine, limits = () => ({}) }: ControlGroup): ContainerVolume {
  const events = "low 0\nhigh 0\nmax 0\noom 0\noom_kill 0\noom_group_kill 0";
  const processCount = (): number => machine.processes().length;
  const files: Readonly<Record<string, () => string | number>> = {
    "cgroup.controllers": () => "cpuset cpu io memory hugetlb pids",
    "cgroup.procs": () =>
      machine
        .processes()
        .map(({ pid }) => pid)
        .join("\n"),
    "cgroup.type": () => "domain",
    "cpu.max": () => `${limits().cpuQuota ?? "max"} ${CPU_PERIOD_MICROS}`,
    "cpu.stat": () => "usage_usec 0\nuser_usec 0\nsystem_usec 0\nnr_periods 0\nnr_throttled 0\nthrottled_usec 0",
    "cpu.weight": () => sharesToWeight(limits().cpuShares ?? MIN_CPU_SHARES),
    "memory.current": () => processCount() * BYTES_PER_PROCESS,
    "memory.events": () => events,
    "memory.high": () => "max",
    "memory.low": () => 0,
    "memory.max": () => limits().memoryBytes ?? "max",
    "memory.min": () => 0,
    "memory.stat": () => `anon ${processCount() * BYTES_PER_PROCESS}\nfile 0\nkernel 0\ninactive_file 0`,
    "memory.swap.current": () => 0,
    "memory.swap.max": () => 0,
    "pids.current": processCount,
    "pids.max": () => "max",
  };
  const root = generatedFolder(() =>
    Object.fromEntries(
      Object.entries(files).map(([name, text]) => [name, generatedFile(() => `${text()}\n`, { mode: 0o644 })]),
    ),
  );
  return { root, device: "cgroup", type: "cgroup2", space: () => ({ size: 0, used: 0 }) };
}
