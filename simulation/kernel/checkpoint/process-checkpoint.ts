/**
 * Collects, while a process runs, what a fork or a snapshot needs to bring it back. In the copy, a program either continues
 * from the progress that it has described, or starts again. `runtime/continuation/` saves and restores whole containers.
 *
 * `progress` and `kind` decide which of the two happens. If the program starts again, `transfer` has the input that it must
 * read again and the amount of output to drop, and `effects` says whether something would be done twice.
 */
import type { Child } from "../child.js";
import type { ByteSource, Descriptor } from "../streams/descriptor.js";
import { ChildRecord, type RestoredChild } from "./children.js";
import type { ContainerEffects } from "./container-effects.js";
import type { ProgramLaunch, SavedChild, SavedDescriptor, SavedProcess } from "./saved-process.js";
import { CommandTransfer } from "./transfer.js";

/** Turns what a program holds into plain data. */
export interface ReferenceSaver {
  child(child: Child): SavedChild;
  descriptor(descriptor: Descriptor): SavedDescriptor;
}

/** Valid only until the program first waits. The program must retain a descriptor that it keeps. */
export interface ReferenceResolver {
  child(saved: SavedChild): Child;
  descriptor(saved: SavedDescriptor): Descriptor;
}

/**
 * Returns plain data that the program does not modify afterwards, or undefined if it cannot continue at this point.
 * `cluster/copies/snapshots/containers-processes.ts` must declare that data.
 */
type DescribeProgress = (references: ReferenceSaver) => unknown;

type ProgressState =
  /** The program has not described its progress, so it starts again in a copy. */
  | { readonly phase: "startsAgain" }
  | { readonly phase: "continues"; readonly describe: DescribeProgress }
  /** This is a copy, and the program has yet to take the progress that it had made in the origin. */
  | { readonly phase: "restored"; readonly progress: unknown; readonly references: ReferenceResolver };

const STARTS_AGAIN: ProgressState = { phase: "startsAgain" };

/**
 * A process begins as a `command`. It becomes a `script` when a shell begins one in it, and a `server` when it keeps a
 * setting. A server starts again with its data and its settings, so what it has done is not done twice.
 */
type RunningKind = "script" | "server" | "command";

/**
 * An effect is a changed file or an opened connection. Starting this process again repeats only those `sinceLaunch`.
 * A parent that runs it again repeats those `beforeRelaunch` too, so both count as the parent's once it has exited.
 */
type EffectsState = "none" | "beforeRelaunch" | "sinceLaunch";

interface ProcessOrigin {
  readonly container: ContainerEffects;
  /** The standard streams of the hook that the process belongs to. */
  readonly hookStreams: ReadonlyMap<number, Descriptor> | undefined;
  /** The command line that the process was started with. */
  readonly command: readonly string[];
  /** The parent's `launch` at the time, compared by identity. After a relaunch, the parent no longer knows of this process. */
  readonly startedBy: ProgramLaunch | undefined;
}

export class ProcessCheckpoint {
  readonly children = new ChildRecord();
  private progress = STARTS_AGAIN;
  private runningKind: RunningKind = "command";
  private effects: EffectsState = "none";
  /** Unset for a program whose output depends on more than its input, and for a script between its commands. */
  private currentTransfer: CommandTransfer | undefined = new CommandTransfer();

  constructor(
    readonly origin: ProcessOrigin,
    private currentLaunch: ProgramLaunch,
  ) {}

  /** How a copy starts the process. */
  get launch(): ProgramLaunch {
    return this.currentLaunch;
  }

  get kind(): RunningKind {
    return this.runningKind;
  }

  get transfer(): CommandTransfer | undefined {
    return this.currentTransfer;
  }

  get keepsProgress(): boolean {
    return this.progress.phase === "continues";
  }

  /** Whether starting again from `launch` would repeat an effect. */
  get hasEffects(): boolean {
    return this.effects === "sinceLaunch";
  }

  // Programs call the following methods.

