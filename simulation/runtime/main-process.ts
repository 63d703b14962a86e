/**
 * Starts a container's main command under a supervisor, which records "gaps": programs, file contents or results that
 * mockube cannot simulate. If a gap makes the command's result unknown, the command is abandoned. A "placeholder" then
 * replaces it: a process that only idles, or exits at once if the container is expected to end.
 */

import type { ContainerConfig, ReplacedImage, Signal } from "../../containers/contract/index.js";
import { SystemError, tryCall } from "../errors.js";
import type { ProcessFiles } from "../files/files.js";
import { answerOtherPorts, createPlaceholder, unsimulatedProgram } from "../images/base/missing-programs.js";
import { type Image, resolveCommand } from "../images/image.js";
import { isSameCommand } from "../kernel/checkpoint/saved-process.js";
import { findExecutable } from "../kernel/find.js";
import type { Kernel } from "../kernel/kernel.js";
import type { RootProcessState } from "../kernel/options.js";
import type { Program } from "../kernel/program.js";
import { ContainerKnowledge } from "../kernel/supervision/knowledge.js";
import { type Gap, Supervisor } from "../kernel/supervision/supervisor.js";
import type { Task } from "../kernel/task.js";
import { runWrappedCommand } from "../kernel/wrappers.js";
import { writeAndReturn } from "../lib/io/write.js";
import { findAssumptions } from "./assumption.js";
import type { ContainerProcesses, SavedCommand } from "./continuation/processes.js";
import { ProcessRestorer } from "./continuation/restore.js";

const MAX_SAVED_GAPS = 100;

/**
 * Stands in for a script whose interpreter is missing. The container starts and then fails, because runc has already
 * reported success when `execve` fails. Source: runc's libcontainer/standard_init_linux.go.
 */
const noInterpreter: Program = ({ args, stderr }) =>
  writeAndReturn(stderr, `exec ${args[0]}: no such file or directory\n`, 255);

const createAssumptionFailure =
  (message: string, terminationMessagePath = "/dev/termination-log"): Program =>
  ({ files, stderr }) => {
    // The script may have made the file read-only. The log still has the message.
    tryCall(() => files.write(terminationMessagePath, message));
    return writeAndReturn(stderr, `${message}\n`, 1);
  };

export class MainProcess {
  readonly supervisor: Supervisor;
  readonly exited: Promise<number>;
  readonly isStrict: boolean;
  private readonly args: readonly string[];
  private task: Task;
  private isPlaceholder: boolean;
  private closePorts: (() => void) | undefined;
  /** The gap that an abandoned command is blamed on. */
  private lastGap: Gap | undefined;
  /** By kind and name, with the latest last. */
  private gaps: Map<string, Gap> | undefined;
  private abandoned: SavedCommand["abandoned"];
  private wasSignalled = false;
  /** Set if the script has already got the stop signal in the origin of a copy. The kubelet sends it again. */
  private skipsStopSignal = false;

  /** Throws SystemError when the program cannot be started. */
  constructor(
    private readonly kernel: Kernel,
    private readonly config: ContainerConfig,
    private readonly image: Image,
    private readonly initialState: RootProcessState,
    { isStrict, root }: { readonly isStrict: boolean; readonly root: ProcessFiles },
  ) {
    this.isStrict = isStrict;
    this.args = resolveCommand(image, config.command, config.args);
    this.isPlaceholder = config.placeholder !== undefined;
    this.supervisor = new Supervisor({
      knowledge: new ContainerKnowledge(image, config),
      streams: initialState.descriptors,
      isServer: !config.isExpectedToExit,
      // Stop at the first unsimulated program: strict mode then fails, or the program that the user registered
      // (`image.main`) takes over.
      stopsAtProgram: isStrict || image.main !== undefined,
      isStrict,
      onGap: (gap) => this.reportGap(gap),
      onAbandon: (failure) => this.replaceAbandonedCommand(failure),
      isUnknown: (code) => this.isExitCodeUncertain(code),
      onSuccess: () => {
        if (config.isExpectedToExit || !config.isBackgroundWork) this.failIfAssumed({ isAbandoned: false });
      },
    });

    const processes = config.memory?.inherited?.processes;
    this.task = processes ? this.continue(processes, root) : this.start();
    // Wait twice, because an abandoned command is replaced. When the first task exits, `this.task` already refers to
    // the replacement.
    this.exited = this.task.exited.then(() => this.task.exited);
  }

