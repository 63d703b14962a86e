/**
 * Starts a container's main command under a supervisor, which records gaps: programs, file contents or results that
 * mockube cannot simulate. If a gap makes the command's result unknown, the command is abandoned, and replaced by a
 * placeholder that stands in for the real program.
 */
import type { ContainerConfig } from "../container.js";
import { SystemError } from "../errors.js";
import { type Image, resolveCommand } from "../images/image.js";
import { answerOtherPorts, createPlaceholder, simulated } from "../images/simulated.js";
import { writeAndReturn } from "../images/write.js";
import { findExecutable } from "../kernel/find.js";
import type { Kernel, RootProcessState } from "../kernel/kernel.js";
import type { Signal } from "../kernel/signals.js";
import type { Task } from "../kernel/task.js";
import type { Program } from "../program.js";
import { ContainerKnowledge } from "../supervision/knowledge.js";
import { type Gap, Supervisor } from "../supervision/supervisor.js";

/**
 * Stands in for a script whose interpreter is missing. The container starts and then fails, because runc has already
 * reported success when `execve` fails. Source: runc's libcontainer/standard_init_linux.go.
 */
const noInterpreter: Program = ({ args, stderr }) =>
  writeAndReturn(stderr, `exec ${args[0]}: no such file or directory\n`, 255);

export class MainProcess {
  readonly supervisor: Supervisor;
  readonly exited: Promise<number>;
  private readonly args: readonly string[];
  private task: Task;
  private isPlaceholder: boolean;
  private closePorts: (() => void) | undefined;

  /** Throws SystemError when the program cannot be started. */
  constructor(
    private readonly kernel: Kernel,
    private readonly config: ContainerConfig,
    private readonly image: Image,
    private readonly initialState: RootProcessState,
    readonly isStrict: boolean,
  ) {
    this.args = resolveCommand(image, config.command, config.args);
    this.isPlaceholder = config.placeholder !== undefined;
    this.supervisor = new Supervisor({
      knowledge: new ContainerKnowledge(image, config),
      streams: initialState.descriptors,
      isServer: !config.mustEnd,
      // the user's program replaces any program that the image lacks
      stopsAtProgram: isStrict || image.main !== undefined,
      isStrict,
      onGap: (gap) => this.reportGap(gap),
      onAbandon: () => this.replaceAbandonedCommand(),
      isUnknown: (code) => this.isUnknown(code),
    });
    const program =
      config.standIn?.(config) ??
      (config.placeholder ? createPlaceholder({ isSilent: config.placeholder === "resumed" }) : this.findSubstitute());
    if (config.standIn) this.supervisor.handOver();
    else if (config.placeholder || program === noInterpreter) this.supervisor.release();
    this.task = kernel.start({ args: this.args, program }, { ...initialState, supervisor: this.supervisor });
    // If the command is abandoned, `this.task` is its replacement by the time that the first task has exited.
    this.exited = this.task.exited.then(() => this.task.exited);
  }

  get pid(): number {
    return this.task.pid;
  }

  /** Signals the main process. Supervision ends first, so that a stopping container cannot turn into a placeholder. */
  signal(signal: Signal): void {
    this.supervisor.release();
    this.task.signal(this.mapStopSignal(signal));
  }

  /** Maps TERM to the image's STOPSIGNAL for the image's own program. */
  mapStopSignal(signal: Signal): Signal {
    return signal === "TERM" && !this.isPlaceholder ? (this.image.stopSignal ?? signal) : signal;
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
      if (this.supervisor.options.knowledge.isForeignProgram(files, name)) return image.main ?? simulated;
      if (error.code !== "ENOENT") throw error;
      // If the image's programs are not known, assume that any bare command name exists. `nvidia-smi` exists only with
      // GPUs.
      const isUnlisted = !image.isComplete && !image.hasUnsimulated && !name.includes("/") && name !== "nvidia-smi";
      if (isUnlisted || this.supervisor.options.knowledge.mayHaveProgram(files, env, name))
        return image.main ?? simulated;
      if (name.includes("/") && files.kind(name) === "file") return noInterpreter;
      throw error;
    }
  }

  private reportGap({ kind, name }: Gap): void {
    if (this.image.main && kind !== "result") return;
    // If the missing program is the container's command itself, `replaceAbandonedCommand` reports it.
    if (kind !== "program" || name !== this.args[0]) this.config.skipped?.(name);
    if (kind === "program" && !this.config.mustEnd && !this.isStrict)
      this.closePorts ??= answerOtherPorts(this.kernel.network, this.args);
  }

  /** Whether the real container might not have exited with this code. */
  private isUnknown(code: number): boolean {
    const { supervisor, config } = this;
    // The skipped program may be a server, in which case the real container would not have exited.
    if (supervisor.hasGap("program") && !config.mustEnd) return code === 0 || !supervisor.hasCertainError;
    if (code === 0) return config.isRoutine === true && supervisor.hasGap("content");
    // Let an interactive container fail, because the attached user sees the error, as under `kubectl exec`.
    return supervisor.isFailureUncertain && (!config.stdin || config.mustEnd === true || config.isRoutine === true);
  }

  private replaceAbandonedCommand(): void {
    const { kernel, supervisor, config, image, args, isStrict } = this;
    this.closePorts?.();
    this.isPlaceholder = true;
    const isClient = !config.isRoutine && !supervisor.hasGap("program") && !supervisor.hasGap("content");
    const isEntrypoint = args[0] === image.entrypoint?.[0] && image.isUnknown === true;
    const userProgram = supervisor.hasGap("program") || supervisor.hasGap("content") ? image.main : undefined;
    const program =
      userProgram ?? createPlaceholder({ isStrict, ends: config.mustEnd || isClient, hasNote: !isEntrypoint });
    this.task = kernel.replaceMainProcess({ args, program }, this.initialState);
    kernel.endSupervised(supervisor);
    if (userProgram) supervisor.handOver();
    else config.skipped?.(undefined);
    if (!userProgram && !isStrict) config.abandoned?.();
  }
}
