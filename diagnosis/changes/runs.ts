/** Decides when a pod has really worked. A container that crashes is Ready for a while in each run. Pure. */
import type { ContainerStateTerminated } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { containerStatusesOf, isPodActive, isPodReady, podCondition } from "../../client/helpers/pod-util.js";
import { timeOf } from "../objects/fields.js";
import type { Lifeline } from "./past.js";
import { type RevisionSet, unite } from "./spans.js";

/** A run of this length has worked, however it has ended. */
const STEADY_MS = 120_000;
/** A status has whole seconds, so a shorter run may have ended at once. */
const MIN_RUN_MS = 2000;
const STARTING_REASONS: ReadonlySet<string> = new Set(["ContainerCreating", "PodInitializing"]);

const lengthOf = ({ startedAt, finishedAt }: ContainerStateTerminated): number =>
  timeOf(finishedAt) - timeOf(startedAt);

/** The longest run that still resembles one of this length. */
const withMargin = (ms: number): number => ms * 1.25 + 1000;

/** Lists the IDs of the runs that were part of a crash loop: they have ended at once, or after as long as another. */
function findLoopingRuns(versions: readonly Pod[]): Set<string | undefined> {
  const exits = versions
    .filter(({ metadata }) => !metadata.deletionTimestamp)
    .flatMap(({ status }) => status?.containerStatuses ?? [])
    .flatMap(({ name, state, lastState }) =>
      [state?.terminated, lastState?.terminated].flatMap((exit) =>
        exit ? { name, id: exit.containerID, ms: lengthOf(exit) } : [],
      ),
    );
  const runs = [...new Map(exits.map((exit) => [exit.id, exit])).values()];
  const hasTwin = (run: (typeof runs)[number]): boolean =>
    runs.some(
      (other) =>
        other !== run && other.name === run.name && other.ms <= withMargin(run.ms) && run.ms <= withMargin(other.ms),
    );
  const looping = runs.filter((run) => run.ms < MIN_RUN_MS || (run.ms < STEADY_MS && hasTwin(run)));
  return new Set(looping.map(({ id }) => id));
}

/** `versions` belong to one pod. `endTime` is the time of its deletion, or the present. */
export function findWorkingSpans(versions: Lifeline<Pod>, endTime: number): RevisionSet {
  const looping = findLoopingRuns(versions.map(({ object }) => object));
  const works = (pod: Pod): boolean =>
    (pod.status?.containerStatuses ?? []).every(({ containerID, state, lastState }) => {
      if (looping.has(containerID)) return false;
      const exit = lastState?.terminated;
      // The run after one of a crash loop must first outlast it.
      if (!exit || !looping.has(exit.containerID)) return true;
      return endTime - timeOf(state?.running?.startedAt) > withMargin(lengthOf(exit)) + MIN_RUN_MS;
    });
  return unite(versions.filter(({ object }) => isPodActive(object) && isPodReady(object) && works(object)));
}

/** Whether a pod's status tells of more than a start in progress. */
export function showsFailure(pod: Pod): boolean {
  if (pod.status?.phase === "Failed" || podCondition(pod, "PodScheduled")?.status === "False") return true;
  return containerStatusesOf(pod).some(({ state, restartCount }) => {
    const reason = state?.waiting?.reason;
    return restartCount > 0 || Boolean(state?.terminated?.exitCode) || (reason && !STARTING_REASONS.has(reason));
  });
}
