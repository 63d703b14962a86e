/** Adds a pod's checkpoint to the record that the kubelet has recovered from its status. */
import { resolveImage } from "../pod/identity.js";
import type { ProbeWorker } from "../pod/probe-worker.js";
import { allContainers, type ContainerRecord, isRunning, type PodRecord } from "../pod/records.js";
import { type CheckpointedRun, updateRestore } from "../pod/restore-state.js";
import type { ContainerSpec, ProbeType } from "../pod/spec.js";
import type { StartInputs } from "../pod/start-inputs.js";
import type { BackOffCheckpoint, ContainerCheckpoint, PodCheckpoint, ProbeCheckpoint } from "./checkpoint.js";

function continueBackOff(container: ContainerRecord, backOff: BackOffCheckpoint, shiftMs: number): void {
  const { consecutiveCrashes, retryAt, pullBackoff, startFailure } = backOff;
  container.consecutiveCrashes = consecutiveCrashes;
  if (retryAt !== undefined) container.retryAt = retryAt + shiftMs;
  if (pullBackoff) container.pullBackoff = { ...pullBackoff, retryAt: pullBackoff.retryAt + shiftMs };
  if (startFailure) container.startFailure = { ...startFailure, at: startFailure.at + shiftMs };
}

/** The status may lack the latest exits and restarts. The copy repeats those, and must not count them twice. */
function rewindBackOff(container: ContainerRecord, { backOff, restartCount }: ContainerCheckpoint, now: number): void {
  const { consecutiveCrashes = 0, retryAt } = backOff ?? {};
  const beforeLatestRun = consecutiveCrashes - (retryAt === undefined ? 0 : 1);
  const unreportedRestarts = restartCount - container.restartCount;
  const isRestartDue = container.state.kind === "terminated";
  container.consecutiveCrashes = Math.max(0, beforeLatestRun - unreportedRestarts + Number(isRestartDue)) || undefined;
  if (isRestartDue) container.retryAt = now;
}

const continueWorker = ({ isCounting: _, ...probe }: ProbeCheckpoint, shiftMs: number): ProbeWorker => ({
  ...probe,
  roundAt: probe.roundAt + shiftMs,
  earlyAt: probe.earlyAt + shiftMs,
  hasRun: true,
  isInFlight: false,
  needsRecheck: false,
});

function continueRun(
  container: ContainerRecord,
  saved: ContainerCheckpoint,
  start: StartInputs,
  copiedAt: number,
  shiftMs: number,
): CheckpointedRun {
  const { simulation, since } = saved;
  const probeRounds: { [T in ProbeType]?: number } = {};
  let startUpMs = 0;
  for (const [type, probe] of Object.entries(simulation?.probes ?? {}) as [ProbeType, ProbeCheckpoint][]) {
    if (!probe.isCounting) {
      probeRounds[type] = probe.roundAt + shiftMs;
      continue;
    }
    container.probes = { ...container.probes, [type]: continueWorker(probe, shiftMs) };
    if (type !== "readiness" && !probe.hasPassed) startUpMs = copiedAt - since;
  }
  if (simulation?.failedProbe) container.failedProbe = simulation.failedProbe;
  const spentGraceMs = copiedAt - (simulation?.killedSince ?? copiedAt);
  return { start, memory: simulation?.memory, hooks: simulation?.hooks, probeRounds, startUpMs, spentGraceMs };
}

/** A fork's kubelet starts after the first write. If that has changed an image, the next sync must still see the change. */
function revertImage(podRecord: PodRecord, container: ContainerRecord, image: string | undefined): void {
  if (container.spec.image === image) return;
  (container as { spec: ContainerSpec }).spec = { ...container.spec, image };
  container.image = resolveImage(image);
  podRecord.generation = undefined;
}

function applyToContainer(
  podRecord: PodRecord,
  container: ContainerRecord,
  saved: ContainerCheckpoint,
  copiedAt: number,
  now: number,
): void {
  const { start, backOff, evidence, since } = saved;
  const shiftMs = now - copiedAt;
  const isSameRun = saved.id === container.id;
  if (evidence) Object.assign(container, evidence);
  if (backOff && backOff.image === container.spec.image) {
    if (isSameRun && !isRunning(container)) continueBackOff(container, backOff, shiftMs);
    else rewindBackOff(container, saved, now);
  }
  const continuesRun = start && isSameRun && isRunning(container);
  if (continuesRun) revertImage(podRecord, container, start.spec.image);
  const run = continuesRun ? continueRun(container, saved, start, copiedAt, shiftMs) : undefined;
  if (container.id) updateRestore(container, { type: "apply", runBeganAt: since + shiftMs, run });
}

export function applyCheckpoint(
  podRecord: PodRecord,
  { at, containers, lastMounted }: PodCheckpoint,
  now: number,
): void {
  if (lastMounted) podRecord.lastMounted = lastMounted;
  for (const container of allContainers(podRecord)) {
    const saved = containers.find(({ name }) => name === container.spec.name);
    if (saved) applyToContainer(podRecord, container, saved, at, now);
  }
}
