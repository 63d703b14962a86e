/** Stops the real containers and local programs of a cluster side by side, after its kubelets have stopped. */
import { MIN_GRACE_MS } from "../../client/helpers/grace-period.js";
import type { ShutdownTerms } from "../../containers/contract/index.js";
import type { GracefulStopTerms } from "../../kubelet/containers/graceful-stop.js";

const REACTION_POLL_MS = 250;

export interface StoppingContainer {
  /** The container's pod, as `namespace/name`. */
  readonly podName: string;
  /** Whether the container can write to a volume that outlives its process. */
  readonly hasData: boolean;
  readonly terms: ShutdownTerms | undefined;
  readonly exited: Promise<unknown>;
  signal(signal: "TERM"): void;
  /**
   * Whether the container has probably received its stop signal from outside, because other processes of its pod have.
   */
  mayHaveStopSignal(): boolean;
  handlesStopSignal(): boolean;
  /** Whether the stop signal is known to have had no effect. */
  hasIgnoredStopSignal(): boolean;
  /** Sends the stop signal again, once, if the process had no handler for it and now has. Returns whether it did. */
  repeatLostStopSignal(): boolean;
  kill(): void;
}

export interface KilledContainer extends Pick<StoppingContainer, "podName" | "hasData"> {
  /** Why the container was killed. `limit` is the time limit of the whole stop. */
  readonly cause: "ignoredSignal" | "gracePeriod" | "limit" | "cutShort" | "noVolume" | "outside";
}

interface ContainerStopTerms extends GracefulStopTerms {
  /**
   * The containers that are still starting for the first time, because the stop could not wait for them. Each value is
   * the time that the container has left.
   */
  readonly starting?: ReadonlyMap<object, number>;
}

/** Resolves to the containers that had to be killed. */
export const stopContainers = (
  containers: readonly StoppingContainer[],
  terms: ContainerStopTerms,
  onHookFailed: (message: string) => void,
): Promise<KilledContainer[]> => new Shutdown(containers, onHookFailed).run(terms);

class Shutdown {
  /** Once this is fulfilled, no hook is awaited, and every container has two more seconds. */
  private readonly lastCall = Promise.withResolvers<void>();
  private lastCallCause: "limit" | "cutShort" | undefined;
  private readonly timers = new Set<NodeJS.Timeout>();

  constructor(
    private readonly containers: readonly StoppingContainer[],
    private readonly onHookFailed: (message: string) => void,
  ) {}

  async run({ limitMs, cutShort, starting }: ContainerStopTerms): Promise<KilledContainer[]> {
    if (cutShort.aborted) this.giveLastCall("cutShort");
    cutShort.addEventListener("abort", () => this.giveLastCall("cutShort"));
    void this.after(Math.max(0, limitMs - MIN_GRACE_MS)).then(() => this.giveLastCall("limit"));
    const killed = await Promise.all(
      this.containers.map((container) => this.stop(container, limitMs, starting?.get(container))),
    );
    for (const timer of this.timers) clearTimeout(timer);
    return killed.filter((container) => container !== undefined);
  }

  private giveLastCall(cause: "limit" | "cutShort"): void {
    this.lastCallCause ??= cause;
    this.lastCall.resolve();
  }

  private after(ms: number): Promise<void> {
    return new Promise((resolve) => this.timers.add(setTimeout(resolve, ms)));
  }

  private async stop(
    container: StoppingContainer,
    limitMs: number,
    startMs?: number,
  ): Promise<KilledContainer | undefined> {
    const { podName, hasData, terms } = container;
    const exited = container.exited.then(() => undefined);
    // An entry point script has no handler, so the signal would be lost. Wait for the server that the script starts,
    // which has one.
    const mustAwaitHandler = startMs !== undefined && startMs > 0 && !container.handlesStopSignal();
    if (mustAwaitHandler)
      await Promise.race([
        exited,
        this.after(startMs),
        this.lastCall.promise,
        this.when(() => container.handlesStopSignal()),
      ]);
    const isIgnored = (): boolean => container.hasIgnoredStopSignal();
    const graceEnded = this.after(terms?.graceMs ?? 0);
    if (terms && !this.lastCallCause) {
      const hook = new AbortController();
      await Promise.race([exited, graceEnded, this.lastCall.promise, this.awaitTurn(podName, terms, hook.signal)]);
      hook.abort();
      // Many servers abort their shutdown at a second signal, so mockube delays its own signal. It still sends the
      // signal in time, in case the container never got the first.
      if (!mustAwaitHandler && container.mayHaveStopSignal()) {
        const halfTime = this.after(Math.min(terms.graceMs, limitMs) / 2);
        await Promise.race([exited, halfTime, this.lastCall.promise, this.when(isIgnored)]);
      }
    }

    container.signal("TERM");
    // A first start that is no longer awaited can get its handler just after the signal.
    if (startMs !== undefined) void this.when(() => container.repeatLostStopSignal());
    const minimum = this.after(MIN_GRACE_MS);
    const deadline = Promise.race([
      this.when(isIgnored).then(() => "ignoredSignal" as const),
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

  private when(condition: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      this.timers.add(setInterval(() => condition() && resolve(), REACTION_POLL_MS));
    });
  }
}
