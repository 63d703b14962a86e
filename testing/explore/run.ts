/** One run of a step: a fork, the operator's process, and at most one fault. */
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Cluster, InterceptedWrite } from "../../cluster/index.js";
import { UserError } from "../../host/user-error.js";
import { type ChildGroup, startChildGroup } from "./child.js";
import type { RunOutcome } from "./outcome.js";
import type { PlannedFault } from "./plan.js";
import type { StepFile } from "./steps.js";
import { describeWrite, OPERATOR_USER, type RunTrace } from "./trace.js";

const TICK_MS = 100;
/** While the operator computes or waits for a processor, time counts this much. With 0, a busy loop would never end. */
const BUSY_WEIGHT = 0.05;
/** After this much quiet, the operator is taken to sleep, and is checked less often. */
const ASLEEP_MS = 4000;
/** The least time that an operator gets to start, and a script to end, however short the quiet period is. */
const PATIENCE_MS = 30_000;
/** How long new pods stay unready, unless the user has chosen a pace. An operator sees that even with the longest lag. */
export const UNREADY_MS = 1500;
/** How long an unready pod keeps a run from counting as quiet. */
const POD_WAIT_MS = UNREADY_MS + 500;
const MAX_EXITS = 5;
const MAX_WRITES = 2000;
const MAX_LOG_LENGTH = 64 * 1024;
const LEASES = { group: "coordination.k8s.io", version: "v1", resource: "leases" };

export const OPERATOR_EXITS = "the operator exits";

/** Ends the whole exploration, because each further run could change another cluster. */
export class NotConnectedError extends Error {
  constructor(readonly log: string) {
    super("the operator opens no watch in its fork");
  }
}

export interface OperatorPlan {
  readonly command: readonly string[];
  readonly quietMs: number;
  readonly signal: AbortSignal;
  /** The resources that the operator watches once it has started, as far as they are known. */
  readonly watches: readonly string[];
  readonly fault?: PlannedFault | undefined;
}

export class OperatorRun {
  /**
   * How long nothing has happened. It is counted in ticks and not read from a clock, so that a stalled or busy machine
   * does not look like an operator that has finished.
   */
  idleMs = 0;
  longestPauseMs = 0;
  /** How often the operator has exited by itself. */
  exits = 0;
  log = "";
  /** Why the run cannot come to a regular end. */
  trouble: string | undefined;

  private elapsedMs = 0;
  /** How long nothing has happened while a pod was starting. This is no pause of the operator. */
  private podWaitMs = 0;
  private hasHitWrite = false;
  private seenActivity = 0;
  private hasCrashed = false;
  private operator: ChildGroup;
  private script: ChildGroup | undefined;
  private readonly kubeconfig: string;
  private readonly leases = new Set<string>();
  private readonly stopIntercepting: () => void;

  constructor(
    readonly fork: Cluster,
    readonly trace: RunTrace,
    private readonly settings: OperatorPlan,
  ) {
    this.kubeconfig = fork.user({ name: OPERATOR_USER, groups: ["system:masters"] }).kubeconfigFile;
    fork.requests.clear();
    this.stopIntercepting = fork.interceptWrites((write) => this.intercept(write));
    this.operator = this.startOperator();
  }

  get hasFired(): boolean {
    const { fault } = this.settings;
    return fault?.resource ? this.trace.delivered.has(fault.resource) : this.hasHitWrite;
  }

  outcome(): RunOutcome {
    return { ...this.trace.outcome(), trouble: this.trouble };
  }

