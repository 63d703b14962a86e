/**
 * Brings back what served before a fork or a restore. The restart is only an artefact of the copy, so clients must not see it:
 *
 * - A pod without real containers resumes after the servers that listened before it started, or as soon as another pod connects to it.
 * - Its containers skip their sleeps until they serve again, all by the same amount (`skipped-time.ts`).
 * - Its status stays as it was until it is back or given up.
 * - Real processes can only be awaited, in real time. Their pods are unready meanwhile.
 */
import { BUDGETS } from "../../../api/machinery/budgets.js";
import type { Pod } from "../../../client/api.js";
import type { ActivityTracker, Clock } from "../../../client/component/types.js";
import type { ContainerProgram } from "../../pod/program.js";
import { REAL_PROCESS_WAIT_MS, waitAtMost } from "../../pod/real-time.js";
import type { PodRecord } from "../../pod/records.js";
import { updateRestore } from "../../pod/restore-state.js";
import { requestEarlyAttempts } from "../../prober/worker.js";
import {
  type AwaitedContainer,
  beginCatchUp,
  describeExit,
  describeLack,
  endCatchUp,
  hasNewImage,
  skippableSleepMs,
} from "./containers.js";
import type { ServingContainer, ServingPod, ServingRecord } from "./serving.js";
import { skipSleep } from "./skipped-time.js";

/** How much more sleep a pod may skip than it needed for its start in the origin. docs/pods.md states it. */
const EXTRA_SLEEP_MS = 300_000;
/** What a round takes from the budget of tasks, so that a loop of very short sleeps ends too. */
const TASKS_PER_ROUND = 10;
const POLL_MS = 20;
const LOCAL_PROBE_MS = 200;
/** The longest pause of a simulated replica between two attempts to reach its primary. */
const REPLICA_RETRY_MS = 5000;

/**
 * The points that this restore passes, in this order:
 * - `blocked`: the simulated pods can do no more by themselves. One may be waiting for a webhook.
 * - `simulated`: they are back, given up, or depend on a real process.
 * - `visible`: clients may see the statuses. Only a real process that is very slow is still missing.
 * - `complete`: every pod is back or given up.
 */
export type RestoreStage = "blocked" | "simulated" | "visible" | "complete";

interface SimulatedRestoreOptions {
  readonly clock: Clock;
  readonly activity: ActivityTracker;
  /** Whether the pod still exists on an online node, and is not ending. */
  isActive(pod: ServingPod): boolean;
  /** Queues a sync of the pod with this `namespace/name`. */
  wake(key: string): void;
  onNotice?: ((notice: string) => void) | undefined;
}

interface AwaitedPod {
  readonly before: ServingPod;
  /** Set at the pod's first sync. */
  podRecord?: PodRecord;
  /** The containers that are not back yet. */
  awaited: AwaitedContainer[];
  sleepLeftMs: number;
  /** Whether it waits for its turn. */
  isHeld: boolean;
  /** Whether it has a local program or a real container. */
  isExternal: boolean;
  /** Set once no other pod waits for it, because it may be waiting for them. */
  isStalled: boolean;
}

/** A module gets longer only if it was slow in the origin, so that a lost cause does not use up a test's timeout. */
export const moduleLimitMs = ({ realStartMs = 0 }: Pick<ServingContainer, "realStartMs">): number =>
  Math.min(Math.max(REAL_PROCESS_WAIT_MS.module, 2 * realStartMs), REAL_PROCESS_WAIT_MS.port);

const keyOf = ({ namespace, name }: ServingPod): string => `${namespace}/${name}`;

/** The earliest position at which one of these pods listened. */
const firstListenOrder = (pods: readonly AwaitedPod[]): number =>
  pods.reduce((min, { before }) => Math.min(min, before.listenOrder ?? min), Number.POSITIVE_INFINITY);

export class SimulatedRestore {
  /** By UID. */
  private readonly returning = new Map<string, AwaitedPod>();
  private readonly resumedPrograms: ContainerProgram[] = [];
  private readonly stages = {
    blocked: Promise.withResolvers<void>(),
    simulated: Promise.withResolvers<void>(),
    visible: Promise.withResolvers<void>(),
    complete: Promise.withResolvers<void>(),
  };
  private readonly reached = new Set<RestoreStage>();
  /** The pods that were not running yet, and start when the servers are back. By `namespace/name`. */
  private readonly newPods = new Set<string>();
  /** The earliest position at which a server listened that is not back. Pods that started later are held. */
  private heldAfter: number;
  private readonly beganAt = performance.now();
  private localProbesAt = this.beganAt;
  private lastReturn: { readonly at: number; readonly tasksDone: number };

