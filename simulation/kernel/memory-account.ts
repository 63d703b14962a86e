/** Adds up the memory of one container's processes, and kills them if they exceed a limit. */
import type { DeclaredUsage, MemoryLimit } from "../../containers/contract/index.js";
import type { MemoryConsumer } from "./memory.js";
import type { KernelOptions } from "./options.js";

/**
 * The estimated heap usage of one process. The first FREE_PROCESSES processes of a container are not counted, because
 * they are part of a pod's base cost.
 */
const PROCESS_BYTES = 32 * 1024;
const FREE_PROCESSES = 16;
/** Below this usage the memory limit is not checked. */
const NEGLIGIBLE_BYTES = 1024 * 1024;

interface AccountedProcess {
  readonly allocatedBytes: number;
  oomKill(): void;
}

interface AccountedContainer {
  readonly tasks: { readonly size: number; list(): AccountedProcess[] };
  kill(): void;
}

export class MemoryAccount implements MemoryConsumer {
  /** The total bytes that the processes have reported with `allocate`. */
  private allocated = 0;
  private declared: Map<AccountedProcess, DeclaredUsage> | undefined;
  private lastExceeded: MemoryLimit | undefined;

  constructor(
    private readonly options: Pick<KernelOptions, "memory" | "memoryLimit" | "killsSingleProcess">,
    private readonly container: AccountedContainer,
  ) {}

  get exceededLimit(): MemoryLimit | undefined {
    return this.lastExceeded;
  }

  /** Whether the OOM killer has killed the whole container. */
  get isOomKilled(): boolean {
    return this.lastExceeded !== undefined && !this.options.killsSingleProcess;
  }

  /** The sum over the running processes, if any has declared its usage. */
  get declaredUsage(): DeclaredUsage | undefined {
    if (!this.declared?.size) return undefined;
    return [...this.declared.values()].reduce((sum, { cpus, memoryBytes }) => ({
      cpus: sum.cpus + cpus,
      memoryBytes: sum.memoryBytes + memoryBytes,
    }));
  }

  /** Adds to the container's memory, and enforces the limits. */
  allocate(bytes: number): void {
    const used = this.record(bytes) + (this.declaredUsage?.memoryBytes ?? 0);
    if (bytes < 0 || used <= NEGLIGIBLE_BYTES) return;
    if (used > (this.options.memoryLimit?.() ?? Number.POSITIVE_INFINITY)) this.oomKill("container");
  }

  declareUsage(process: AccountedProcess, usage: DeclaredUsage): void {
    this.declared ??= new Map();
    this.declared.set(process, usage);
    this.allocate(0);
  }

  /** A process counts toward the limits before it has allocated anything. */
  onProcessStart(): void {
    this.allocate(0);
  }

  onProcessExit(process: AccountedProcess): void {
    this.declared?.delete(process);
    this.record(-process.allocatedBytes);
  }

  /**
   * By default, kills all processes, including those of `kubectl exec`, because the kubelet sets `memory.oom.group`. With
   * `killsSingleProcess`, kills only `culprit`, or else the largest process.
   */
  oomKill(limit: MemoryLimit, culprit?: AccountedProcess): void {
    this.lastExceeded = limit;
    if (this.options.killsSingleProcess) (culprit ?? this.findLargest()).oomKill();
    else this.container.kill();
  }

  private findLargest(): AccountedProcess {
    return this.container.tasks.list().reduce((a, b) => (b.allocatedBytes >= a.allocatedBytes ? b : a));
  }

  /** Adds `bytes` to the container's usage, reports the usage to the memory pool, and returns it. */
  private record(bytes: number): number {
    this.allocated += bytes;
    const used = this.allocated + Math.max(0, this.container.tasks.size - FREE_PROCESSES) * PROCESS_BYTES;
    this.options.memory?.update(this, used);
    return used;
  }
}
