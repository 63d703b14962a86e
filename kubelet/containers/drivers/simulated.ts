/** Runs a built-in program, a user's module or a placeholder in mockube's process. Only this kind can be deferred. */

import type { LifecycleHandler } from "../../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../../client/api.js";
import type {
  ContainerConfig,
  ContainerMemory,
  IdleProgram,
  ProgramActivity,
  RunningContainer,
} from "../../../containers/contract/index.js";
import { stopSignalOf } from "../../launch-config/stop-signal.js";
import { FOREVER } from "../../pod/prediction.js";
import type { ContainerRecord } from "../../pod/records.js";
import { START_ERROR } from "../../pod/runtime-errors.js";
import type { SkippedCommand } from "../../pod/skips.js";
import type { ContainerSpec } from "../../pod/spec.js";
import { SimulatedFirstStart } from "../first-start/simulated.js";
import { classifyContainer, ownsItsPorts } from "./classify.js";
import { Driver, type DriverTarget, restartsAlways } from "./driver.js";

/** Why a command was not simulated. These objects are shared, because there can be thousands of such containers. */
const SKIPPED = {
  image: { source: "image" },
  opaque: { source: "opaque" },
  command: { source: "command" },
} as const satisfies Record<string, SkippedCommand>;

function explainPlaceholder({ command }: ContainerSpec, isOpaque: boolean): SkippedCommand {
  if (isOpaque) return SKIPPED.opaque;
  return command ? SKIPPED.command : SKIPPED.image;
}

/** What is known of an idle program's stop holds only for its image's signal. */
const withStopSignal = (idle: IdleProgram, spec: ContainerSpec): IdleProgram =>
  stopSignalOf(spec) ? { ...idle, stopCode: undefined, ignoresSigterm: undefined } : idle;

/** A start error is likely to recur. If the program were deferred, its container would be reported as ready again. */
const mayBeDeferred = ({ role, lastExit }: ContainerRecord): boolean =>
  role !== "ephemeral" && lastExit?.reason !== START_ERROR;

export class SimulatedDriver extends Driver {
  readonly isSimulated = true;
  readonly hasRealProcess = false;
  readonly placeholder: SkippedCommand | undefined;
  readonly idle: IdleProgram | undefined;
  readonly isDeferrable: boolean;
  readonly moduleStart: { readonly beganAt: number; tookMs?: number } | undefined;
  readonly isContinued: boolean;
  releasedMemory: ContainerMemory | undefined;
  private firstStart: SimulatedFirstStart | undefined;

  constructor(
    target: DriverTarget,
    { isOpaque, isModule }: { readonly isOpaque: boolean; readonly isModule: boolean },
  ) {
    super(target);
    const { host, pod, record } = target;
    if (isModule) this.moduleStart = { beganAt: performance.now() };
    this.isContinued = !isOpaque && record.restore?.run?.memory?.processes !== undefined;
    const activity = isOpaque ? "none" : this.classify(pod);
    if (activity === "acts") {
      // It does work, so it starts at once.
      this.isDeferrable = false;
    } else if (activity === "none") {
      // It is not simulated, so a placeholder stands for it.
      this.placeholder = explainPlaceholder(record.spec, isOpaque);
      this.runsCommand = false;
      this.isDeferrable = true;
      this.reportPlaceholder(target, this.placeholder);
    } else {
      // It only waits, as `sleep` and a server without clients do.
      this.idle = withStopSignal(activity, this.inputs.spec);
      this.isDeferrable = mayBeDeferred(record) && ownsItsPorts(host.containers, record.spec, pod.spec, activity);
    }
  }

  private classify(pod: Pod): ProgramActivity {
    const { host, record } = this;
    if (this.isContinued) return "acts";
    const activity = classifyContainer(host.containers, record.spec, pod.spec, () => this.launchConfig());
    // Only a program that starts can fail with a message. A placeholder just ends when the kubelet says so.
    return activity === "none" && this.mustExit && host.needsResult?.(pod) ? "acts" : activity;
  }

