/** Creates, starts and stops the programs of the containers on all nodes, and runs their hooks. */

import type { Pod } from "../../client/api.js";
import type { OnAttempt, RunningContainer } from "../../containers/contract/index.js";
import { hookFailedEvent, type PodEvent } from "../pod/events.js";
import type { ContainerProgram } from "../pod/program.js";
import { allContainers, type ContainerRecord, type PodRecord } from "../pod/records.js";
import { updateRestore } from "../pod/restore-state.js";
import { createErrorMessage, startErrorMessage } from "../pod/runtime-errors.js";
import type { SkipSource } from "../pod/skips.js";
import type { DriverHost } from "./drivers/driver.js";
import { createProgram } from "./drivers/index.js";
import { RefusalRecorder } from "./drivers/refusals.js";
import { type GracefulStopResult, type GracefulStopTerms, stopGracefully } from "./graceful-stop.js";
import { runHook, withoutHandler } from "./handlers/hooks.js";
import type { HandlerTarget } from "./handlers/target.js";
import { PodWork } from "./pod-work.js";
import { describeShutdown } from "./shutdown-terms.js";
import { isUnfinishedWork } from "./unfinished-work.js";
import { createWaker, type MissedProbe } from "./waking.js";

interface RunnerOptions extends Omit<DriverHost, "refusals" | "nextOrder"> {
  readonly kubernetesVersion: string;
  pods(): Iterable<PodRecord>;
  find(uid: string): PodRecord | undefined;
  /** Returns the probes that a deferred server was predicted to answer, oldest first. */
  takeMissedProbes(container: ContainerRecord, now: number): MissedProbe[];
}

/** A probe or a hook. */
interface Handler {
  readonly source: SkipSource;
  readonly isCommand: boolean;
  /** Whether to let the program finish starting first. */
  readonly waitsForIdle: boolean;
}

export class Runner {
  readonly work: PodWork;
  readonly host: DriverHost;
  /** Starts a deferred program. Resolves to undefined if the program has ended or cannot start. */
  readonly wake: ReturnType<typeof createWaker>;
  private hasCreatedPrograms = false;

  constructor(readonly options: RunnerOptions) {
    const { containers, clock, activity, find, takeMissedProbes } = options;
    const work = new PodWork(activity);
    const onChange = (podRecord: PodRecord): void => {
      if (!work.isAwaited(podRecord) && find(podRecord.uid) === podRecord) options.onChange(podRecord);
    };
    let order = 0;
    const refusals = new RefusalRecorder(containers, () => clock.now());
    this.work = work;
    this.host = { ...options, onChange, refusals, nextOrder: () => ++order };
    this.wake = createWaker({ clock, work, takeMissedProbes, onChange, targetOf: this.targetOf.bind(this) });
  }

  /** Gives a container its program, without starting it. */
  private create(pod: Pod, podRecord: PodRecord, container: ContainerRecord): ContainerProgram | undefined {
    this.hasCreatedPrograms = true;
    const program = createProgram({ host: this.host, pod, podRecord, record: container });
    if (!program) return undefined;
    if (!program.isSimulated || program.moduleStart) this.work.hasUncountedPrograms = true;
    container.program = program;
    return program;
  }

  /** Does the same for a container that was running before a fork, a restore or a restart of mockube. */
  recreate(pod: Pod, podRecord: PodRecord, container: ContainerRecord): void {
    const program = this.create(pod, podRecord, container);
    if (!program?.isContinued && isUnfinishedWork(pod, container, this.options.clock))
      updateRestore(container, { type: "interrupt" });
  }

  /** Starts a container's program, or prepares it to start on demand. Returns an error message if it cannot start. */
  start(pod: Pod, podRecord: PodRecord, container: ContainerRecord): string | undefined {
    const { logs, changeFolders, helper } = this.options;
    const { spec, role, restartCount } = container;
    if (restartCount > 0) logs.skipped.clear(podRecord.uid, spec.name);
    changeFolders?.clear(podRecord.uid, spec.name);
    const program = this.create(pod, podRecord, container);
    if (!program) return container.prediction?.fault;
    // An ephemeral container sees the ports of the pod's programs, and the processes of its target.
    for (const other of role === "ephemeral" ? podRecord.containers : [])
      if (other.program?.idle || other.spec.name === spec.targetContainerName) void this.wake(podRecord, other);
    if (program.isDeferrable) return undefined;

    let running: RunningContainer;
    try {
      running = program.start();
    } catch (error) {
      container.program = undefined;
      const { code, place, message } = error as { code?: string; place?: string; message: string };
      // `prepareMounts` has reported the mounts that can fail, except for causes such as a full disk.
      if (place !== undefined) return createErrorMessage(`${place}: ${message.toLowerCase()}`);
      const { command, args } = helper.launchConfigOf(podRecord, container, program.inputs);
      return startErrorMessage(command?.[0] ?? args?.[0] ?? "", code);
    }
    // A program with stdin may exit at once. A client must not see it running, or it would try to attach.
    const started = spec.stdin ? this.work.awaitOutcome(running, running.exited) : program.whenIdle("brief");
    this.work.track(podRecord, started);
    return undefined;
  }

  /** Sends the stop signal. A deferred program gets it only if it starts later. */
  signal(podRecord: PodRecord, { program }: ContainerRecord): void {
    if (!program?.runsCommand || !program.isRunning) return;
    program.terminate();
    this.work.track(podRecord, program.whenIdle("brief"));
  }

  private targetOf(podRecord: PodRecord, container: ContainerRecord, running: RunningContainer): HandlerTarget {
    const { containers, logs, clock, kubernetesVersion, helper, activity } = this.options;
    const services = { containers, skipped: logs.skipped, clock, activity, kubernetesVersion };
    return { pod: helper.podOf(podRecord), podRecord, container, running, onSkipped() {}, ...services };
  }

