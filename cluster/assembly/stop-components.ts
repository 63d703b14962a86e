/** Stops the pods of a cluster, together with its controllers and kubelets, and describes the data that this has cost. */

import type { GracefulStopResult } from "../../kubelet/containers/graceful-stop.js";
import type { FirstStart } from "../../kubelet/pod/first-start.js";
import { type KilledContainer, stopContainers } from "../../runtimes/common/shutdown.js";
import type { StoppingProcesses } from "../../runtimes/local/launchers.js";
import type { StopSteps } from "../../runtimes/oci/runtime.js";
import { notify } from "../options/notify.js";
import type { ClusterComponents, PlaneWith, RunningComponents, StoppedPods } from "../plane/types.js";
import { describeInterruptedWork, formatNames } from "../pod-files/interrupted-work.js";
import { describeUnsavedData } from "../pod-files/unsaved-data.js";
import { awaitFirstStarts, createWaitTerms, describeCutStarts, listFirstStarts } from "../waiting/first-starts.js";

const NOTHING_STOPPED: StoppedPods = { unsaved: [], killed: [], uninitialised: [], notices: [] };

/**
 * The only way to stop pods: for the end of a cluster or fork, for `mockube down`, and for a restore. Later calls have the
 * same result. A later call that is not `graceful` cuts the waiting short.
 */
export function stopPods(
  plane: PlaneWith<"config" | "time" | "components" | "lifecycle">,
  { graceful = false } = {},
): Promise<StoppedPods> {
  const { running } = plane.components;
  if (!running) return Promise.resolve(NOTHING_STOPPED);
  if (!graceful) running.cutShort.abort();
  running.stopping ??= stopComponents(plane, running);
  return running.stopping;
}

const listFirstRuns = (components: ClusterComponents): FirstStart[] =>
  listFirstStarts(components).filter(({ watch }) => watch.isFirstRun);

async function stopComponents(
  plane: PlaneWith<"config" | "time" | "components" | "lifecycle">,
  { shutdown, cutShort }: RunningComponents,
): Promise<StoppedPods> {
  const { pods } = plane.components;
  const startedAt = performance.now();
  let local: StoppingProcesses | undefined;
  let starting: ReadonlyMap<object, number> | undefined;
  let uninitialised: FirstStart[] = [];
  let interrupted: string[] = [];
  let simulated: GracefulStopResult | undefined;
  const isSaving = (): boolean => plane.lifecycle.keepsData === true && !cutShort.signal.aborted;
  // SIGKILL may follow while the stop waits, as with `docker stop`. Later saves report what still fails.
  if (isSaving()) pods?.flush({ isFinal: true });
  const limitMs = plane.config.options.shutdownSeconds * 1000;
  const heldExits = pods?.launchers.holdExits();
  if (pods) pods.probePauses.isClusterStopping = true;
  const haveAllExited = (): boolean =>
    !!heldExits?.pods.size && listFirstRuns(plane.components).every(({ pod }) => heldExits.pods.has(pod));
  const awaitFirstRuns = async (mustStopNow = () => false): Promise<void> => {
    const isInterrupted = (): boolean => cutShort.signal.aborted || mustStopNow() || haveAllExited();
    // The other half of the limit leaves the servers time to stop.
    const terms = createWaitTerms(plane.time, isInterrupted, limitMs / 2);
    await awaitFirstStarts(plane, terms, listFirstRuns);
    starting = new Map(
      listFirstRuns(plane.components).map(({ container, watch }) => [container, watch.remainingMs?.(terms) ?? 0]),
    );
  };
  // The kubelets save the data of simulated programs, and hand real containers over. They hand over the local programs
  // that get a grace period too, and signal the others.
  const unwind = (): Promise<void> => {
    local = pods?.launchers.beginStop({ isGraceful: isSaving() });
    const stopped = shutdown.unwind();
    return stopped.finally(() => {
      heldExits?.release();
      // After a restore, new kubelets take over.
      if (pods) pods.probePauses.isClusterStopping = false;
    });
  };
  const stopKubelets = async (): Promise<void> => {
    try {
      uninitialised = listFirstRuns(plane.components);
      interrupted = describeInterruptedWork(plane, "when the cluster resumes");
      if (isSaving()) simulated = await pods?.kubelet.stopSimulatedContainers({ limitMs, cutShort: cutShort.signal });
    } finally {
      await unwind();
    }
  };
  const steps: StopSteps = {
    cutShort: cutShort.signal,
    awaitFirstStarts: awaitFirstRuns,
    stopKubelets,
    async stopContainers(real) {
      const all = [...real, ...(local?.listHandedOver() ?? [])];
      if (all.length === 0) return [];
      // Simulated programs may have taken any time, but the servers keep their half of the limit.
      const leftMs = Math.max(startedAt + limitMs - performance.now(), limitMs / 2);
      const terms = { limitMs: leftMs, cutShort: cutShort.signal, starting };
      return stopContainers(all, terms, (message) => notify(plane.config.options, message));
    },
  };
  const killed = await (pods?.realRuntime?.stopAll(steps) ?? stopWithoutRealImages(steps));
  const killedLocally = (await local?.whenExited()) ?? [];
  const outOfReach = (local?.listHandedOver() ?? [])
    .filter(({ isOutOfReach }) => isOutOfReach)
    .map(({ podName }) => podName);
  return {
    unsaved: [...(simulated?.unsaved ?? []), ...(pods?.lostData() ?? [])],
    killed: [...killed.filter(({ podName }) => !outOfReach.includes(podName)), ...killedLocally],
    uninitialised,
    notices: [
      ...(simulated?.problems.length ? [formatNames(simulated.problems, "; ")] : []),
      ...outOfReach.map(
        (pod) => `the program of pod ${pod} may still run, because the command that started it does not answer`,
      ),
      ...interrupted,
    ],
  };
}

