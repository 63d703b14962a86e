/** The life cycle that the programs of all kinds of containers share. A subclass adds what is particular to its kind. */

import { SIGKILL_EXIT_CODE } from "../../../api/machinery/exit-codes.js";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import type { Pod } from "../../../client/api.js";
import type { ActivityTracker, Clock } from "../../../client/component/types.js";
import type {
  ContainerConfig,
  OnSkipped,
  RunningContainer,
  ShutdownTerms,
  SimulatedContainer,
} from "../../../containers/contract/index.js";
import { isForeignVolume, secretsMountedAt } from "../../launch-config/foreign-volumes.js";
import type { LaunchConfig } from "../../launch-config/pod-environment.js";
import type { RuntimeHelper } from "../../launch-config/runtime-helper.js";
import { stopSignalOf } from "../../launch-config/stop-signal.js";
import type { PodEvent } from "../../pod/events.js";
import type { FirstStart, FirstStartWatch } from "../../pod/first-start.js";
import type { ContainerProgram } from "../../pod/program.js";
import {
  type ContainerAttempt,
  DEFERRED,
  hasLaunched,
  type LogWriter,
  nextState,
  type ProgramEvent,
  type ProgramExit,
  type ProgramState,
} from "../../pod/program-state.js";
import { type ContainerRecord, type PodRecord, recordWakeUp } from "../../pod/records.js";
import { START_ERROR, START_ERROR_EXIT_CODE } from "../../pod/runtime-errors.js";
import { affectsCommand, type SkippedCommand, type SkipSource } from "../../pod/skips.js";
import { isBatchPod } from "../../pod/spec.js";
import type { StartInputs } from "../../pod/start-inputs.js";
import { NEVER } from "../../pod/step.js";
import type { ProgramOptions } from "./options.js";
import type { RefusalRecorder } from "./refusals.js";

/** Source: pkg/kubelet/container/runtime.go MaxContainerTerminationMessageLogLines, …LogLength. */
const FALLBACK_LOG_LINES = 80;
const FALLBACK_LOG_BYTES = 2048;
const MAX_RECORDED_SKIPS = 100;

/** The runner's services for its programs. */
export interface DriverHost extends ProgramOptions {
  readonly clock: Clock;
  readonly activity: ActivityTracker;
  readonly helper: Pick<RuntimeHelper, "takeSnapshot" | "podOf" | "launchConfigOf">;
  readonly refusals: RefusalRecorder;
  hasStartedPrograms?: boolean;
  /** Numbers the starts and first ports of all programs, of which many can have the same time. */
  nextOrder(): number;
  /** Called when a program changes something that requires a sync of the pod. */
  onChange(podRecord: PodRecord): void;
  recordEvents(podRecord: PodRecord, events: readonly PodEvent[]): void;
}

export interface DriverTarget {
  readonly host: DriverHost;
  readonly pod: Pod;
  readonly podRecord: PodRecord;
  readonly record: ContainerRecord;
}

const listWritableFolders = (mounts: ContainerConfig["mounts"]): string[] =>
  mounts.flatMap(({ source, readOnly }) => (source.kind === "folder" && !readOnly ? source.folder : []));

/** A hook that runs a command or sends a request has no end time until it returns. */
const isPostStartRunning = ({ postStart }: ContainerRecord): boolean => postStart?.endsAt === NEVER;

export const restartsAlways = ({ pod, record }: DriverTarget): boolean =>
  (record.spec.restartPolicy ?? pod.spec?.restartPolicy ?? "Always") === "Always";

/** `ContainerProgram` documents the public members. */
export abstract class Driver implements ContainerProgram {
  abstract readonly isSimulated: boolean;
  abstract readonly hasRealProcess: boolean;
  readonly inputs: StartInputs;
  readonly isInBatchPod: boolean;
  readonly isBackgroundWork: boolean;
  protected readonly host: DriverHost;
  protected readonly podRecord: PodRecord;
  protected readonly record: ContainerRecord;
  protected readonly isResumed: boolean;

