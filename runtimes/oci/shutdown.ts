/** Stops the real containers of a cluster side by side, after its kubelets have stopped. */
import { createDeferred } from "../../client/helpers/deferred.js";
import type { ShutdownTerms } from "../../kubelet/real-runtime.js";

/** Source: pkg/kubelet/kuberuntime minimumGracePeriodInSeconds. */
const MIN_GRACE_MS = 2000;
const REACTION_POLL_MS = 250;

export interface StoppingContainer {
  /** As `namespace/name`. */
  readonly podName: string;
  /** Whether it can write to a volume that outlives its process. */
  readonly hasData: boolean;
  readonly terms: ShutdownTerms | undefined;
  readonly exited: Promise<unknown>;
  signal(signal: "TERM"): void;
  /** Whether the stop signal is known to have had no effect. */
  hasIgnoredStopSignal(): boolean;
  kill(): void;
}

export interface KilledContainer extends Pick<StoppingContainer, "podName" | "hasData"> {
  /** `limit` is that of the whole shutdown, and `hurry` a stop that does not wait for grace periods. */
  readonly cause: "ignoredSignal" | "gracePeriod" | "limit" | "hurry";
}

export class RealShutdown {
  /** Resolves to the containers that had to be killed. */
  readonly finished: Promise<KilledContainer[]>;
  /** From here on, no hook is awaited, and every container has two more seconds. */
  private readonly lastCall = createDeferred();
  private lastCallCause: "limit" | "hurry" | undefined;
  private readonly timers = new Set<NodeJS.Timeout>();

  /** Without `limitMs`, it hurries from the start. */
  constructor(
    private readonly containers: readonly StoppingContainer[],
    limitMs: number | undefined,
    private readonly onHookFailed: (message: string) => void,
  ) {
    if (limitMs === undefined) this.hurry();
    else void this.after(Math.max(0, limitMs - MIN_GRACE_MS)).then(() => this.hurry("limit"));
    this.finished = this.stopAll();
  }

  hurry(cause: "limit" | "hurry" = "hurry"): void {
    this.lastCallCause ??= cause;
    this.lastCall.fulfill();
  }

  private after(ms: number): Promise<void> {
    return new Promise((resolve) => this.timers.add(setTimeout(resolve, ms)));
  }

  private async stopAll(): Promise<KilledContainer[]> {
    const killed = await Promise.all(this.containers.map((container) => this.stop(container)));
    for (const timer of this.timers) clearTimeout(timer);
    return killed.filter((container) => container !== undefined);
  }

  private async stop(container: StoppingContainer): Promise<KilledContainer | undefined> {
    const { podName, hasData, terms } = container;
    const exited = container.exited.then(() => undefined);
    const graceEnded = this.after(terms?.graceMs ?? 0);
    if (terms && !this.lastCallCause) {
      const hook = new AbortController();
      await Promise.race([exited, graceEnded, this.lastCall.promise, this.awaitTurn(podName, terms, hook.signal)]);
      hook.abort();
    }

    container.signal("TERM");
    const minimum = this.after(MIN_GRACE_MS);
    const deadline = Promise.race([
      this.whenIgnored(container).then(() => "ignoredSignal" as const),
      graceEnded.then(() => "gracePeriod" as const),
      this.lastCall.promise.then(() => this.after(MIN_GRACE_MS)).then(() => this.lastCallCause),
    ]);
    const cause = await Promise.race([exited, minimum.then(() => deadline)]);
    if (!cause) return undefined;
    container.kill();
    return { podName, hasData, cause };
  }

  /** Runs the preStop hook. A sidecar then waits for the containers that may need it. */
  private async awaitTurn(podName: string, { preStop, order }: ShutdownTerms, signal: AbortSignal): Promise<void> {
    await preStop(signal).catch(({ message }: Error) => signal.aborted || this.onHookFailed(message));
    const earlier = this.containers.filter((other) => other.podName === podName && (other.terms?.order ?? 0) < order);
    await Promise.all(earlier.map(({ exited }) => exited));
  }

  private whenIgnored(container: StoppingContainer): Promise<void> {
    return new Promise((resolve) => {
      this.timers.add(setInterval(() => container.hasIgnoredStopSignal() && resolve(), REACTION_POLL_MS));
    });
  }
}
