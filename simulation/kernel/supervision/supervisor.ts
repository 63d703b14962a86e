/**
 * Tracks a container's command, a probe or a hook across all its processes, and decides whether the simulated result
 * can be trusted. Commands run by `kubectl exec` have no supervisor.
 *
 * A gap is a point where the command needed something that mockube lacks. After a gap, a failure counts only if it
 * would also occur on a real node. A command that cannot continue without the missing result is abandoned.
 *
 * A failure is certain if the pod's spec or the script's text causes it, and no gap can have changed the failed
 * command's arguments or the way to it. If only the first holds, the failure is "suspect": it is overridden, but its
 * message is reported.
 */

import type { Attempt } from "../../../containers/contract/index.js";
import type { ProcessFiles } from "../../files/files.js";
import { DEV_NULL, type Descriptor } from "../streams/descriptor.js";
import type { ContainerKnowledge } from "./knowledge.js";

export interface Gap {
  /**
   * What was missing.
   * - `program`: a skipped program, which might have done anything.
   * - `content`: a file, account or variable that the real container may have.
   * - `result`: the outcome of a statement or request.
   */
  readonly kind: "program" | "content" | "result";
  readonly name: string;
  /** Set if the gap has not caused a failure yet. It is reported only if the command is later abandoned. */
  readonly isLatent?: true;
  /** Whether the skipped program is the command's main process, whose result no script is left to use. */
  readonly isMainProcess?: boolean;
  /** Set if the result is a response that a placeholder has sent. */
  readonly isResponse?: true;
  /** The built-in server that could not decide the request, such as `nginx`. */
  readonly server?: string | undefined;
}

/** What supervision sees of a process. */
export interface TracedProcess {
  readonly args: readonly string[];
  readonly env: ReadonlyMap<string, string>;
  readonly files: ProcessFiles;
  readonly descriptors: ReadonlyMap<number, Descriptor>;
  readonly machine: { readonly network: { readonly address: string } };
  reportAttempt(attempt: Attempt): void;
}

export interface SupervisorOptions {
  /** Tells which files and programs the real container may have. */
  readonly knowledge: ContainerKnowledge;
  /** The command's standard streams. */
  readonly streams: ReadonlyMap<number, Descriptor>;
  /** For a probe or hook: the supervisor of the container's own command. */
  readonly main?: Supervisor | undefined;
  /** The command is expected to run until it is stopped. */
  readonly isServer?: boolean;
  /** Whether to abandon the command at the first missing program. */
  readonly stopsAtProgram?: boolean;
  /** Treats only missing programs as unsimulated, rather than every unknown result. */
  readonly isStrict?: boolean;
  /** Called to report a gap. */
  onGap(gap: Gap): void;
  /**
   * Called when the command is abandoned, with the message of a suspect failure if this overrides one. It must end the
   * command's processes.
   */
  onAbandon(failure: string | undefined): void;
  /** Decides whether the exit code is unreliable. By default, it is unreliable if a gap may have caused the failure. */
  isUnknown?(code: number): boolean;
  /** Called when the command has exited with 0 by itself. It may still abandon the command. */
  onSuccess?(): void;
}

/**
 * The command is abandoned after skipping this many programs. This ends repetition that the shell's loop detection
 * misses, such as recursion.
 */
const MAX_SKIPPED_PROGRAMS = 1000;
const MAX_CHECKED_SCRIPTS = 8;

/** The fields that a fork or a snapshot takes along as they are. A saved snapshot stores them by these names. */
const SAVED_FIELDS = [
  "isActive",
  "hasBranched",
  "hasBackgroundJobs",
  "answeredPort",
  "refusedRequest",
  "testedProgram",
  "hasRunFixedTest",
  "hasFixedFailure",
  "mayHaveTakenWrongBranch",
  "response",
  "hasOtherGapThanResponse",
  "lastSkippedProgram",
  "latentGap",
  "hasUnknownData",
  "certainFailureCause",
  "suspectFailure",
  "hasReadGuessedValue",
] as const;

export interface SavedSupervisor {
  readonly fields: Pick<Supervisor, (typeof SAVED_FIELDS)[number]>;
  readonly counts: Readonly<Supervisor["counts"]>;
  readonly gapKinds: readonly Gap["kind"][];
}