  /** Only `apply` assigns it. */
  state: ProgramState = DEFERRED;
  waking: Promise<void> | undefined;
  runsCommand = true;
  startOrder: number;
  firstListen: ContainerProgram["firstListen"];
  hasClients = false;
  skippedTime: ContainerProgram["skippedTime"];
  /** How many faults freeze the container. */
  private freezes = 0;
  private mounts: ContainerConfig["mounts"] | undefined;
  /** The keys of the skipped commands that have been recorded, so that repeated probes add no duplicates. */
  private recordedSkips: Set<string> | undefined;

  constructor(target: DriverTarget) {
    const { host, pod, podRecord, record } = target;
    this.host = host;
    this.podRecord = podRecord;
    this.record = record;
    this.inputs = record.restore?.run?.start ?? { spec: record.spec, snapshot: host.helper.takeSnapshot(pod, record) };
    this.isInBatchPod = isBatchPod(pod);
    const runsForever = record.prediction?.run?.seconds === Number.POSITIVE_INFINITY;
    this.isBackgroundWork = record.role !== "init" && (restartsAlways(target) || runsForever);
    this.isResumed = record.restore?.isWaiting === true;
    this.startOrder = host.nextOrder();
  }

  // What each kind of container supplies.

  /** Has the runtime create the container. `config` has what all kinds share. */
  protected abstract create(config: ContainerConfig, wasReleased: boolean): RunningContainer;
  /** Is called only while the command runs. */
  protected abstract countOpenPorts(): number;
  protected abstract watchFirstStart(): FirstStartWatch | undefined;

  // The state.

  protected apply(event: ProgramEvent): void {
    this.state = nextState(this.state, event);
  }

  get isDeferred(): boolean {
    return this.state.name === "deferred";
  }

  get isLaunching(): boolean {
    return this.hasRealProcess && !hasLaunched(this.state);
  }

  get isRunning(): boolean {
    return this.state.run !== undefined && this.state.name !== "exited";
  }

  get isFrozen(): boolean {
    return this.freezes > 0 && !this.hasExited;
  }

  get hasExited(): boolean {
    return this.state.name === "exited";
  }

  get exit(): ProgramExit | undefined {
    return this.state.name === "exited" ? this.state.exit : undefined;
  }

  get mustStartInOrder(): boolean {
    return this.runsCommand;
  }

  get simulation(): SimulatedContainer | undefined {
    return this.state.run?.container.simulation;
  }

  private get attempt(): ContainerAttempt {
    return { uid: this.podRecord.uid, container: this.record.spec.name, restartCount: this.record.restartCount };
  }

  /** Whether the kubelet waits for it to exit. If its command cannot be simulated, it then succeeds at once. */
  protected get mustExit(): boolean {
    return this.record.role === "init" || (this.record.role === "main" && this.isInBatchPod);
  }

  // Starting.

  ensureStarted(): RunningContainer | undefined {
    if (this.hasExited) return undefined;
    try {
      return this.state.run?.container ?? this.start();
    } catch {
      // The container has already been reported as running, and must not stay ready without a program.
      if (this.runsCommand) this.reportExit({ exitCode: START_ERROR_EXIT_CODE, reason: START_ERROR });
      return undefined;
    }
  }

  start(): RunningContainer {
    const { record, host } = this;
    // The clock and the log of a deferred program are backdated to its container's start, as if it had run all along.
    // A program that does work cannot be deferred, so its run begins now, also after mockube has restarted.
    if (this.mustStartInOrder) record.runningSince = host.clock.now();
    const run = this.createRun();
    host.hasStartedPrograms = true;
    this.apply({ type: "created", run });
    // A real process reports its launch later.
    if (!this.hasRealProcess) this.apply({ type: "launched" });
    this.watch(run.container, run.log);
    return run.container;
  }