async function stopWithoutRealImages(steps: StopSteps): Promise<KilledContainer[]> {
  if (!steps.cutShort.aborted) await steps.awaitFirstStarts();
  // The processes must end even if a kubelet has failed, so the kubelet's error is thrown last.
  const kubelets = steps.stopKubelets();
  await kubelets.catch(() => {});
  const killed = await steps.stopContainers([]);
  await kubelets;
  return killed;
}

const formatPods = (pods: readonly string[]): string => [...new Set(pods)].sort().join(", ");

/** Names the pods for which a graceful stop would wait. `savers` are those that are asked to save before it. */
export function describeShutdownWait(
  plane: PlaneWith<"config" | "components" | "lifecycle">,
  savers: readonly string[] = [],
): string | undefined {
  const { realRuntime, launchers } = plane.components.pods ?? {};
  const real = realRuntime?.listRunningPods() ?? [];
  const pods = [...real, ...((plane.lifecycle.keepsData && launchers?.listWriters()) || [])];
  const starting = listFirstRuns(plane.components).flatMap(({ pod }) => (real.includes(pod) ? [] : pod));
  const waits = [
    savers.length > 0 && `for these pods to save their keys: ${formatPods(savers)}`,
    starting.length > 0 && `for the first start of these pods: ${formatPods(starting)}`,
    pods.length > 0 && `up to ${plane.config.options.shutdownSeconds} s for these pods to stop: ${formatPods(pods)}`,
  ].filter(Boolean);
  return waits.length > 0 ? `waiting ${waits.join("; and ")}` : undefined;
}

const CAUSES: Readonly<Record<KilledContainer["cause"], string>> = {
  ignoredSignal: "its process 1 ignored the stop signal (if it is a shell, start the server with exec)",
  gracePeriod: "its terminationGracePeriodSeconds had passed",
  limit: "the limit of --shutdown-seconds (shutdownSeconds) was reached",
  cutShort: "it did not stop within two seconds",
  noVolume: "a program without a writable volume has only two seconds to stop",
  outside: "something else sent it SIGKILL, or the command that started it has ended",
};

interface DataLoss {
  readonly message: string;
  /** Whether data could not be saved, or a server ran out of time although the stop was meant to wait for it. */
  readonly isFailure: boolean;
}

function describeKills(killed: readonly KilledContainer[]): string | undefined {
  const list = new Set(killed.map(({ podName, cause }) => `pod ${podName} was killed, because ${CAUSES[cause]}`));
  return list.size > 0 ? `${[...list].join("; ")}. Data that was not yet written to a volume is lost` : undefined;
}

/** Such a program may have been writing to the user's own files. */
function describeKillsWithoutVolume(killed: readonly KilledContainer[]): string | undefined {
  const pods = killed.filter(({ cause }) => cause === "noVolume").map(({ podName }) => podName);
  return pods.length > 0 ? `these pods were killed, because ${CAUSES.noVolume}: ${formatPods(pods)}` : undefined;
}

/** Returns undefined if nothing was lost or interrupted. */
export function describeDataLoss({ unsaved, killed, uninitialised, notices }: StoppedPods): DataLoss | undefined {
  const writers = killed.filter(({ hasData }) => hasData);
  const parts = [
    describeUnsavedData(unsaved),
    describeKills(writers),
    describeKillsWithoutVolume(killed),
    ...describeCutStarts(uninitialised, "stopped"),
    ...notices,
  ].filter((part) => part !== undefined);
  if (parts.length === 0) return undefined;
  const hasTimedOut = writers.some(({ cause }) => cause === "gracePeriod" || cause === "limit");
  return { message: parts.join(". "), isFailure: unsaved.length > 0 || hasTimedOut };
}