  /** The record reaches the disk only if the container will exit, because there can be thousands that keep running. */
  private reportPlaceholder(target: DriverTarget, placeholder: SkippedCommand): void {
    const { role, prediction, spec } = this.record;
    const { seconds = Number.POSITIVE_INFINITY } = prediction?.run ?? {};
    const willExit = role === "init" || seconds === 0 || (Number.isFinite(seconds) && !restartsAlways(target));
    if (willExit) this.recordSkip(placeholder);
    else this.host.onSkip?.(target.pod, spec.name, placeholder);
  }

  override get mustStartInOrder(): boolean {
    return this.runsCommand && !this.idle;
  }

  protected create(config: ContainerConfig, wasReleased: boolean): RunningContainer {
    const { host, placeholder } = this;
    const opaqueMode = placeholder === SKIPPED.opaque ? "new" : undefined;
    const canRelease =
      this.isBackgroundWork && !this.mustExit && !config.stdin && !config.pidNamespace?.hasPauseProcess;
    this.firstStart = undefined;
    return host.containers.start({
      ...config,
      runId: wasReleased ? `${config.runId}/released` : config.runId,
      // A placeholder that `release` has killed comes back without logging its greeting again.
      placeholder: wasReleased ? "silent" : opaqueMode,
      // A placeholder need not exit by itself, because the kubelet terminates it.
      isExpectedToExit: config.isExpectedToExit && !placeholder,
      onPlaceholderReached: placeholder ? undefined : config.onPlaceholderReached,
      memory: host.changeFolders ? undefined : this.configureMemory(),
      onAbandoned: () => this.onCommandAbandoned(canRelease),
      dateLagMs: () => this.dateLagMs,
    });
  }

  private configureMemory(): ContainerConfig["memory"] {
    const { record } = this;
    const runs = (hook: LifecycleHandler | undefined): boolean => hook !== undefined && !hook.sleep && this.runsCommand;
    const { postStart, preStop } = record.spec.lifecycle ?? {};
    return {
      inherited: this.releasedMemory ?? record.restore?.run?.memory,
      isIdle: this.idle !== undefined,
      hasRunHook: () => runs(postStart) || (record.stop !== undefined && runs(preStop)),
      isStarting: () => record.postStart?.isRepeated === false,
    };
  }

  /** While a restored program skips its sleeps, its date starts in the past, and catches up by what it skips. */
  private get dateLagMs(): number {
    const { originMs, totalMs = 0 } = this.skippedTime ?? {};
    return originMs === undefined ? 0 : originMs - totalMs;
  }

  protected override onListen(): void {
    if (this.moduleStart) this.moduleStart.tookMs ??= Math.round(performance.now() - this.moduleStart.beganAt);
    super.onListen();
  }

  /** Called when the command turns out not to be simulated, and a placeholder replaces it. */
  private onCommandAbandoned(canRelease: boolean): void {
    if (!this.runsCommand) return;
    this.runsCommand = false;
    // Nothing that was estimated for the command applies any more.
    this.record.prediction = { user: this.record.prediction?.user, run: FOREVER, stopCode: 0 };
    this.host.onChange(this.podRecord);
    if (canRelease) void this.whenIdle().then(() => this.release());
  }

  /** Saves memory by killing a placeholder that has no files and no clients. It is started again on demand. */
  private release(): void {
    const { name, run } = this.state;
    if (name !== "running" || !run || this.simulation?.hasWrittenToRootFs || this.hasClients) return;
    this.releasedMemory = this.simulation?.captureMemory();
    this.apply({ type: "release" });
    run.container.kill();
    run.log.end();
  }

  protected countOpenPorts(): number {
    return this.simulation?.countPorts() ?? 0;
  }

  protected watchFirstStart(): SimulatedFirstStart | undefined {
    const scripts = this.simulation?.initScripts;
    if (scripts) this.firstStart ??= new SimulatedFirstStart(this, scripts, this.host);
    return this.firstStart;
  }
}
