/** Takes the checkpoint of all containers. Every fork does this for thousands of idle pods, so it mostly reads fields. */
import type { IssuedTokens } from "../launch-config/tokens.js";
import type { ContainerRecord, PodRecord } from "../pod/records.js";
import type { HookProgress } from "../pod/restore-state.js";
import type { ProbeType } from "../pod/spec.js";
import { NEVER } from "../pod/step.js";
import type { ContainerCheckpoint, PodCheckpoint, ProbeCheckpoint, SimulationCheckpoint } from "./checkpoint.js";
import { skippedMs } from "./simulated/skipped-time.js";

const PROBE_TYPES: readonly ProbeType[] = ["startup", "readiness", "liveness"];

/** A probe that passed this soon after the start did not have to wait for the command. */
const IMMEDIATE_PASS_MS = 1000;

/** Whether a copy is ready as soon as it runs, so that it need not repeat the readiness probe to find that out. */
function isReadyAtOnce({ program, probes, runningSince }: ContainerRecord): boolean {
  if (!program?.mustStartInOrder) return true;
  return skippedMs(program) === 0 && (probes?.readiness?.passingSince ?? 0) - runningSince < IMMEDIATE_PASS_MS;
}

function captureProbes(container: ContainerRecord, isChanged: boolean): SimulationCheckpoint["probes"] {
  const { probes = {}, ready } = container;
  // A client's change may fail the next round, and a recheck would then skip the failure threshold.
  const mayFailNext = isChanged && isReadyAtOnce(container);
  const saved: { [T in ProbeType]?: ProbeCheckpoint } = {};
  for (const type of PROBE_TYPES) {
    const worker = probes[type];
    // Until it has rechecked, the status is still that of an earlier copy or of the time before a restart.
    if (!worker || worker.needsRecheck) continue;
    const { roundAt, earlyAt, earlyAttemptsLeft, successes, failures, hasPassed, lastFailure } = worker;
    const isCounting =
      failures > 0 ||
      (type === "startup" && worker.hasRun && !hasPassed && !container.started) ||
      (type === "readiness" && successes > 0 && (!ready || mayFailNext));
    saved[type] = { roundAt, earlyAt, earlyAttemptsLeft, successes, failures, hasPassed, lastFailure, isCounting };
  }
  return saved;
}

function captureHooks({ restore, postStart, stop }: ContainerRecord, now: number): HookProgress {
  // Until their turn, the hooks are where they were in the origin of this copy.
  const inherited = restore?.run?.hooks;
  const preStopLeftMs = stop && stop.hookEndsAt !== NEVER ? Math.max(0, stop.hookEndsAt - now) : undefined;
  return {
    isPostStartRunning: restore?.isWaiting ? inherited?.isPostStartRunning === true : postStart !== undefined,
    preStopLeftMs: stop ? preStopLeftMs : inherited?.preStopLeftMs,
  };
}

function captureSimulation(container: ContainerRecord, now: number): SimulationCheckpoint {
  const { program, restore, probes, failedProbe, stop } = container;
  const memory = program?.state.run
    ? program.simulation?.captureMemory()
    : (program?.releasedMemory ?? restore?.run?.memory);
  return {
    memory,
    probes: probes && captureProbes(container, memory?.isChanged === true),
    failedProbe,
    killedSince: stop?.requestedAt,
    hooks: captureHooks(container, now),
  };
}

function captureContainer(container: ContainerRecord, now: number): ContainerCheckpoint {
  const { spec, id, program, realRun, externalProgram, consecutiveCrashes, retryAt, pullBackoff, startFailure } =
    container;
  const isSimulated = !realRun && !externalProgram && !pullBackoff?.isReal;
  const isWaiting = isSimulated && (retryAt !== undefined || pullBackoff !== undefined);
  const hasBackOff = isWaiting || (isSimulated && consecutiveCrashes !== undefined);
  const hasSimulation =
    isSimulated &&
    program &&
    (program.state.run ||
      program.releasedMemory ||
      container.probes ||
      container.stop ||
      container.restore?.run?.memory);
  const { endCause, injectedEnds, refusals, failedRuns } = container;
  return {
    name: spec.name,
    id,
    restartCount: container.restartCount,
    since: container.restore?.runBeganAt ?? container.runningSince,
    start: program?.inputs,
    simulation: hasSimulation ? captureSimulation(container, now) : undefined,
    backOff: hasBackOff ? { image: spec.image, consecutiveCrashes, retryAt, pullBackoff, startFailure } : undefined,
    evidence: hasBackOff ? { endCause, injectedEnds, refusals, failedRuns } : undefined,
  };
}

const hasConfigObjects = ({ start }: ContainerCheckpoint): boolean => start?.snapshot.objects !== undefined;

/** `unseen` has the inherited pods that this kubelet has not synced yet. */
export function capturePods(
  podRecords: Iterable<PodRecord>,
  unseen: ReadonlyMap<string, PodCheckpoint>,
  tokensByPod: ReadonlyMap<string, IssuedTokens>,
  captureMounted: (podRecord: PodRecord) => PodCheckpoint["lastMounted"],
  now: number,
): ReadonlyMap<string, PodCheckpoint> {
  const pods = new Map(unseen);
  const capture = (container: ContainerRecord): ContainerCheckpoint => captureContainer(container, now);
  for (const podRecord of podRecords) {
    const { uid, terminated, containers, ephemeralContainers } = podRecord;
    if (terminated) continue;
    const saved = containers.concat(ephemeralContainers).map(capture);
    // A fork's kubelet starts after the first write, which may delete one of these objects.
    const lastMounted = saved.some(hasConfigObjects) ? captureMounted(podRecord) : podRecord.lastMounted;
    pods.set(uid, { at: now, containers: saved, tokens: tokensByPod.get(uid), lastMounted });
  }
  return pods;
}
