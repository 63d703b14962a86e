/**
 * What a fork or a snapshot must know about a process of a container's command or hook. A program either describes its
 * progress and continues from there, or starts again. `runtime/continuation/` saves and restores the processes.
 */
import type { ProcessFiles } from "../files/files.js";
import type { ByteSource, Descriptor } from "./descriptor.js";
import type { Child, Process } from "./program.js";
import type { EndedChild, ProgramLaunch, SavedChild, SavedDescriptor, SavedTransfer } from "./saved-process.js";

/** docs/reference/pods.md states it. */
const MAX_REPEATED_INPUT_BYTES = 64 * 1024;

/** A command that has had effects in more children than this gets a notice. */
const MAX_ENDED_CHILDREN = 1000;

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

/** Returns plain data that the program does not modify afterwards, or undefined if it cannot continue at this point. */
export type DescribeProgress = (references: ReferenceSaver) => unknown;

export const describeLaunch = (
  args: readonly string[],
  env: ReadonlyMap<string, string>,
  { user, newFileOwner, folder, umask }: ProcessFiles,
): ProgramLaunch => ({ args, env, user, newFileOwner, folder, umask });

export const isSameCommand = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((word, i) => word === b[i]);

/** The input and output of a command in progress. If it starts again, it gets the same input, and its output goes on. */
export class CommandTransfer {
  readonly input: { readonly source: ByteSource; bytes: Uint8Array }[] = [];
  inputBytes = 0;
  /** By descriptor. */
  readonly written = [0, 0, 0];
  /** How much of that the origin has already delivered. */
  readonly delivered: readonly number[];
  /** Set once the output depends on a peer, so that what the command prints in a copy may be new. */
  dependsOnPeer = false;

  constructor(saved?: SavedTransfer) {
    this.delivered = [0, saved?.stdoutBytes ?? 0, saved?.stderrBytes ?? 0];
  }

  get isRepeatable(): boolean {
    return this.inputBytes <= MAX_REPEATED_INPUT_BYTES;
  }

  onRead(source: ByteSource, bytes: Uint8Array): void {
    this.inputBytes += bytes.length;
    if (this.isRepeatable) this.input.push({ source, bytes });
    else this.input.length = 0;
  }

  onUnread(source: ByteSource | undefined, length: number): void {
    for (let left = length; left > 0; ) {
      const last = this.input.at(-1);
      if (!last || last.source !== source) return;
      const count = Math.min(left, last.bytes.length);
      if (count === last.bytes.length) this.input.pop();
      else last.bytes = last.bytes.subarray(0, -count);
      this.inputBytes -= count;
      left -= count;
    }
  }

  /** Returns the part of the bytes that is new. */
  onWrite(fd: number, bytes: Uint8Array): Uint8Array {
    const repeated = this.delivered[fd] - this.written[fd];
    this.written[fd] += bytes.length;
    return repeated > 0 ? bytes.subarray(repeated) : bytes;
  }
}

export interface ContainerHistory {
  hasRunScript: boolean;
  /** Whether its command or a hook has changed a volume or opened a connection. */
  hasEffects: boolean;
  /** This includes the container's own files. */
  hasChangedFiles: boolean;
}

export class ProcessHistory {
  describeProgress: DescribeProgress | undefined;
  isScript = false;
  /** A server starts again with its data and its settings, so what it has done is not done twice. */
  isServer = false;
  /** Whether the running program, or a child that has exited, has changed a file or opened a connection. */
  hasEffects = false;
  /** The same, but also for the programs that this one has replaced. */
  private hadEffects = false;
  /** Set by a program whose children must not run again if it starts again. */
  endedChildren: EndedChild[] | undefined;
  /** Unset for a program whose output depends on more than its input, and for a script between its commands. */
  transfer: CommandTransfer | undefined = new CommandTransfer();
  /** Set in a copy. */
  resumed: { readonly progress: unknown; readonly references: ReferenceResolver } | undefined;
  /** The children that a program which starts again had been waiting for. It gets them instead of new ones. */
  restoredChildren: { readonly command: readonly string[]; readonly child: Child }[] | undefined;
  /** The PID that a program which starts again must give to its daemon. */
  daemonPid: number | undefined;

