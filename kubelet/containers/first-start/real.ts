/** The first start of a real image or a local program. It is over once the container is ready and listens. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Container } from "../../../api/kinds/schema/api/core.v1.js";
import type { ObservedProcess } from "../../../containers/contract/index.js";
import type { FirstStartSign, FirstStartWatch, WaitTerms } from "../../pod/first-start.js";
import { REAL_PROCESS_WAIT_MS, waitAtMost } from "../../pod/real-time.js";

const POLL_MS = 50;
/** A process that is active in fewer of its samples is idle. A loop around `sleep 1` stays below this. */
const MIN_ACTIVE_SHARE = 1 / 6;

interface RealProgram {
  readonly hasExited: boolean;
  readonly isFrozen: boolean;
  /** Undefined until the process is certain to run. */
  readonly process: ObservedProcess | undefined;
}

interface RealRunFacts {
  readonly spec: Pick<Container, "ports">;
  readonly isRestart: boolean;
  /** Whether it continues a container that had started up before a fork, a restore or a restart of mockube. */
  readonly isContinued: boolean;
  isReady(): boolean;
}

export class RealFirstStart implements FirstStartWatch {
  private readonly startedAt = performance.now();
  /** Empty once the process has listened on one of them. */
  private awaitedPorts: readonly number[];
  private isIdle = false;
  private lastUsage: string | undefined;
  private samples: { readonly since: number; count: number; activeCount: number } | undefined;
  /** Concurrent copies share their samples. */
  private polling: Promise<void> | undefined;

  constructor(
    private readonly program: RealProgram,
    private readonly run: RealRunFacts,
  ) {
    const ports = run.isContinued ? [] : (run.spec.ports ?? []);
    this.awaitedPorts = ports.flatMap(({ containerPort, protocol = "TCP" }) =>
      protocol === "TCP" ? containerPort : [],
    );
  }

  get isFirstRun(): boolean {
    return this.program.process !== undefined && !this.run.isRestart && !this.run.isContinued;
  }

  checkPorts(): void {
    if (this.awaitedPorts.some((port) => this.program.process?.listensOn(port))) this.awaitedPorts = [];
  }

  findSign(): FirstStartSign | undefined {
    if (this.program.hasExited) return undefined;
    if (!this.run.isReady()) return "unready";
    this.checkPorts();
    return this.awaitedPorts.length > 0 ? "notListening" : undefined;
  }

  remainingMs({ requestedAt, maxRealMs }: WaitTerms): number {
    if (this.run.isRestart || this.isIdle) return 0;
    const limit = Math.min(this.startedAt, requestedAt) + REAL_PROCESS_WAIT_MS.firstStart;
    return Math.min(limit, requestedAt + maxRealMs) - performance.now();
  }

  async waitBriefly(terms: WaitTerms): Promise<boolean> {
    if (this.program.isFrozen || this.remainingMs(terms) <= 0) return false;
    this.polling ??= this.poll();
    await this.polling;
    return true;
  }

  private async poll(): Promise<void> {
    // A failing probe says that the server is starting, however idle it is.
    if (this.run.isReady()) await this.takeSample();
    if (this.findSign()) await sleep(POLL_MS);
    this.polling = undefined;
  }

  private async takeSample(): Promise<void> {
    this.samples ??= { since: performance.now(), count: 0, activeCount: 0 };
    const { samples } = this;
    const record = async (): Promise<void> => {
      const sample = await this.program.process?.sample();
      if (!sample || sample.isRunnable || sample.usage !== (this.lastUsage ?? sample.usage)) samples.activeCount++;
      this.lastUsage = sample?.usage;
    };
    // `mockube run` does not answer while it is suspended.
    await waitAtMost(record(), REAL_PROCESS_WAIT_MS.idle);
    samples.count++;
    if (performance.now() + POLL_MS - samples.since < REAL_PROCESS_WAIT_MS.idle) return;
    this.isIdle = samples.activeCount < samples.count * MIN_ACTIVE_SHARE;
    this.samples = undefined;
  }
}