  constructor(
    private readonly options: SimulatedRestoreOptions,
    readonly record: ServingRecord,
  ) {
    for (const before of record) {
      const sleepLeftMs = EXTRA_SLEEP_MS + Math.max(0, ...before.containers.map(({ startMs }) => startMs));
      const state = { isHeld: true, isExternal: false, isStalled: false };
      if (options.isActive(before)) this.returning.set(before.uid, { before, awaited: [], sleepLeftMs, ...state });
    }
    this.heldAfter = firstListenOrder(this.pods);
    this.lastReturn = { at: this.beganAt, tasksDone: options.activity.tasksDone };
    void this.run().finally(() => this.stop());
  }

  private get pods(): AwaitedPod[] {
    return [...this.returning.values()];
  }

  hasReached(stage: RestoreStage): boolean {
    return this.reached.has(stage);
  }

  whenReached(stage: RestoreStage): Promise<void> {
    return this.stages[stage].promise;
  }

  /** Call it at each sync of a pod, which must do nothing if the result is true. The pod is woken at its turn. */
  holds({ spec, status }: Pod, podRecord: PodRecord): boolean {
    const pod = this.returning.get(podRecord.uid);
    if (pod && !pod.podRecord) this.adopt(pod, podRecord, spec);
    if (pod) return pod.isHeld;
    if (status?.phase !== "Pending" || this.hasReached("blocked")) return false;
    this.newPods.add(`${podRecord.namespace}/${podRecord.name}`);
    return true;
  }

  holdsStatus({ uid }: PodRecord): boolean {
    return this.returning.get(uid)?.isExternal === false && !this.hasReached("visible");
  }

  stop(): void {
    this.returning.clear();
    this.resumedPrograms.length = 0;
    for (const stage of ["blocked", "simulated", "visible", "complete"] as const) this.reach(stage);
  }

  private adopt(pod: AwaitedPod, podRecord: PodRecord, podSpec: Pod["spec"]): void {
    pod.podRecord = podRecord;
    pod.isExternal = podRecord.containers.some(({ program }) => program?.isSimulated === false);
    // Real containers have an order of their own (restore/real), and one process of `mockube run` serves many pods.
    const hasOwnOrder = podRecord.containers.some(
      ({ realRun, externalProgram }) => realRun || (externalProgram && !externalProgram.mapping),
    );
    pod.isHeld = !(pod.isExternal && hasOwnOrder) && pod.before.startOrder > this.heldAfter;
    for (const before of pod.before.containers) {
      const container = podRecord.containers.find(({ spec }) => spec.name === before.name);
      if (!container?.program || container.program.isSimulated === before.wasExternal) continue;
      // It will never start.
      if (container.externalProgram?.hold) continue;
      // These are about to be killed.
      if (container.failedProbe || hasNewImage(podSpec, container)) continue;
      pod.awaited.push({ container, before, id: container.id });
      this.resumedPrograms.push(container.program);
      // This includes the program that `mockube run` puts in place of a workload's container.
      const isExternal = !container.program.isSimulated;
      if (!isExternal) beginCatchUp(container, before);
      // A real process is unready until its probe passes, and its ports are only polled.
      if (before.wasListening && !(isExternal && container.spec.readinessProbe))
        updateRestore(container, { type: "expectPort" });
    }
  }

  private reach(stage: RestoreStage): void {
    this.reached.add(stage);
    this.stages[stage].resolve();
    for (const key of this.newPods) this.options.wake(key);
    this.newPods.clear();
  }

  private async run(): Promise<void> {
    const { activity } = this.options;
    do {
      activity.begin();
      await this.runSimulatedPods().finally(() => activity.end());
    } while (await this.awaitUncountedPrograms());
    for (const pod of this.pods) this.finish(pod, pod.awaited.map(describeLack));
    this.reach("blocked");
    // A replica may have been resumed before its primary.
    for (const program of this.resumedPrograms.splice(0))
      if (program.isRunning && program.simulation?.servers.isLinkedToPrimary?.() === false)
        skipSleep(program, REPLICA_RETRY_MS);
    // Statuses, EndpointSlices and DNS follow the pods.
    if (!this.hasReached("complete")) await activity.whenIdleWithin({ ignoresLongWork: true });
  }

