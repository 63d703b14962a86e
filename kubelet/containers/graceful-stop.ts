/**
 * Gives simulated containers with a writable volume their preStop hook and stop signal, when the cluster stops gracefully.
 * The pod workers have stopped by then, so no exit is recorded. Source: kubernetes.io, "Node Shutdowns".
 *
 * The timers of all programs are held. Only the containers that are awaited skip to their next timer, so their sleep takes
 * no real time, and no other pod gets to act on the absence of a server.
 */
import type { ActivityTracker } from "../../client/component/types.js";
import { MIN_GRACE_MS } from "../../client/helpers/grace-period.js";
import type { Containers, HeldTimers, RunningContainer, UnsavedData } from "../../containers/contract/index.js";
import { REAL_PROCESS_WAIT_MS, waitAtMost } from "../pod/real-time.js";
import { allContainers, type ContainerRecord, isRunning, type PodRecord } from "../pod/records.js";
import { NEVER } from "../pod/step.js";
import { runHook, withoutHandler } from "./handlers/hooks.js";
import type { HandlerTarget } from "./handlers/target.js";
import { describeShutdown } from "./shutdown-terms.js";

/** What a round without a timer takes from the grace period. This ends a program that is blocked, or never blocks. */
const ROUND_MS = 1000;
/** Limits the number of rounds for a loop with very short sleeps. */
const MIN_ROUND_MS = 10;

export interface GracefulStopTerms {
  /** The time limit for all hooks and grace periods together. It shortens longer grace periods. */
  readonly limitMs: number;
  /** Once this signal aborts, each real process has two more seconds. A quick stop aborts it from the start. */
  readonly cutShort: AbortSignal;
}

export interface GracefulStopResult {
  readonly unsaved: readonly UnsavedData[];
  /** Describes the hooks that have failed, and the containers that have run out of time. */
  readonly problems: readonly string[];
}

interface StopHost {
  readonly pods: readonly PodRecord[];
  readonly activity: ActivityTracker;
  /** Whether a real process or a user's module may be about to answer a request. */
  readonly hasUncountedPrograms: boolean;
  readonly containers: Pick<Containers, "saveData">;
  /** Resolves to undefined if the program has ended. */
  wake(podRecord: PodRecord, container: ContainerRecord): Promise<HandlerTarget | undefined>;
}

const holdTimers = (containers: readonly ContainerRecord[]): HeldTimers[] =>
  containers.flatMap(
    ({ program }) => (program?.isSimulated && program.isRunning && program.simulation?.holdTimers()) || [],
  );

/** Whether stopping the container can have an effect outside its pod, such as a request or a file in a volume. */
export const reactsToStop = ({ program, spec, externalProgram }: ContainerRecord): boolean =>
  program?.runsCommand === true &&
  !externalProgram?.hold &&
  (program.isRunning || program.idle?.stopCode === undefined || spec.lifecycle?.preStop !== undefined);

/** A first start that the stop could not await is cut and reported. Its entry point would ignore the signal. */
function needsGracefulStop(container: ContainerRecord): boolean {
  const { program, restore } = container;
  if (!program?.isSimulated || restore?.isWaiting || !isRunning(container)) return false;
  return reactsToStop(container) && program.hasWritableVolume() && !program.findFirstStart();
}

const isAlive = ({ container }: HandlerTarget): boolean => container.program?.isRunning === true;

/** The containers of one pod share its grace period. */
class PodStop {
  readonly problems: string[] = [];
  private graceLeftMs: number;
  /** The limit of the whole stop is about real time, so even a long sleep takes only one round from it. */
  private limitLeftMs: number;
  /** The groups of containers that get the signal together. Sidecars come last. */
  readonly groups: readonly (readonly HandlerTarget[])[];

  constructor(
    private readonly host: StopHost,
    private readonly terms: GracefulStopTerms,
    private readonly targets: readonly HandlerTarget[],
  ) {
    const shutdowns = targets.map(describeShutdown);
    this.graceLeftMs = Math.max(...shutdowns.map(({ graceMs }) => graceMs));
    this.limitLeftMs = terms.limitMs;
    const orders = [...new Set([0, ...shutdowns.map(({ order }) => order)])].sort((a, b) => a - b);
    this.groups = orders.map((order) => targets.filter((_, i) => shutdowns[i].order === order));
  }

  private report({ podRecord, container }: HandlerTarget, problem: string): void {
    this.problems.push(`container ${container.spec.name} of pod ${podRecord.namespace}/${podRecord.name} ${problem}`);
  }

  private get deadline(): string {
    if (this.terms.cutShort.aborted) return "before the stop was cut short";
    return this.graceLeftMs > 0 ? "within shutdownSeconds (--shutdown-seconds)" : "within its grace period";
  }

  private get isOutOfTime(): boolean {
    return this.graceLeftMs <= 0 || this.limitLeftMs <= 0;
  }

  async runHooks(): Promise<void> {
    const hooks = this.targets.map((target) => ({ target, isPending: this.startHook(target) }));
    const listPending = (): HandlerTarget[] =>
      hooks.filter(({ target, isPending }) => isAlive(target) && isPending()).map(({ target }) => target);
    // A hook may wait for any program of its pod.
    await this.runWhile(() => listPending().length > 0, allContainers(this.targets[0].podRecord));
    for (const target of listPending()) this.report(target, `did not finish its preStop hook ${this.deadline}`);
  }

