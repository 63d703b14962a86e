/** The cgroup of one run of a container. */
import { existsSync } from "node:fs";
import path from "node:path";
import type { Limits } from "../../../containers/contract/index.js";
import type { ComputeUsage } from "../../../kubelet/metrics/usage.js";
import {
  CGROUP_ROOT,
  createParentCgroup,
  readCgroupCounter,
  readCgroupFile,
  toLimitFiles,
  writeLimits,
} from "./files.js";

/** CPU usage is averaged over metrics-server's default resolution. */
const WINDOW_MS = 15_000;

export class ContainerCgroup {
  /**
   * The cgroup that runc creates, and may delete when the container exits. The counters of its parent, `folder`,
   * remain.
   */
  private readonly leaf: string;
  private readonly samples = [{ atMs: performance.now(), cpuUs: 0 }];

  constructor(readonly folder: string) {
    this.leaf = path.join(createParentCgroup(folder), "container");
  }

  /** As on a node, a container gets no swap, and an OOM kill ends all of its processes. */
  toRuntimeConfig(limits: Limits) {
    const swap = existsSync(path.join(this.folder, "memory.swap.max")) && { "memory.swap.max": "0" };
    return {
      cgroupsPath: this.leaf.slice(CGROUP_ROOT.length),
      resources: { unified: { ...toLimitFiles(limits), ...swap, "memory.oom.group": "1" } },
    };
  }

  resize(name: string, limits: Limits): void {
    writeLimits(this.leaf, `container "${name}"`, limits);
  }

  get isOomKilled(): boolean {
    return readCgroupCounter(this.folder, "memory.events", "oom_kill") > 0;
  }

  /** Takes a sample, and returns the CPU usage in nanocores. Call this regularly. */
  sample(atMs = performance.now()): number {
    const cpuUs = readCgroupCounter(this.folder, "cpu.stat", "usage_usec");
    this.samples.push({ atMs, cpuUs });
    while (atMs - this.samples[1].atMs >= WINDOW_MS) this.samples.shift();
    const [first] = this.samples;
    return Math.max(0, Math.round(((cpuUs - first.cpuUs) / (atMs - first.atMs)) * 1e6));
  }

  /** Returns the container's usage. Memory is measured as the working set, which leaves out the inactive page cache. */
  measure(): ComputeUsage {
    const inactive = readCgroupCounter(this.folder, "memory.stat", "inactive_file");
    return {
      cpu: this.sample(),
      memory: Math.max(0, Number(readCgroupFile(this.folder, "memory.current")) - inactive),
    };
  }
}