  /** From now on, a copy continues the program, and all of its children. */
  keepProgress(describe: DescribeProgress): void {
    this.progress = { phase: "continues", describe };
  }

  /** Returns, once, the progress that the program had made in the origin of a copy. */
  takeProgress<T>(): { readonly progress: T; readonly references: ReferenceResolver } | undefined {
    if (this.progress.phase !== "restored") return undefined;
    const { progress, references } = this.progress;
    this.progress = STARTS_AGAIN;
    return { progress: progress as T, references };
  }

  /** Says that the progress covers all that the program has read and written, so that a copy repeats none of it. */
  commit(): void {
    this.currentTransfer = new CommandTransfer();
  }

  /** Ends the transfer that a shell has begun with `commit` before a builtin. */
  endBuiltin(): void {
    this.currentTransfer = undefined;
  }

  /** Moves the point from which a copy starts, when a script begins or execs. Another program's exec leaves it. */
  relaunch(launch: ProgramLaunch, kind: "script" | "command"): void {
    this.currentLaunch = launch;
    this.runningKind = kind;
    this.progress = STARTS_AGAIN;
    this.currentTransfer = kind === "script" ? undefined : new CommandTransfer();
    if (this.effects === "sinceLaunch") this.effects = "beforeRelaunch";
    this.origin.container.recordScript();
  }

  // The kernel and the file system report these events.

  onServe(): void {
    this.runningKind = "server";
    this.currentTransfer = undefined;
  }

  /** Without a description of its progress, a program that follows the time prints something else when it starts again. */
  onSleep(): void {
    if (this.progress.phase !== "continues") this.currentTransfer = undefined;
  }

  /** A program's own files are opened again when it starts again, so only the process's `descriptors` count. */
  onRead(descriptors: ReadonlyMap<number, Descriptor>, source: ByteSource, bytes: Uint8Array | undefined): void {
    if (!bytes?.length || !this.currentTransfer) return;
    if ([...descriptors.values()].some((descriptor) => descriptor.source === source))
      this.currentTransfer.onRead(source, bytes);
  }

  onFileChange(isInVolume: boolean): void {
    this.effects = "sinceLaunch";
    this.origin.container.recordFileChange(isInVolume);
  }

  onConnect(): void {
    this.effects = "sinceLaunch";
    this.origin.container.recordConnection();
    this.currentTransfer?.onPeer();
  }

  /** Returns the checkpoint of a new child. */
  onChildStart(command: readonly string[], launch: ProgramLaunch, isOrphan = false): ProcessCheckpoint {
    const { container, hookStreams } = this.origin;
    // An orphan gets a new object, which is no process's launch, so that no parent takes it for its child.
    const startedBy = isOrphan ? { ...launch, args: [] } : this.currentLaunch;
    return new ProcessCheckpoint({ container, hookStreams, command, startedBy }, launch);
  }

  /** A child's effects become this program's, unless its result is kept, so that it would not run again. */
  onChildExit({ origin, effects }: ProcessCheckpoint, child: SavedChild): void {
    if (origin.startedBy !== this.currentLaunch) return;
    const isResultKept = this.children.recordEnded(origin.command, child);
    if (!isResultKept && effects !== "none") this.effects = "sinceLaunch";
  }

  // `runtime/continuation/` calls these.

  /** Returns undefined if the program starts again, or cannot continue at this point. */
  saveProgress(references: ReferenceSaver): unknown {
    const state = this.progress;
    if (state.phase === "startsAgain") return undefined;
    return state.phase === "continues" ? state.describe(references) : state.progress;
  }

  /** Call it before the program begins. `children` are those that it had started in the origin. */
  restore(saved: SavedProcess, references: ReferenceResolver, children: RestoredChild[]): void {
    const { kind, progress, transfer } = saved;
    this.runningKind = kind === "script" ? "script" : "command";
    this.currentTransfer = kind === "script" && !transfer ? undefined : new CommandTransfer(transfer);
    if (progress !== undefined) this.progress = { phase: "restored", progress, references };
    this.children.restore(saved, children);
  }
}