  async beginStep({ file, command }: StepFile): Promise<void> {
    this.settings.signal.throwIfAborted();
    if (this.trouble) return;
    const { fault } = this.settings;
    if (fault?.type === "lag") this.fork.fault({ user: OPERATOR_USER, resource: fault.resource, lagMs: fault.lagMs });
    this.readRequests();
    this.trace.beginStep();
    this.idleMs = this.elapsedMs = this.longestPauseMs = this.podWaitMs = 0;
    if (command) {
      const place = { kubeconfig: this.fork.kubeconfigFile, cwd: path.dirname(file) };
      this.script = startChildGroup(command, place, (text) => this.appendLog(text));
    } else
      await this.fork.apply(file).catch((error: Error) => {
        // The end of the exploration stops the fork, which is no fault of the step.
        this.settings.signal.throwIfAborted();
        this.trouble = `the step fails: ${error.message}`;
      });
  }

  async waitForWatch(): Promise<void> {
    while (!this.trouble && this.trace.watched.size === 0) await this.tick();
  }

  /** Waits until the run has stopped using the processor for a moment, although it may not have finished. */
  async waitForLull(): Promise<void> {
    while (!this.trouble && this.idleMs + this.podWaitMs < 3 * TICK_MS && this.elapsedMs < ASLEEP_MS) await this.tick();
  }

  /**
   * Waits until the operator is up, the step has ended, and nothing has happened for `minMs`, or until there is trouble.
   * `neededMs` can then ask for a longer quiet time. It is called once for each state.
   */
  async waitForQuiet(minMs: number, neededMs = (): number => minMs): Promise<void> {
    let needed = { activity: -1, ms: minMs };
    while (!this.trouble) {
      await this.tick();
      if (this.idleMs < minMs || this.script || !this.isOperatorUp()) continue;
      const { activity } = this.trace;
      if (needed.activity !== activity) needed = { activity, ms: neededMs() };
      if (this.idleMs >= needed.ms && activity === this.seenActivity) return;
    }
  }

  async restartOperator(): Promise<void> {
    await this.stopOperator();
    this.settings.signal.throwIfAborted();
    this.trace.forgetProcess();
    this.appendLog("[mockube] the operator starts again\n");
    this.hasCrashed = false;
    this.idleMs = this.elapsedMs = 0;
    this.operator = this.startOperator();
  }

  /** Ends the processes, and leaves the fork running. */
  async stopProcesses(): Promise<void> {
    await Promise.all([this.script?.kill(), this.stopOperator()]);
    this.stopIntercepting();
  }

  async stop(): Promise<void> {
    await Promise.all([this.script?.kill(), this.operator.kill()]);
    await this.fork.stop();
  }

  readRequests(): void {
    // The end of a killed process's watch must not count as a watch of its successor.
    for (const request of this.fork.requests({ user: OPERATOR_USER })) this.trace.addRequest(request);
    this.fork.requests.clear();
  }

  private startOperator(): ChildGroup {
    // Many operators read only ~/.kube/config.
    return startChildGroup(this.settings.command, { kubeconfig: this.kubeconfig, needsHome: true }, (text) =>
      this.appendLog(text),
    );
  }

  /** Deletes the operator's Leases too, so that its successor need not wait for them to expire. */
  private async stopOperator(): Promise<void> {
    await this.operator.kill();
    this.readRequests();
    for (let waitedMs = 0; this.trace.openWatches.size > 0; waitedMs += TICK_MS) {
      // Every crash would pass, without having happened.
      if (waitedMs > PATIENCE_MS)
        throw new UserError(
          "the operator survives SIGKILL of its command: run it directly, not in a container or as a daemon",
        );
      await sleep(TICK_MS, undefined, { signal: this.settings.signal });
      this.readRequests();
    }
    const leases = this.fork.client.resource(LEASES);
    for (const [namespace, name] of [...this.leases].map((key) => key.split("/"))) await leases.delete(namespace, name);
  }

  private appendLog(text: string): void {
    this.log += text;
    // Whole lines are dropped, because half of a secret could not be masked.
    if (this.log.length > 2 * MAX_LOG_LENGTH) this.log = this.log.slice(-MAX_LOG_LENGTH).replace(/^.*/, "");
  }

