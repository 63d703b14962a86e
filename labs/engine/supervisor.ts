/**
 * Runs a lab in an error boundary. After an uncaught error, the cluster's memory cannot be trusted, but its store can.
 * So the lab is stopped, and resumed as after a restart of the process.
 */

import type { Logger } from "../../client/component/types.js";
import { silentLog } from "../../client/controller/context.js";
import { UserError } from "../../host/user-error.js";
import { adoptConnection, type ErrorBoundary, runInBoundary } from "../../server/error-boundary.js";
import type { ControlRoutes } from "../../server/http/control.js";
import type { PageSite } from "../../ui/server/site.js";

/** An error that keeps recurring leaves the cluster stopped, instead of restarting it forever. */
export const MAX_RESTARTS = 3;
/** How long calls may take after an uncaught error. The callback that threw may be the one that they wait for. */
const GRACE_MS = 10_000;

export interface ClusterBug {
  readonly error: unknown;
  /** `contained` is an error that needs no restart, because the cluster has caught it or was stopping anyway. */
  readonly outcome: "restarting" | "stopped" | "contained";
}

interface LabSupervisorOptions<Lab> {
  /** Starts the lab. `log` is for its cluster. */
  start(attempt: { readonly isRestart: boolean; readonly log: Logger }): Promise<Lab>;
  onBug?(bug: ClusterBug): void;
  readonly graceMs?: number;
}

/** One start of a lab, with the calls that are in progress in it. */
class LabAttempt {
  /** The first uncaught error. Later ones are taken as its consequences. */
  failure: UserError | undefined;
  private readonly pendingCalls = new Map<Promise<unknown>, (error: unknown) => void>();

  constructor(
    private readonly graceMs: number,
    private readonly onFailure: (error: unknown) => void,
  ) {}

  readonly boundary: ErrorBoundary = (error) => {
    if (this.failure) return;
    this.failure = new UserError(`the cluster has stopped because of a bug in mockube: ${String(error)}`);
    for (const call of this.pendingCalls.keys()) this.limitWait(call);
    this.onFailure(error);
  };

  call<T>(work: () => T | Promise<T>): Promise<T> {
    let abandon = (_error: unknown): void => {};
    const call: Promise<T> = new Promise<T>((resolve, reject) => {
      abandon = reject;
      runInBoundary(this.boundary, async () => work()).then(resolve, reject);
    }).finally(() => this.pendingCalls.delete(call));
    this.pendingCalls.set(call, abandon);
    if (this.failure) this.limitWait(call);
    return call;
  }

  async waitForCalls(): Promise<void> {
    await Promise.allSettled(this.pendingCalls.keys());
  }

  private limitWait(call: Promise<unknown>): void {
    const timer = setTimeout(() => this.pendingCalls.get(call)?.(this.failure), this.graceMs);
    const cancel = (): void => clearTimeout(timer);
    call.then(cancel, cancel);
  }
}

/** Starts a lab at once, and keeps it running until `stop`. */
export class LabSupervisor<Lab extends { stop(): Promise<void> }> {
  /** Why the lab is not running, and will not be started again. */
  error: Error | undefined;
  restarts = 0;
  private running: { readonly lab: Lab; readonly attempt: LabAttempt } | undefined;
  /** The latest start or restart. It never rejects. */
  private starting: Promise<void>;
  private isStopping = false;
  private readonly loggedMessages = new Set<string>();

  constructor(private readonly options: LabSupervisorOptions<Lab>) {
    this.starting = this.start();
  }

  /** Undefined while the lab starts, and after it has stopped. */
  get current(): Lab | undefined {
    return this.running?.lab;
  }

  get isStarting(): boolean {
    return !this.running && !this.error && !this.isStopping;
  }

  /** Resolves when the lab runs or has an `error`. */
  whenStarted(): Promise<void> {
    return this.starting;
  }

  /** Runs `work` in the lab's boundary. Rejects if `expected` is not running. */
  async call<T>(work: (lab: Lab) => T | Promise<T>, expected = this.current): Promise<T> {
    if (!this.running || this.running.lab !== expected) throw new UserError("the learner's lab is not running");
    return this.running.attempt.call(() => work(expected));
  }

  /** Returns the running lab's site, which handles its requests and terminals in the lab's boundary. */
  site(siteOf: (lab: Lab) => PageSite): PageSite | undefined {
    if (!this.running) return undefined;
    const { lab, attempt } = this.running;
    const { routes, cluster, terminals } = siteOf(lab);
    const inBoundary = (work: () => void): void => runInBoundary(attempt.boundary, work);
    const supervise =
      (route: ControlRoutes[string]): ControlRoutes[string] =>
      (...args) =>
        this.call(() => route(...args), lab);
    return {
      routes: Object.fromEntries(Object.entries(routes).map(([name, route]) => [name, supervise(route)])),
      cluster: cluster && { token: cluster.token, app: (...args) => inBoundary(() => cluster.app(...args)) },
      terminals:
        terminals &&
        ((socket) =>
          inBoundary(() => {
            adoptConnection(socket);
            terminals(socket);
          })),
    };
  }

  async stop({ waitsForCalls = false } = {}): Promise<void> {
    this.isStopping = true;
    await this.starting;
    if (!this.running) return;
    const { lab, attempt } = this.running;
    this.running = undefined;
    if (waitsForCalls) await attempt.waitForCalls();
    await attempt.call(() => lab.stop());
  }

  private async start(): Promise<void> {
    const attempt: LabAttempt = new LabAttempt(this.options.graceMs ?? GRACE_MS, (error) =>
      this.onFailure(attempt, error),
    );
    const log: Logger = { ...silentLog, error: (fields, message) => this.onCaughtError(fields, message) };
    try {
      await attempt.call(async () => {
        const lab = await this.options.start({ isRestart: this.restarts > 0, log });
        if (attempt.failure) {
          await lab.stop();
          throw attempt.failure;
        }
        this.running = { lab, attempt };
      });
    } catch (error) {
      if (attempt.failure) await this.restartAfter(attempt);
      else this.error = error as Error;
    }
  }

  private onFailure(attempt: LabAttempt, error: unknown): void {
    if (this.isStopping || this.error) {
      this.options.onBug?.({ error, outcome: "contained" });
      return;
    }
    this.options.onBug?.({ error, outcome: this.restarts < MAX_RESTARTS ? "restarting" : "stopped" });
    // A lab that is still starting is stopped by `start`.
    if (!this.running) return;
    const { lab } = this.running;
    this.running = undefined;
    // If the cluster cannot stop, the next start finds its store locked, and reports that.
    attempt.call(() => lab.stop()).catch(() => {});
    this.starting = this.restartAfter(attempt);
  }

  private async restartAfter(attempt: LabAttempt): Promise<void> {
    // A step's setup must not go on in the next cluster, which has the same address.
    await attempt.waitForCalls();
    if (this.isStopping || this.restarts === MAX_RESTARTS) {
      this.error = attempt.failure;
      return;
    }
    this.restarts++;
    await this.start();
  }

  /** Reports the first error of each kind, because a work queue repeats it with every retry. */
  private onCaughtError(fields: object, message: string): void {
    if (this.loggedMessages.has(message)) return;
    this.loggedMessages.add(message);
    this.options.onBug?.({ error: `${message}: ${JSON.stringify(fields)}`, outcome: "contained" });
  }
}