  /** If the runtime refuses, the program returns to the state that it had, so that a later client can try again. */
  private createRun(): { readonly container: RunningContainer; readonly log: LogWriter } {
    const wasReleased = this.state.name === "released";
    this.apply({ type: "start" });
    const log = this.host.logs.openWriter(this.attempt, this.record.runningSince);
    try {
      return { container: this.create(this.configure(log), wasReleased), log };
    } catch (error) {
      this.apply({ type: wasReleased ? "release" : "refused" });
      log.end();
      throw error;
    }
  }

  /** Reacts to the end of the program's start-up, and to its exit. */
  private watch(running: RunningContainer, log: LogWriter): void {
    void running.whenIdle("brief").then(() => log.backdate(undefined));
    void this.restoreChanges();
    void running.exited.then((exitCode) => {
      // Do not report an exit that the kubelet has caused.
      if (this.hasExited || this.state.run?.container !== running) return;
      this.reportExit(running.isOomKilled ? { exitCode, reason: "OOMKilled" } : { exitCode });
    });
  }

  protected launchConfig(): LaunchConfig {
    return this.host.helper.launchConfigOf(this.podRecord, this.record, this.inputs);
  }

  private configure({ stdout, stderr }: LogWriter): ContainerConfig {
    const { host, podRecord, record, mustExit } = this;
    const launchConfig = this.launchConfig();
    const pod = (): Pod => host.helper.podOf(podRecord);
    const mayComplete = mustExit || pod().spec.restartPolicy !== "Always";
    this.mounts = launchConfig.mounts;
    return {
      ...launchConfig,
      pod: `${podRecord.namespace}/${podRecord.name}`,
      name: record.spec.name,
      runId: `${podRecord.uid}/${record.spec.name}/${record.restartCount}`,
      imageId: record.image?.id,
      startedAt: record.runningSince,
      // If the container must keep running, leave stdin open. A shell then waits for input instead of exiting.
      stdin: launchConfig.stdin || record.prediction?.outlivesProgram,
      stdout,
      stderr,
      stopSignal: stopSignalOf(this.inputs.spec),
      sharedSysctls: launchConfig.isPrivileged ? host.realRuntime?.sysctlsOf(pod()) : undefined,
      changesFolder: host.changeFolders?.pathOf(this.attempt),
      isResumed: this.isResumed,
      isBackgroundWork: this.isBackgroundWork,
      isExpectedToExit: mustExit,
      isForeign: (mountPath) => isForeignVolume(podRecord, record, mountPath, host.logs.skipped),
      hasUnknownSecret: (mountPath) =>
        secretsMountedAt(pod(), record, mountPath).some((name) => host.isSecretUnknown?.(podRecord.namespace, name)),
      onAttempt: (attempt) => host.refusals.record(record, "command", attempt),
      onWakeUp: (lateMs) => recordWakeUp(record, lateMs),
      onSkipped: this.createSkipRecorder("command"),
      onIgnored: this.createSkipRecorder("settings"),
      onPlaceholderReached: mayComplete ? this.createSkipRecorder("placeholder") : undefined,
      onListen: () => this.onListen(),
    };
  }

  get hasSavedChanges(): boolean {
    return this.record.restore?.run?.memory?.isChanged ?? this.host.changeFolders?.has(this.attempt) === true;
  }

  /**
   * It is too early while the container waits for its turn or its postStart hook runs. So this is called at each point
   * that may be the last: the start, the turn (`restore/resume.ts`), the end of the hook (`runner.ts`), and each new port.
   */
  restoreChanges(hasHookEnded = false): Promise<void> | undefined {
    const running = this.state.run?.container;
    if (!running || !this.hasSavedChanges) return undefined;
    return running.whenIdle().then(() => {
      const isTooEarly = this.record.restore?.isWaiting || (!hasHookEnded && isPostStartRunning(this.record));
      if (!isTooEarly) running.simulation?.restoreChanges();
    });
  }

  // Running.

  protected onListen(): void {
    const { host, podRecord } = this;
    this.firstListen ??= { order: host.nextOrder(), at: host.clock.now() };
    void this.restoreChanges();
    podRecord.listenCount = (podRecord.listenCount ?? 0) + 1;
    if (podRecord.containers.some(({ probes, restore, ready }) => (probes || restore?.awaitsPort) && !ready))
      host.onChange(podRecord);
  }