export class Supervisor {
  /** Running totals, which a shell compares before and after a condition or loop iteration. */
  readonly counts = { gaps: 0, skippedPrograms: 0, certainFailures: 0 };
  isActive = true;
  /** Whether a script has evaluated a condition after a gap. */
  hasBranched = false;
  hasBackgroundJobs = false;
  /** The port on which a placeholder has last answered a request. */
  answeredPort: number | undefined;
  /** The last request that a web server could not decide. Even a script that succeeds may have needed the answer. */
  refusedRequest: Gap | undefined;
  /** The last skipped program whose exit status a script has tested, and taken as a success. */
  testedProgram: string | undefined;
  /** Whether the latest command is a test whose result no program can change. */
  hasRunFixedTest = false;
  /** Whether the latest command has failed by such a test, or by `false` or `exit 1`. */
  hasFixedFailure = false;
  /** Unlike `hasBranched`, this leaves out the conditions that are such tests. */
  mayHaveTakenWrongBranch = false;
  /** Set if the command has ended with a failure that is reached whatever this skipped program does. */
  irrelevantProgram: string | undefined;
  /** Whether the latest gap is a placeholder's response, and whether a file or a server was consulted after it. */
  response: "latest" | "followedByInput" | undefined;
  hasOtherGapThanResponse = false;
  lastSkippedProgram: string | undefined;
  private readonly gapKinds = new Set<Gap["kind"]>();
  latentGap: Gap | undefined;
  /**
   * Set when a script has captured the output of a program that lacked a file that the real container may have. The
   * script may use that wrong output in any later command.
   */
  hasUnknownData = false;
  /**
   * Set if the latest command would also have failed on a real node. "exit" is a deliberate failure, such as `exit 1`.
   */
  certainFailureCause: "error" | "exit" | undefined;
  /** The error message of the latest command, if its failure may be the user's mistake. */
  suspectFailure: string | undefined;
  hasReadGuessedValue = false;
  private readonly syntaxChecks: (() => string | undefined)[] = [];

  constructor(readonly options: SupervisorOptions) {}

  save(): SavedSupervisor {
    const fields = Object.fromEntries(SAVED_FIELDS.map((name) => [name, this[name]])) as SavedSupervisor["fields"];
    return { fields, counts: { ...this.counts }, gapKinds: [...this.gapKinds] };
  }

  restore({ fields, counts, gapKinds }: SavedSupervisor): void {
    Object.assign(this, fields);
    Object.assign(this.counts, counts);
    for (const kind of gapKinds) this.gapKinds.add(kind);
  }

  /**
   * Whether a gap of this kind has occurred. A probe or hook also counts the programs that the container's own command
   * skipped.
   */
  hasGap(kind: Gap["kind"]): boolean {
    return this.gapKinds.has(kind) || (kind === "program" && this.options.main?.hasGap(kind) === true);
  }

  private get hasAnyGap(): boolean {
    // Unlike `gapKinds`, `hasGap` includes the programs that the container's own command skipped.
    return this.gapKinds.size > 0 || this.hasGap("program");
  }

  /** Whether anything in the container may differ from the real one. */
  get hasUnknownState(): boolean {
    return this.hasGap("program") || this.hasUnknownData;
  }

  /** Whether the command has needed a file, variable or result that only the real container has. */
  get lacksData(): boolean {
    return this.hasGap("content") || this.hasGap("result");
  }

  /** Whether a script's variables may have other values in the real container. */
  get hasGuessedValue(): boolean {
    return this.hasReadGuessedValue || this.lacksData;
  }

  recordGuessedValue(): void {
    this.hasReadGuessedValue = true;
  }

  /** Whether a failure at this point may be due to a gap. */
  get isFailureUncertain(): boolean {
    return this.hasAnyGap && this.certainFailureCause === undefined;
  }

  get hasCertainError(): boolean {
    return this.certainFailureCause === "error";
  }

  /** Whether a placeholder's response, and no other gap, explains a failure or an endless wait at this point. */
  get dependsOnResponse(): boolean {
    if (this.hasUnknownData) return false;
    // What a skipped program would have written may be missing from a later input.
    return this.response === "latest" || (this.response !== undefined && !this.hasOtherGapThanResponse);
  }

  /** Records that a process has looked for a file, or connected to a server. */
  recordInput(): void {
    if (this.response) this.response = "followedByInput";
  }

  /** Whether the process writes to a pipe or a file, where something else can read it. */
  isOutputCaptured({ descriptors }: Pick<TracedProcess, "descriptors">): boolean {
    const { streams } = this.options;
    const stdout = descriptors.get(1);
    const isDiscarded = stdout === undefined || stdout === DEV_NULL;
    const isCommandOutput = stdout === streams.get(1) || stdout === streams.get(2);
    return !isDiscarded && !isCommandOutput;
  }

  /** Records a gap. `isNeeded` means that the script uses the missing result, for example by reading its output. */
  addGap(gap: Gap, isNeeded = false): void {
    if (!this.isActive || (this.options.isStrict && gap.kind !== "program")) return;
    this.counts.gaps++;
    this.gapKinds.add(gap.kind);
    this.response = gap.isResponse && "latest";
    this.hasOtherGapThanResponse ||= !gap.isResponse;
    if (gap.isLatent) {
      this.latentGap = gap;
      return;
    }

    this.certainFailureCause = undefined;
    this.options.onGap(gap);
    if (gap.kind === "content") this.hasUnknownData ||= isNeeded;
    else if (gap.kind === "program") this.recordSkippedProgram(gap.name, isNeeded);
  }

