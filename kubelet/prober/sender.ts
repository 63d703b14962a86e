/** Gets a probe to its container: wakes the program, waits out a pause, and lets `run-probe.ts` send it. */

import type { Probe } from "../../api/kinds/schema/api/core.v1.js";
import type { HandlerTarget } from "../containers/handlers/target.js";
import type { Runner } from "../containers/runner.js";
import type { MissedProbe } from "../containers/waking.js";
import type { ContainerProgram } from "../pod/program.js";
import type { ContainerRecord, PodRecord } from "../pod/records.js";
import { PROBE_FIELDS, type ProbeType } from "../pod/spec.js";
import { type ProbePauses, probeUnpaused } from "./pauses.js";
import { type ProbeResult, UNKNOWN } from "./probe-result.js";
import { runProbe } from "./run-probe.js";
import { takeUnsentProbes } from "./worker.js";

interface ProbeRun {
  readonly type: ProbeType;
  readonly probe: Probe;
  /** Whether to let the program finish starting first. */
  readonly waitsForIdle: boolean;
}

export const takeMissedProbes = (container: ContainerRecord, now: number): MissedProbe[] =>
  takeUnsentProbes(container, now).map(({ probe, at }) => ({ at, send: (target) => runProbe(target, probe) }));

/**
 * Runs an exec probe while a real process has no port yet. A failure is retried like a refused connection. An unknown
 * result would make the pod ready at once, so it first gives a server some time to listen.
 */
async function probeStartingProcess(
  target: HandlerTarget,
  probe: Probe,
  program: ContainerProgram,
): Promise<ProbeResult> {
  const outcome = await runProbe(target, probe);
  if (outcome.result === "unknown" && target.container.spec.ports?.length) await program.whenListening?.();
  return { ...outcome, isRefused: outcome.result === "failure" };
}

export class ProbeSender {
  /** The latest network probe of each container that has one in progress. */
  private readonly networkProbes = new Map<ContainerRecord, Promise<ProbeResult>>();

  constructor(
    readonly runner: Runner,
    private readonly pauses: ProbePauses | undefined,
  ) {}

  send(podRecord: PodRecord, container: ContainerRecord, run: ProbeRun, done: (result: ProbeResult) => void): void {
    const { type, probe, waitsForIdle } = run;
    const handler = { source: PROBE_FIELDS[type], isCommand: probe.exec !== undefined, waitsForIdle };
    this.runner.runHandler(podRecord, container, handler, async (target) => {
      done(target ? await probeUnpaused(this.pauses, type, () => this.sendInTurn(target, probe)) : UNKNOWN);
    });
  }

  /**
   * Sends a container's network probes in turn. A real kubelet's workers start at random offsets, so a server that
   * accepts one connection at a time, such as a loop around `nc -l`, does not get two probes in the same moment.
   */
  private async sendInTurn(target: HandlerTarget, probe: Probe): Promise<ProbeResult> {
    const { container, running } = target;
    const { program } = container;
    if (this.pauses?.isHibernating && program?.hasRealProcess) return { result: "skipped", output: "" };
    if (probe.exec && program?.hasRealProcess && !program.firstListen)
      return probeStartingProcess(target, probe, program);
    if (probe.exec) return runProbe(target, probe);
    const previous = this.networkProbes.get(container);
    const whenServerIsIdle =
      previous &&
      this.runner.work
        .awaitOutcome(running, previous)
        .then(() => new Promise(setImmediate))
        .then(() => running.whenIdle("brief"));
    const send = (): Promise<ProbeResult> => runProbe(target, probe);
    const result = whenServerIsIdle ? whenServerIsIdle.then(send) : send();
    this.networkProbes.set(container, result);
    try {
      return await result;
    } finally {
      if (this.networkProbes.get(container) === result) this.networkProbes.delete(container);
    }
  }
}
