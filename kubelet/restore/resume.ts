/** Runs the commands of restored containers again. Their status does not change, so this is not a restart. */

import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import type { Pod } from "../../client/api.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { describeRealRun } from "../containers/drivers/real.js";
import type { Runner } from "../containers/runner.js";
import type { Behaviour } from "../placeholder/behaviour.js";
import { FOREVER } from "../pod/prediction.js";
import type { RealRuntime } from "../pod/real-runtime.js";
import {
  allContainers,
  type ContainerRecord,
  hasSucceeded,
  isAwaitingResume,
  isRunning,
  type PodRecord,
  stopContainer,
} from "../pod/records.js";
import { updateRestore } from "../pod/restore-state.js";
import { wasPodReady } from "./real/condition.js";
import { recoverImageId } from "./recover.js";
import { repeatStartUp, setOriginTime } from "./simulated/skipped-time.js";

/** Prepares the running containers to run their commands again, after a fork, a restore or a restart of mockube. */
export function prepareResume(
  pod: Pod,
  podRecord: PodRecord,
  behaviour: Behaviour,
  runner: Runner | undefined,
  now: number,
): void {
  const toStart: ContainerRecord[] = [];
  for (const container of allContainers(podRecord).filter(isRunning)) {
    const prediction = behaviour.predict(pod, container.spec, container.role);
    // A prediction is already set here only if an older mockube version started the container (see recover.ts). Such
    // a container must keep running, so do not start its program if that would exit at once.
    const mustKeepRunning = container.prediction !== undefined;
    container.prediction = mustKeepRunning ? { ...prediction, run: FOREVER, outlivesProgram: true } : prediction;
    if (!runner || (mustKeepRunning && prediction.run?.seconds === 0)) continue;
    updateRestore(container, { type: "wait" });
    runner.recreate(pod, podRecord, container);
    // Its process ended with the previous mockube. A real server must not start only to be stopped, and a force-deleted
    // pod has no grace period in which to run its hooks and handlers.
    const { deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata;
    if (deletionTimestamp && (container.realRun || deletionGracePeriodSeconds === 0)) {
      stopContainer(container, SIGKILL_EXIT_CODE, formatTimestamp(now), "ContainerStatusUnknown");
      continue;
    }
    toStart.push(container);
  }
  // Real containers resume by the steps of real/steps.ts.
  if (toStart.length > 0 && !toStart.some(isAwaitingResume))
    podRecord.sync = { toKill: [], toStart, isResume: true, notBefore: 0 };
}

export function recoverRealContainer(pod: Pod, container: ContainerRecord, runtime: RealRuntime): void {
  recoverImageId(pod, container);
  if (!container.id) return;
  if (container.role === "init" && hasSucceeded(container)) {
    container.realRun = describeRealRun(runtime, pod, container);
    return;
  }
  const wasReady = container.ready || wasPodReady(pod);
  updateRestore(container, { type: "beginAttempts", wasReady, restartCount: container.restartCount });
}

/** Starts the program of a container whose turn it is, unless it can be deferred. */
export function resumeProgram(runner: Runner, podRecord: PodRecord, container: ContainerRecord): void {
  const { program, restore } = container;
  if (!program) return;
  program.startOrder = runner.host.nextOrder();
  // Another container may have woken the program before its turn.
  void program.restoreChanges();
  if (program.isDeferrable) {
    // What is predicted of a deferred program holds only for its image's files.
    if (program.hasSavedChanges) void runner.wake(podRecord, container);
    return;
  }
  const startUpMs = program.mustStartInOrder && !program.isContinued ? restore?.run?.startUpMs : undefined;
  if (startUpMs) setOriginTime(program, startUpMs);
  if (program.isDeferred) program.ensureStarted();
  runner.work.track(podRecord, startUpMs ? repeatStartUp(program, startUpMs) : program.whenIdle("brief"));
}