  private start(): Task {
    const { config, supervisor } = this;
    const program =
      config.externalProgram?.(config, this.describeImage()) ??
      (config.placeholder
        ? createPlaceholder({ owner: config, isSilent: config.placeholder === "silent" })
        : this.findSubstitute());
    if (config.externalProgram && !config.externalProgram.isMappedImage) supervisor.handOver();
    else if (config.externalProgram || config.placeholder || program === noInterpreter) supervisor.release();
    return this.kernel.start({ args: this.args, program }, { ...this.initialState, supervisor });
  }

  private continue({ first, orphans, command, history, lastPid }: ContainerProcesses, root: ProcessFiles): Task {
    const { kernel, config, supervisor } = this;
    const { gaps, abandoned, wasSignalled } = command;
    kernel.continueFrom(history, lastPid);
    supervisor.restore(command.supervisor);
    supervisor.options.knowledge.restore(command.knowledge);
    this.wasSignalled = wasSignalled;
    this.skipsStopSignal = wasSignalled && first.kind === "script";
    for (const gap of gaps) this.reportGap(gap);

    const restorer = new ProcessRestorer(kernel, { ...this.initialState, supervisor }, root);
    if (!abandoned && !this.isPlaceholder) {
      const isCommand = first.kind === "program" && isSameCommand(first.launch.args, this.args);
      return restorer.restore(first, orphans, isCommand ? this.findSubstitute() : undefined);
    }
    this.closePorts?.();
    this.isPlaceholder = true;
    if (abandoned) this.reportAbandoned(abandoned.failure);
    return restorer.restore(first, orphans, createPlaceholder({ owner: config, isSilent: true }));
  }

  save(): SavedCommand {
    const { supervisor, gaps, abandoned, wasSignalled } = this;
    const knowledge = supervisor.options.knowledge.save();
    return { supervisor: supervisor.save(), knowledge, gaps: [...(gaps?.values() ?? [])], abandoned, wasSignalled };
  }

  private describeImage(): ReplacedImage {
    const { servers } = this.supervisor.options.knowledge;
    return {
      isKnown: !this.image.isUnknown,
      stopSignal: this.mapStopSignal("TERM"),
      reportUnservedPort: (port) => servers.add(`port ${port}`, { unservedPorts: [port] }),
    };
  }

  get pid(): number {
    return this.task.pid;
  }

  /**
   * Signals the main process. Supervision ends first. Otherwise, an idle process could replace the exiting command and
   * keep the container running.
   */
  signal(signal: Signal): void {
    if (signal === "TERM" && this.skipsStopSignal) {
      this.skipsStopSignal = false;
      return;
    }
    this.wasSignalled ||= signal === "TERM";
    this.supervisor.release();
    // SIGKILL from outside its PID namespace also ends process 1.
    if (this.config.stopSignal === "KILL" && signal === "TERM") this.kernel.kill();
    else this.task.signal(this.mapStopSignal(signal));
  }

  /** Translates TERM to the container's stop signal, unless an idle process has replaced the container's command. */
  mapStopSignal(signal: Signal): Signal {
    return signal === "TERM" && !this.isPlaceholder
      ? (this.config.stopSignal ?? this.image.stopSignal ?? signal)
      : signal;
  }

  /** The replacement for a missing program, or undefined if the container has the program. */
  private findSubstitute(): Program | undefined {
    const { image, args } = this;
    const { files, env } = this.initialState;
    const [name = ""] = args;
    try {
      findExecutable(files, env, args);
      return undefined;
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      if (this.supervisor.options.knowledge.isForeignProgram(files, name)) return image.main ?? unsimulatedProgram;
      if (error.code !== "ENOENT") throw error;
      if (this.mayRealImageHave(name))
        return image.main ?? ((process) => runWrappedCommand(process) ?? unsimulatedProgram(process));
      if (name.includes("/") && files.kind(name) === "file") return noInterpreter;
      throw error;
    }
  }

  /** Whether the real image may have a program that the simulated image lacks. */
  private mayRealImageHave(name: string): boolean {
    const { image } = this;
    const { files, env } = this.initialState;
    // If the image's programs are not known, assume that any bare command name exists. `nvidia-smi` exists only with
    // GPUs.
    const isAssumedToExist = !image.isComplete && !image.hasUnsimulated && !name.includes("/") && name !== "nvidia-smi";
    return isAssumedToExist || this.supervisor.options.knowledge.mayHaveProgram(files, env, name);
  }