  private recordSkippedProgram(name: string, isNeeded: boolean): void {
    this.counts.skippedPrograms++;
    this.lastSkippedProgram = name;
    this.suspectFailure = undefined;
    this.options.knowledge.noteSkippedProgram(name);
    if (isNeeded || this.options.stopsAtProgram || this.counts.skippedPrograms >= MAX_SKIPPED_PROGRAMS) this.abandon();
  }

  /** Records that a script tests the status of what it has run since `counts.skippedPrograms` had this value. */
  recordStatusTest(skippedBefore: number | undefined): void {
    if (this.counts.skippedPrograms !== skippedBefore) this.testedProgram = this.lastSkippedProgram;
  }

  /** Records a failure that would also occur on a real node, regardless of earlier gaps. */
  recordCertainFailure(): void {
    if (this.hasUnknownData) return;
    this.counts.certainFailures++;
    this.certainFailureCause = "error";
  }

  /** Records the error output of a failure that may be the user's mistake, in case it is overridden. */
  recordSuspectFailure(output: string): void {
    this.suspectFailure = output.trim().split("\n", 1)[0] || undefined;
  }

  /**
   * Registers a function that returns a script's syntax error. It is called if the command is abandoned, because the
   * shell then never reads the rest of the script.
   */
  addSyntaxCheck(findError: () => string | undefined): void {
    if (this.syntaxChecks.length < MAX_CHECKED_SCRIPTS) this.syntaxChecks.push(findError);
  }

  /**
   * Records a deliberate failure, such as `exit 1`. It would also occur on a real node, unless the script may have
   * taken the wrong branch because of a gap.
   */
  recordExplicitFailure(): void {
    if (!this.hasBranched) this.certainFailureCause ??= "exit";
  }

  /** Records that a script has evaluated a condition. `isFixed` means that no gap can have changed its result. */
  recordBranch(isFixed = false): void {
    if (!this.hasAnyGap) return;
    this.hasBranched = true;
    this.mayHaveTakenWrongBranch ||= !isFixed;
    if (this.certainFailureCause === "exit") this.certainFailureCause = undefined;
  }

  /** Forgets the cause of the last failure, because the script has continued past it. */
  clearFailure(): void {
    this.certainFailureCause = undefined;
    this.suspectFailure = undefined;
  }

  /** Returns a function that restores the cause of the last failure, for a trap that runs before the shell exits. */
  saveFailure(): () => void {
    const { certainFailureCause, suspectFailure, hasFixedFailure } = this;
    return () => {
      this.hasFixedFailure = hasFixedFailure;
      this.certainFailureCause = certainFailureCause ?? this.certainFailureCause;
      this.suspectFailure = suspectFailure ?? this.suspectFailure;
    };
  }

  /** Called when a built-in server has started, which shows that earlier missing files and results did not matter. */
  serverStarted(): void {
    this.gapKinds.delete("content");
    this.gapKinds.delete("result");
  }

  /** A missing file may be a library that ends the script, and a background job may have run the latest command. */
  private get isFailureInevitable(): boolean {
    return this.hasFixedFailure && !this.mayHaveTakenWrongBranch && !this.hasGap("content") && !this.hasBackgroundJobs;
  }

  /** Called when the command's main process exits or times out. */
  finish(code: number): void {
    if (!this.isActive) return;
    if (code === 0) this.suspectFailure = undefined;
    else if (this.isFailureInevitable) this.irrelevantProgram = this.lastSkippedProgram;
    const isCodeUnreliable = this.options.isUnknown?.(code) ?? (code !== 0 && this.isFailureUncertain);
    if (isCodeUnreliable) this.abandon();
    else if (code === 0) this.options.onSuccess?.();
    this.release();
  }

  /** Stops simulating the command, because its result cannot be known. */
  abandon(): void {
    if (!this.isActive) return;
    this.release();
    if (this.latentGap) this.options.onGap(this.latentGap);
    this.options.onAbandon(this.suspectFailure ?? this.syntaxChecks.map((findError) => findError()).find(Boolean));
  }

  /** Ends supervision when the user's program takes over, because its results are real. */
  handOver(): void {
    this.release();
    this.gapKinds.clear();
    this.options.knowledge.hasOwnProgram = true;
  }

  /** Ends supervision. Later results are taken at face value. */
  release(): void {
    this.isActive = false;
  }
}

export const describeRequest = (port: number | string): string => `the request to port ${port}`;