  private async runSimulatedPods(): Promise<void> {
    let hasChanged = true;
    while (this.returning.size > 0 && hasChanged) {
      await this.settle();
      // A probe may depend on what has just happened, and must pass before its container skips any more sleep.
      if (this.requestProbes()) await this.settle();
      hasChanged = this.collect() || this.release() || this.skipSleep() || this.markStalled();
    }
  }

  /** Waits until the pods that are not back have done all that they can without sleeping. */
  private async settle(): Promise<void> {
    const { activity } = this.options;
    // An endless container, such as one with a loop in the background, hardly runs unless something waits for it.
    await Promise.all(this.listLackingPrograms().map((program) => program.whenIdle("brief")));
    const deadline = activity.tasksDone + BUDGETS.component;
    for (let isQuiet = false; !isQuiet && this.returning.size > 0;) {
      const { tasksDone } = activity;
      // Other waiters wake in the same turn, and may start more work.
      isQuiet = (await activity.whenBlocked("component")) && activity.tasksDone === tasksDone;
      const busy = this.listLackingPrograms().filter(({ simulation }) => simulation?.isBusy);
      await Promise.all(busy.map((program) => program.whenIdle()));
      // A cluster with a write loop or a busy pod is never quiet.
      isQuiet ||= activity.tasksDone >= deadline && this.pods.every(({ podRecord }) => podRecord);
    }
  }

  /** The simulated programs that have been resumed, and do not serve yet. */
  private listLackingPrograms(): ContainerProgram[] {
    return this.pods
      .flatMap(({ awaited, isHeld }) => (isHeld ? [] : awaited))
      .filter((awaited) => awaited.container.restore?.isCatchingUp && describeLack(awaited) !== undefined)
      .flatMap(({ container }) => container.program ?? []);
  }

  /** Returns whether any container is probed again. */
  private requestProbes(): boolean {
    let hasRequested = false;
    for (const { before, awaited, isHeld } of this.returning.values()) {
      for (const { container, before: containerBefore } of isHeld ? [] : awaited) {
        if (!container.restore?.isCatchingUp || !containerBefore.wasReady) continue;
        if (!requestEarlyAttempts(container, this.options.clock.now())) continue;
        hasRequested = true;
        this.options.wake(keyOf(before));
      }
    }
    return hasRequested;
  }

  /** Stops waiting for the containers that are back, and the pods that are gone. Returns whether there were any. */
  private collect(): boolean {
    const countAwaited = (): number => this.pods.reduce((sum, { awaited }) => sum + 1 + awaited.length, 0);
    const countBefore = countAwaited();
    for (const pod of this.pods) {
      if (!this.options.isActive(pod.before)) this.finish(pod);
      else if (!pod.isHeld) this.collectContainers(pod);
    }
    if (countAwaited() === countBefore) return false;
    this.lastReturn = { at: performance.now(), tasksDone: this.options.activity.tasksDone };
    return true;
  }

  private collectContainers(pod: AwaitedPod): void {
    const exits = pod.awaited.map(describeExit);
    if (exits.some(Boolean)) {
      this.finish(pod, exits);
      return;
    }
    const back = pod.awaited.filter((awaited) => describeLack(awaited) === undefined);
    for (const { container } of back) endCatchUp(container);
    pod.awaited = pod.awaited.filter((awaited) => !back.includes(awaited));
    if (pod.awaited.length === 0) this.finish(pod);
  }

  /** Hands the pod back to its worker. `problems` has an entry for each awaited container, and any of them is reported. */
  private finish({ before, awaited }: AwaitedPod, problems: readonly (string | undefined)[] = []): void {
    const { wake, onNotice } = this.options;
    this.returning.delete(before.uid);
    for (const { container } of awaited) endCatchUp(container);
    wake(keyOf(before));
    const index = problems.findIndex(Boolean);
    if (index < 0) return;
    const reason = `container ${awaited[index].before.name} ${problems[index]}`;
    onNotice?.(`pod ${keyOf(before)} has not come back after the fork or restore: ${reason}`);
  }