  /**
   * Reports something that could not be simulated. A skipped program may be a server, so a long-running container then
   * answers on its unused ports.
   */
  private reportGap(gap: Gap): void {
    const { kind, name } = gap;
    this.gaps ??= new Map();
    this.gaps.delete(`${kind} ${name}`);
    if (this.gaps.size < MAX_SAVED_GAPS) this.gaps.set(`${kind} ${name}`, gap);
    // A latent gap is reported late, and does not explain why the command has ended at a skipped program.
    if (!gap.isLatent || this.lastGap?.kind !== "program") this.lastGap = gap;
    if (this.image.main && kind !== "result") return;
    const { knowledge } = this.supervisor.options;
    if (kind === "content" && knowledge.isInForeignVolume(name)) knowledge.servers.lacksInput = true;
    // If the missing program is the container's command itself, `replaceAbandonedCommand` reports it.
    const isMainCommand = kind === "program" && name === this.args[0];
    if (!isMainCommand) this.config.onSkipped?.(name);
    if (kind === "program" && !this.config.isExpectedToExit && !this.isStrict)
      this.closePorts ??= answerOtherPorts(this.kernel.network, this.args, this.config);
  }

  /**
   * Whether the exit code may result from something that was not simulated, so that a real container could have behaved
   * differently.
   */
  private isExitCodeUncertain(code: number): boolean {
    const { supervisor, config } = this;
    // The skipped program may be a server, in which case the real container would not have exited.
    if (supervisor.hasGap("program") && !config.isExpectedToExit) return code === 0 || !supervisor.hasCertainError;
    if (code === 0) return config.isBackgroundWork === true && supervisor.hasGap("content");
    // Let an interactive container fail, because the attached user sees the error, as under `kubectl exec`.
    const isInteractive = config.stdin && !config.isExpectedToExit && !config.isBackgroundWork;
    return supervisor.isFailureUncertain && !isInteractive;
  }

  /**
   * Reports a success that would rest on an assumption, and replaces it with a failure if the cluster asks for that.
   * Returns whether it did.
   */
  private failIfAssumed({ isAbandoned }: { readonly isAbandoned: boolean }): boolean {
    const { kernel, supervisor, config, args, lastGap: gap } = this;
    const assumptions = findAssumptions({ args, gap, isAbandoned, supervisor });
    const message = assumptions.length > 0 && config.onAssumption?.(assumptions, config);
    if (!message) return false;
    supervisor.release();
    const program = createAssumptionFailure(message, config.terminationMessagePath);
    this.task = kernel.replaceMainProcess({ args, program }, this.initialState);
    kernel.endSupervised(supervisor);
    return true;
  }

  /**
   * Replaces a command whose result cannot be simulated. The replacement is the program that the user registered for
   * the image, or else a process that idles or exits at once.
   */
  private replaceAbandonedCommand(failure: string | undefined): void {
    const { kernel, supervisor, config, image, args, isStrict } = this;
    this.closePorts?.();
    this.isPlaceholder = true;

    const lacksProgramOrContent = supervisor.hasGap("program") || supervisor.hasGap("content");
    const isClient = !config.isBackgroundWork && !lacksProgramOrContent;
    const isUnknownImageEntrypoint = args[0] === image.entrypoint?.[0] && image.isUnknown === true;
    const userProgram = lacksProgramOrContent ? image.main : undefined;
    const exitsImmediately = config.isExpectedToExit || isClient;
    if (exitsImmediately && !userProgram && !isStrict && this.failIfAssumed({ isAbandoned: true })) return;
    const program =
      userProgram ??
      createPlaceholder({
        owner: config,
        isStrict,
        exitsImmediately,
        hasNote: !isUnknownImageEntrypoint,
      });

    this.task = kernel.replaceMainProcess({ args, program }, this.initialState);
    kernel.endSupervised(supervisor);
    if (userProgram) {
      supervisor.handOver();
      return;
    }
    this.reportAbandoned(failure);
  }

  private reportAbandoned(failure: string | undefined): void {
    const { config, isStrict } = this;
    this.abandoned = { failure };
    // Passing no name reports the whole command as skipped.
    config.onSkipped?.(undefined, isStrict ? undefined : failure);
    if (!isStrict) config.onAbandoned?.();
  }
}