  private intercept(write: InterceptedWrite): "fail" | undefined {
    if (write.group === LEASES.group && write.resource === LEASES.resource) this.trackLease(write);
    // A watch that was opened since the last tick gets this change.
    this.readRequests();
    return this.trace.addWrite(write, () => this.injectAtLastWrite()) ? undefined : "fail";
  }

  /** Returns whether the write is refused. */
  private injectAtLastWrite(): boolean {
    const { fault } = this.settings;
    if (this.hasHitWrite || !fault?.write?.isLast(this.trace.writes)) return false;
    this.hasHitWrite = true;
    this.appendLog(`[mockube] ${fault.description}\n`);
    if (fault.type === "error") return true;
    // The write is stored in this turn of the event loop, so the operator never learns of its success.
    this.hasCrashed = true;
    void this.operator.kill();
    return false;
  }

  private trackLease({ user, before, after }: InterceptedWrite): void {
    const { namespace, name } = (after ?? before)?.metadata ?? {};
    if (!after) this.leases.delete(`${namespace}/${name}`);
    else if (user === OPERATOR_USER) this.leases.add(`${namespace}/${name}`);
  }

  private isOperatorUp(): boolean {
    const { watched } = this.trace;
    const { watches, quietMs } = this.settings;
    if (watched.size === 0 || this.hasCrashed) return false;
    // After a restart, it may no longer need all of its watches.
    return watches.every((resource) => watched.has(resource)) || this.idleMs >= quietMs;
  }

  private async tick(): Promise<void> {
    const isAsleep = this.idleMs >= ASLEEP_MS;
    const tickMs = isAsleep ? 5 * TICK_MS : TICK_MS;
    await sleep(tickMs);
    this.settings.signal.throwIfAborted();
    this.readRequests();
    const countedMs = this.operator.isRunnable() || this.script?.isRunnable() ? tickMs * BUSY_WEIGHT : tickMs;
    this.elapsedMs += countedMs;
    if (this.trace.unreadyPods.size > 0 && this.podWaitMs < POD_WAIT_MS) this.podWaitMs += countedMs;
    else this.idleMs += countedMs;
    await this.checkProcesses();
    if (this.trace.activity !== this.seenActivity) {
      this.seenActivity = this.trace.activity;
      this.longestPauseMs = Math.max(this.longestPauseMs, this.idleMs);
      this.idleMs = this.podWaitMs = 0;
    }
    this.trouble ??= this.findExceededLimit();
  }

  private async checkProcesses(): Promise<void> {
    if (this.script?.exit) {
      if (this.script.exit !== "code 0") this.trouble = `the step's script ends with ${this.script.exit}`;
      this.script = undefined;
      this.idleMs = 0;
    }
    const { exit } = this.operator;
    if (!exit) return;
    if (this.hasFired && !this.hasCrashed)
      this.appendLog(`[mockube] the operator has exited by itself, with ${exit}\n`);
    if (!this.hasCrashed) this.exits++;
    // Exiting is a valid reaction to a fault, because a kubelet would restart the operator.
    if (!this.hasFired) this.trouble = `${OPERATOR_EXITS} with ${exit}`;
    else if (this.exits > MAX_EXITS) this.trouble = "the operator keeps exiting";
    else await this.restartOperator();
  }

  private findExceededLimit(): string | undefined {
    const patienceMs = Math.max(PATIENCE_MS, this.settings.quietMs);
    if (this.elapsedMs - this.idleMs > 4 * patienceMs || this.trace.writes.length > MAX_WRITES) {
      const last = this.trace.writes.at(-1);
      this.appendLog(
        `[mockube] the operator's last write: ${last ? describeWrite(last.action, last.changes.values()) : "none"}\n`,
      );
      return "the cluster never goes quiet";
    }
    if (this.idleMs < patienceMs) return undefined;
    if (this.trace.watched.size === 0 && !this.trace.hasStepBegun) throw new NotConnectedError(this.log);
    if (this.trace.watched.size === 0) return "the operator opens no watch after its restart";
    return this.script && "the step's script does not end";
  }
}