  /** Resumes the pods whose turn it is. Returns whether there were any. */
  private release(): boolean {
    const { pods } = this;
    const isPatient = !this.hasReached("visible");
    this.heldAfter = firstListenOrder(pods.filter(({ isStalled }) => isPatient && !isStalled));
    const due = pods.filter(
      ({ isHeld, before, podRecord }) =>
        isHeld && podRecord && (before.startOrder <= this.heldAfter || podRecord.wasDialed),
    );
    for (const pod of due) {
      pod.isHeld = false;
      this.options.wake(keyOf(pod.before));
    }
    return due.length > 0;
  }

  /** The pods that run, apart from those that may need a real process which is not back. They would waste their budget. */
  private listIndependent(): AwaitedPod[] {
    const { pods } = this;
    const realOrder = firstListenOrder(pods.filter(({ isExternal }) => isExternal));
    const isPatient = !this.hasReached("visible");
    return pods.filter(({ isHeld, before }) => !isHeld && !(isPatient && (before.listenOrder ?? 0) > realOrder));
  }

  /** Skips to the end of the shortest sleep. Returns false if none is within its pod's budget. */
  private skipSleep(): boolean {
    const { activity } = this.options;
    if (activity.tasksDone - this.lastReturn.tasksDone > BUDGETS.caller) return false;
    const sleepers = this.listIndependent().flatMap((pod) => {
      const containers = pod.awaited.filter((awaited) => skippableSleepMs(awaited) <= pod.sleepLeftMs);
      return containers.length > 0 ? [{ pod, containers }] : [];
    });
    if (sleepers.length === 0) return false;
    const sleeps = sleepers.flatMap(({ containers }) => containers.map(skippableSleepMs));
    const ms = Math.max(
      0,
      sleeps.reduce((min, sleep) => Math.min(min, sleep)),
    );
    for (const { pod, containers } of sleepers) {
      pod.sleepLeftMs -= ms;
      for (const { container } of containers) if (container.program) skipSleep(container.program, ms);
    }
    activity.recordProgress(TASKS_PER_ROUND);
    return true;
  }

  /** Lets go whatever waits for the simulated pods that cannot go on. Returns whether there may have been anything. */
  private markStalled(): boolean {
    const stalled = this.listIndependent().filter(({ isStalled, isExternal }) => !isStalled && !isExternal);
    for (const pod of stalled) pod.isStalled = true;
    if (stalled.length > 0) return true;
    if (this.hasReached("blocked")) return false;
    this.reach("blocked");
    return true;
  }

  /** How long a pod is worth awaiting in real time, because its work cannot be counted. */
  private realLimitMs({ awaited, isExternal }: AwaitedPod): number {
    if (isExternal) return REAL_PROCESS_WAIT_MS.resume;
    const modules = awaited.filter(({ container }) => container.program?.moduleStart);
    return Math.max(0, ...modules.map(({ before }) => moduleLimitMs(before)));
  }

  /** Waits briefly for real processes and users' modules. Returns false if none is worth awaiting any more. */
  private async awaitUncountedPrograms(): Promise<boolean> {
    const now = performance.now();
    const awaited = this.pods.filter((pod) => now - this.lastReturn.at < this.realLimitMs(pod));
    if (awaited.length === 0) return false;
    if (awaited.every(({ isExternal }) => isExternal)) this.reach("simulated");
    if (!this.hasReached("visible") && now - this.beganAt >= REAL_PROCESS_WAIT_MS.status) {
      this.reach("visible");
      for (const { before } of this.pods) this.options.wake(keyOf(before));
    }
    if (now - this.localProbesAt >= LOCAL_PROBE_MS) this.probeLocalPrograms(awaited);
    await waitAtMost(this.whenReached("complete"), POLL_MS);
    return true;
  }

  /** A workload under `mockube run` may not report its ports, and a manual clock never reaches the probe's next round. */
  private probeLocalPrograms(pods: readonly AwaitedPod[]): void {
    const { clock, wake } = this.options;
    this.localProbesAt = performance.now();
    for (const { before, awaited } of pods) {
      for (const { container } of awaited) {
        const isLocal = container.program?.isSimulated === false && !container.program.hasRealProcess;
        if (isLocal && requestEarlyAttempts(container, clock.now())) wake(keyOf(before));
      }
    }
  }
}