  /** Returns a function that tells whether the hook still runs. */
  private startHook(target: HandlerTarget): () => boolean {
    const { stop, spec } = target.container;
    // The container was already being stopped, so its hook has begun.
    if (stop) return () => stop.signalledAt === undefined && stop.hookEndsAt === NEVER;
    const handler = spec.lifecycle?.preStop;
    if (!handler || handler.sleep || this.isOutOfTime) return () => false;

    let isPending = true;
    const onSkipped = (): void => this.report(target, "has a preStop hook that is not fully simulated");
    const context = { podRecord: target.podRecord, name: spec.name, recordEvent() {} };
    void runHook({ ...target, onSkipped }, handler, context).then((error) => {
      isPending = false;
      // A hook that shuts its server down is killed with the container. Its output is left out, as it may hold secrets.
      if (error && isAlive(target))
        this.report(target, `failed its preStop hook (${withoutHandler(error).replace(/, message: .*/s, "")})`);
    });
    return () => isPending;
  }

  async stopGroup(index: number): Promise<void> {
    const targets = (this.groups[index] ?? []).filter(isAlive);
    const containers = targets.map(({ container }) => container);
    for (const { program } of containers) {
      program?.terminate();
      if (program?.state.run?.hasIgnoredSignal) program.kill();
    }
    this.graceLeftMs = Math.max(this.graceLeftMs, MIN_GRACE_MS);
    this.limitLeftMs = Math.max(this.limitLeftMs, MIN_GRACE_MS);
    await this.runWhile(() => targets.some(isAlive), containers);
    for (const target of targets.filter(isAlive))
      this.report(target, `was killed, because it did not exit ${this.deadline}`);
  }

  /** Lets the containers work and sleep while something is pending, and the grace period lasts. */
  private async runWhile(isPending: () => boolean, containers: readonly ContainerRecord[]): Promise<void> {
    const { host, terms } = this;
    while (isPending() && !terms.cutShort.aborted) {
      await Promise.all(this.targets.map(({ running }) => awaitWork(running)));
      if (isPending()) await host.activity.whenBlocked("caller");
      if (!isPending() || this.isOutOfTime) return;

      const timers = holdTimers(containers);
      const sleepMs = Math.min(...timers.map((held) => held.nextDelayMs()));
      const wakesInTime = sleepMs <= this.graceLeftMs;
      let roundMs = wakesInTime ? Math.max(sleepMs, MIN_ROUND_MS) : Math.min(ROUND_MS, this.graceLeftMs);
      const mayAwaitRealWork =
        (host.hasUncountedPrograms && timers.some((held) => held.hasNewConnections())) ||
        (!wakesInTime && containers.some(({ program }) => program?.moduleStart));
      if (mayAwaitRealWork) {
        roundMs = Math.min(roundMs, REAL_PROCESS_WAIT_MS.result);
        await waitAtMost(Promise.all(containers.map(({ program }) => program?.whenExited())), roundMs);
      }
      this.graceLeftMs -= roundMs;
      this.limitLeftMs -= Math.min(roundMs, ROUND_MS);
      for (const held of timers) held.skip(roundMs);
    }
  }
}

/** The brief wait gives steps even to a container that has used up its budget. */
const awaitWork = (running: RunningContainer): Promise<void> =>
  running.whenIdle().then(() => running.whenIdle("brief"));

async function preparePod(host: StopHost, terms: GracefulStopTerms, podRecord: PodRecord): Promise<PodStop[]> {
  const containers = allContainers(podRecord).filter(needsGracefulStop);
  const woken = await Promise.all(containers.map((container) => host.wake(podRecord, container)));
  const targets = woken.filter((target) => target !== undefined);
  holdTimers(containers);
  // A frozen server must be able to run its hook and save its data.
  await Promise.all(targets.map(({ running }) => running.setFrozen(false)));
  return targets.length > 0 ? [new PodStop(host, terms, targets)] : [];
}

/** The containers that still run afterwards are left to `Runner.stopAll`. */
export async function stopGracefully(host: StopHost, terms: GracefulStopTerms): Promise<GracefulStopResult> {
  holdTimers(host.pods.flatMap(allContainers));
  const pods = (await Promise.all(host.pods.map((podRecord) => preparePod(host, terms, podRecord)))).flat();
  // All hooks end before any signal is sent, because a hook may need a server in another pod.
  await Promise.all(pods.map((pod) => pod.runHooks()));
  const unsaved: UnsavedData[] = [];
  for (let index = 0; pods.some(({ groups }) => index < groups.length) && !terms.cutShort.aborted; index++) {
    // A server whose shell does not forward the signal is killed without a chance to save.
    unsaved.push(...host.containers.saveData({ isFinal: true }));
    await Promise.all(pods.map((pod) => pod.stopGroup(index)));
  }
  return { unsaved, problems: [...new Set(pods.flatMap(({ problems }) => problems))] };
}