  /**
   * Wakes the container, and runs a probe or a hook against it. The pod's sync waits until `run` has finished or is
   * blocked. `run` gets undefined if the program has ended.
   */
  runHandler(
    podRecord: PodRecord,
    container: ContainerRecord,
    handler: Handler,
    run: (target: HandlerTarget | undefined) => Promise<void>,
  ): void {
    const { source } = handler;
    const onSkipped = container.program?.createSkipRecorder(source) ?? (() => {});
    const onAttempt: OnAttempt = (attempt) => this.host.refusals.record(container, source, attempt);
    const send = (running: RunningContainer | undefined): void => {
      const finished = run(running && { ...this.targetOf(podRecord, container, running), onSkipped, onAttempt });
      this.work.track(podRecord, running ? this.whenHandlerBlocks(container, handler, running, finished) : finished);
    };
    this.work.track(podRecord, this.sendWhenAwake(podRecord, container, handler, send));
  }

  private async sendWhenAwake(
    podRecord: PodRecord,
    container: ContainerRecord,
    { waitsForIdle }: Handler,
    send: (running: RunningContainer | undefined) => void,
  ): Promise<void> {
    const running = await this.wake(podRecord, container);
    if (!running || !waitsForIdle) return send(running);
    // A probe sent too early would fail, and would not be repeated until its next period.
    await running.whenIdle("brief");
    if (!running.simulation?.isBusy) return send(running);
    // The program is slow to start, and the pod's status cannot wait that long.
    const sent = running.whenIdle().then(() => send(running));
    this.work.trackInBackground(sent, "long");
  }

  /** Resolves when a probe or a hook has finished, or is waiting for something. */
  private whenHandlerBlocks(
    { realRun }: ContainerRecord,
    { isCommand }: Handler,
    running: RunningContainer,
    finished: Promise<void>,
  ): Promise<unknown> {
    // Nothing tells whether a real container's command waits. It gets one turn, and reports its result whenever it ends.
    if (isCommand && realRun) return Promise.race([finished, new Promise(setImmediate)]);
    return this.work.awaitOutcome(running, finished);
  }

  /** Runs an `exec` or `httpGet` hook. `done` gets the error message if it fails, and the pod is then synced. */
  runHook(
    podRecord: PodRecord,
    container: ContainerRecord,
    type: "postStart" | "preStop",
    done: (error?: string) => void,
  ): void {
    const { program, spec } = container;
    const handler = spec.lifecycle?.[type] ?? {};
    const recordEvent = (event: PodEvent): void => this.host.recordEvents(podRecord, [event]);
    const isCommand = handler.exec !== undefined;
    const waitsForIdle = !isCommand && type === "postStart";
    this.runHandler(podRecord, container, { source: type, isCommand, waitsForIdle }, async (target) => {
      let error = await runHook(target, handler, { podRecord, name: spec.name, recordEvent });
      // The command may still reach an unsimulated program that the hook depends on, and then the failure is ignored.
      if (error !== undefined && program && type === "postStart") await program.whenIdle("brief");
      if (!program?.runsCommand) error = undefined;
      if (error !== undefined && type === "preStop")
        recordEvent({ ...hookFailedEvent(container, "PreStop"), detail: withoutHandler(error) });
      if (type === "postStart" && program?.hasSavedChanges) await program.restoreChanges(true);
      done(error);
      this.host.onChange(podRecord);
    });
  }

  /** Prepares a pod's programs for the loss of their node's power. Call it just before they are ended. */
  powerOff(podRecord: PodRecord): void {
    for (const container of allContainers(podRecord)) {
      const { program, restore } = container;
      program?.powerOff?.();
      if (!program?.isDeferrable || !program.isDeferred || restore?.isWaiting) continue;
      // A deferred program has not written its start-up messages yet. Run it for those, which is all that it does.
      program.ensureStarted();
      container.program = undefined;
      const ended = program.whenIdle().then(() => program.end(0));
      this.work.track(podRecord, ended);
    }
  }

  /** Ends the programs of a deleted pod, and removes its logs. */
  forget(podRecord: PodRecord): void {
    for (const { program } of allContainers(podRecord)) program?.end(0);
    this.options.logs.forget(podRecord.uid);
  }

  /** Runs the preStop hooks of simulated containers with a volume, and signals them. No pod may be synced afterwards. */
  stopGracefully(terms: GracefulStopTerms): Promise<GracefulStopResult> {
    const { pods, activity, containers } = this.options;
    const wake = async (podRecord: PodRecord, container: ContainerRecord): Promise<HandlerTarget | undefined> => {
      const running = await this.wake(podRecord, container);
      return running && this.targetOf(podRecord, container, running);
    };
    const { hasUncountedPrograms } = this.work;
    const stopping = stopGracefully({ pods: [...pods()], activity, hasUncountedPrograms, containers, wake }, terms);
    // A skipping clock must not move meanwhile.
    this.work.trackInBackground(stopping);
    return stopping;
  }

  /** Ends all programs. Their containers stay Running in the API, so that the next kubelet resumes them. */
  stopAll(): void {
    const { containers, pods, onStopped } = this.options;
    // The first access to `containers` loads all programs.
    const unsaved = this.hasCreatedPrograms ? containers.saveData({ isFinal: true }) : [];
    onStopped?.(unsaved);
    for (const podRecord of pods())
      for (const container of allContainers(podRecord))
        container.program?.shutDown((running) => describeShutdown(this.targetOf(podRecord, container, running)));
    if (this.hasCreatedPrograms) containers.forgetProcesses();
  }
}