  createSkipRecorder(source: SkipSource): OnSkipped {
    return (missing, failure) => {
      const key = `${source} ${missing} ${failure !== undefined}`;
      this.recordedSkips ??= new Set();
      if (!this.runsCommand || this.hasExited || this.recordedSkips.has(key)) return;
      const isWholeSourceSkipped = missing === undefined;
      if (!isWholeSourceSkipped && this.recordedSkips.size >= MAX_RECORDED_SKIPS) return;
      this.recordedSkips.add(key);
      this.recordSkip(isWholeSourceSkipped ? { source, ...(failure ? { failure } : {}) } : { source, missing });
    };
  }

  protected recordSkip(skip: SkippedCommand): void {
    const { host, podRecord, record } = this;
    if (affectsCommand(skip)) record.hasSkipped = true;
    host.logs.skipped.add(podRecord.uid, record.spec.name, skip);
    host.onSkip?.(host.helper.podOf(podRecord), record.spec.name, skip);
  }

  async whenIdle(patience?: "brief"): Promise<void> {
    await this.state.run?.container.whenIdle(patience);
  }

  async whenExited(): Promise<void> {
    await this.state.run?.container.exited;
  }

  countPorts(): number {
    // A placeholder accepts every connection, even if it was released.
    if (!this.runsCommand) return 1;
    return this.isRunning ? this.countOpenPorts() : 0;
  }

  hasWritableVolume(): boolean {
    // If this throws, the program is deferred, and could not start either.
    return unlessThrows(() => listWritableFolders(this.mounts ?? this.launchConfig().mounts).length > 0) ?? false;
  }

  findFirstStart(hasOtherData = false): FirstStart | undefined {
    const { podRecord, mounts } = this;
    const running = this.state.run?.container;
    const watch = running && this.watchFirstStart();
    if (!mounts || !watch) return undefined;
    const folders = listWritableFolders(mounts);
    const sign = (folders.length > 0 || hasOtherData) && watch.findSign();
    return sign
      ? { pod: `${podRecord.namespace}/${podRecord.name}`, container: running, sign, folders, watch }
      : undefined;
  }

  async setFrozen(isFrozen: boolean): Promise<void> {
    this.freezes += isFrozen ? 1 : -1;
    if (this.hasExited) return;
    await this.state.run?.container.setFrozen(this.isFrozen);
    this.host.onChange(this.podRecord);
  }

  // Ending.

  terminate(): void {
    const { run } = this.state;
    if (!run || this.hasExited || !this.runsCommand || run.hasIgnoredSignal !== undefined) return;
    run.hasIgnoredSignal = !run.container.handlesSignal("TERM");
    run.container.signal("TERM");
  }

  kill(): void {
    if (this.hasExited) return;
    this.reportExit({ exitCode: SIGKILL_EXIT_CODE });
    this.state.run?.container.kill();
  }

  protected reportExit(exit: Omit<ProgramExit, "at">): void {
    this.apply({ type: "exit", exit: { ...exit, at: this.host.clock.now() } });
    this.host.onChange(this.podRecord);
  }

  /** Source: kuberuntime_container.go getTerminationMessage. */
  end(exitCode: number): string | undefined {
    this.apply({ type: "exit" });
    const { run } = this.state;
    if (!run) return undefined;
    const { terminationMessagePolicy } = this.record.spec;
    run.container.kill();
    let message: string | undefined = this.exit?.message ?? run.container.readTerminationMessage();
    run.log.end();

    const usesLogTail = message === "" && exitCode !== 0 && terminationMessagePolicy === "FallbackToLogsOnError";
    if (usesLogTail) message = this.host.logs.tail(this.attempt, FALLBACK_LOG_LINES, FALLBACK_LOG_BYTES);
    return message || undefined;
  }

  shutDown(_describeTerms: (running: RunningContainer) => ShutdownTerms): void {
    this.end(0);
  }
}