  constructor(
    readonly container: ContainerHistory,
    /** The standard streams of the hook that the process belongs to. */
    readonly hookStreams: ReadonlyMap<number, Descriptor> | undefined,
    readonly command: readonly string[],
    public launch: ProgramLaunch,
    /** The parent's `launch` at the time. Once that has changed, the parent no longer knows of this process. */
    readonly startedBy: ProgramLaunch | undefined,
  ) {}

  beginChild(command: readonly string[], launch: ProgramLaunch, isOrphan = false): ProcessHistory {
    // What started an orphan is no program that runs.
    const startedBy = isOrphan ? { ...launch, args: [] } : this.launch;
    return new ProcessHistory(this.container, this.hookStreams, command, launch, startedBy);
  }

  onFileChange(isInVolume: boolean): void {
    this.hasEffects = true;
    this.container.hasChangedFiles = true;
    this.container.hasEffects ||= isInVolume;
  }

  onConnect(): void {
    this.hasEffects = true;
    this.container.hasEffects = true;
    this.onPeer();
  }

  onPeer(): void {
    if (this.transfer) this.transfer.dependsOnPeer = true;
  }

  onChildExit({ hasEffects, hadEffects, startedBy, command }: ProcessHistory, child: SavedChild): void {
    if (startedBy !== this.launch) return;
    if (this.endedChildren && this.endedChildren.length < MAX_ENDED_CHILDREN)
      this.endedChildren.push({ command, child });
    else this.hasEffects ||= hasEffects || hadEffects;
  }

  /** For a program that runs a series of commands. If it starts again, it gets the results of those that have ended. */
  keepEndedChildren(): void {
    this.endedChildren ??= [];
  }

  onServe(): void {
    this.isServer = true;
    this.transfer = undefined;
  }

  /** A program's own files are opened again when it starts again, so only inherited descriptors count. */
  onRead({ descriptors }: Process, source: ByteSource, bytes: Uint8Array | undefined): void {
    if (!bytes?.length || !this.transfer) return;
    if ([...descriptors.values()].some((descriptor) => descriptor.source === source))
      this.transfer.onRead(source, bytes);
  }

  /** From now on, a copy continues the program, and all of its children. */
  keepProgress(describe: DescribeProgress): void {
    this.describeProgress = describe;
  }

  /** Says that the progress now covers all that the program has read and written. */
  commit(): void {
    this.transfer = new CommandTransfer();
  }

  /** Without a description of its progress, a program that follows the time prints something else when it starts again. */
  onSleep(): void {
    if (!this.describeProgress) this.transfer = undefined;
  }

  /** Returns, once, the progress that the program had made in the origin of a copy. */
  takeProgress<T>(): { readonly progress: T; readonly references: ReferenceResolver } | undefined {
    const { resumed } = this;
    this.resumed = undefined;
    return resumed as { progress: T; references: ReferenceResolver } | undefined;
  }

  takeRestoredChild(command: readonly string[]): Child | undefined {
    const index = this.restoredChildren?.findIndex((restored) => isSameCommand(restored.command, command)) ?? -1;
    return index < 0 ? undefined : this.restoredChildren?.splice(index, 1)[0].child;
  }

  /** Called when a script begins, and when it execs. Built-in programs that exec each other start again from the first. */
  relaunch({ args, env, files }: Process, isScript: boolean): void {
    this.launch = describeLaunch(args, new Map(env), files);
    this.describeProgress = undefined;
    this.transfer = isScript ? undefined : new CommandTransfer();
    this.hadEffects ||= this.hasEffects;
    this.hasEffects = false;
    this.isScript = isScript;
    this.container.hasRunScript = true;
  }
}

/** Only a container's command and its hooks have a history. */
export function beginRootHistory(
  container: ContainerHistory,
  {
    role,
    descriptors,
  }: { readonly role?: "command" | "hook" | undefined; readonly descriptors: ReadonlyMap<number, Descriptor> },
  command: readonly string[],
  launch: ProgramLaunch,
): ProcessHistory | undefined {
  return role && new ProcessHistory(container, role === "hook" ? descriptors : undefined, command, launch, undefined);
}

/** Returns how much is left of a wait of the whole program, which may have begun in the origin of a copy. */
export function keepDeadline(process: Process, totalMs: number): number {
  const ms = process.history?.takeProgress<number>()?.progress ?? totalMs;
  const endsAt = process.now() + ms;
  process.history?.keepProgress(() => Math.max(0, endsAt - process.now()));
  return ms;
}
