/** Passes the cause of an exit status through a script, along the same ways as the status (see kernel/causes.ts). */
import type { Cause } from "../../kernel/causes.js";
import type { Child } from "../../kernel/child.js";
import type { Process } from "../../kernel/program.js";
import type { Steps } from "../steps.js";
import type { CommandList, Pipeline, ShellCommand } from "../syntax/tree.js";

const asIndirect = (cause: Cause | undefined): Cause | undefined => cause && { ...cause, isIndirect: true };

/** Whether a command leaves a loop other than by giving up. */
function leavesLoop(command: ShellCommand): boolean {
  if (command.kind === "group") return pipelinesOf(command.body).some(hasWayOut);
  if (command.kind !== "simple") return false;
  const [name, status = "0"] = command.words.map(({ plain }) => plain);
  if (name === "exec") return command.words.length > 1;
  return name === "break" || ((name === "exit" || name === "return") && status === "0");
}

const hasWayOut = ({ commands }: Pipeline): boolean => commands.some(leavesLoop);
export const pipelinesOf = (list: CommandList): Pipeline[] =>
  list.flatMap(({ first, rest }) => [first, ...rest.map(({ pipeline }) => pipeline)]);

/** A part of a script that runs only on a condition. */
type Branch = Pipeline | CommandList;

/** Tracks what keeps a loop going: the failure of its condition, or one that makes it skip its `break`. */
class LoopCauses {
  ofCondition: Cause | undefined;
  readonly ofSkippedExits = new Map<Branch, Cause>();

  constructor(
    readonly functionDepth: number,
    readonly outer: LoopCauses | undefined,
  ) {}

  get blocker(): Cause | undefined {
    return [...this.ofSkippedExits.values(), this.ofCondition].findLast((cause) => cause && !cause.isSuperseded);
  }
}

export class ShellCauses {
  /** The failure that has determined `$?`. After `!` or a test of `$?`, that status may be 0. */
  ofStatus: Cause | undefined;
  /** The failure that has selected the running branch. */
  ofBranch: Cause | undefined;
  /** The failure behind a value that the current command has expanded, such as `$?`. */
  ofOperand: Cause | undefined;
  /** The cause of `Shell.substitutionStatus`. */
  ofSubstitution: Cause | undefined;
  private loop: LoopCauses | undefined;
  /** Set if the current command is a test. A `counter` is one with which a loop limits its retries. */
  private test: "check" | "counter" | undefined;

  constructor(
    private readonly shell: { readonly process: Process; readonly functionDepth: number },
    parent: ShellCauses | undefined,
  ) {
    this.ofStatus = parent?.ofStatus;
    this.ofBranch = parent?.ofBranch;
  }

  /** The cause of the status that the current command is going to have. */
  get current(): Cause | undefined {
    return this.shell.process.causes.current;
  }

  set current(cause: Cause | undefined) {
    this.shell.process.causes.current = cause;
  }

  beginCommand(): void {
    this.current = undefined;
    this.ofOperand = undefined;
    this.ofSubstitution = undefined;
    this.test = undefined;
  }

  /** A test has the cause of the values that it compares. */
  onTest(comparesNumbers: boolean): void {
    this.current = this.ofOperand;
    this.test = comparesNumbers && this.loop ? "counter" : "check";
  }

  /** Sets the cause of `$?`. What a fallback decides by its own failure or check is not due to the failure before it. */
  onStatus(hasFailed: boolean): void {
    const { current, ofBranch, test } = this;
    const isOwnResult = test ? test === "check" : hasFailed;
    this.ofStatus = current;
    if (ofBranch && isOwnResult) this.ofStatus ??= { ...ofBranch, isIndirect: true, isSuperseded: true };
  }

  /** These commands do nothing that could fail. Their status comes from an earlier one, or from the branch. */
  beginBuiltin(words: readonly string[]): void {
    const [name, status] = words;
    if (name === "[" || name === "test") this.onTest(words.some((word) => /^\d+$/.test(word)));
    else if (name === "false") this.current = this.ofBranch;
    else if (name === "exit" || name === "return") {
      if (status === undefined) this.current = this.ofStatus;
      else if (status !== "0") this.current = this.ofOperand ?? this.ofBranch;
    }
  }

  /** Moves the cause from the finished child of a command substitution to its status and its output. */
  endSubstitution(child: Child): void {
    this.ofSubstitution = this.current;
    this.ofOperand ??= asIndirect(child.causes.current);
    this.current = undefined;
  }

  /** `index` is that of the command whose status the pipeline has. With `lastpipe`, that may be the shell itself. */
  endPipeline(children: readonly Child[], index: number, status: number): void {
    const { causes } = this.shell.process;
    causes.foreground = [];
    this.test = undefined;
    if (index < children.length) causes.inherit(children[index], status);
    if (status === 0) return;
    const inputs = children.slice(0, index).map((child) => child.causes.current);
    this.current ??= asIndirect(inputs.find(Boolean));
  }

  /** Runs a branch that `cause` has selected. Leaving the branch discards that. */
  inBranch<T>(cause: Cause | undefined, steps: Steps<T>): Steps<T> {
    return cause ? this.runSelected(cause, steps) : steps;
  }

  private *runSelected<T>(cause: Cause, steps: Steps<T>): Steps<T> {
    const outer = this.ofBranch;
    this.ofBranch = cause;
    try {
      return yield* steps;
    } finally {
      this.ofBranch = outer;
    }
  }

  /** Records whether `$?` has made the script take or skip a branch, which may be the way out of a loop. */
  decide(branch: Branch, isTaken: boolean): void {
    const { loop, ofStatus } = this;
    if (loop?.functionDepth !== this.shell.functionDepth) return;
    loop.ofSkippedExits.delete(branch);
    if (isTaken || !ofStatus) return;
    const pipelines = "commands" in branch ? [branch] : pipelinesOf(branch);
    if (pipelines.some(hasWayOut)) loop.ofSkippedExits.set(branch, ofStatus);
  }

  enterLoop(): LoopCauses {
    this.loop = new LoopCauses(this.shell.functionDepth, this.loop);
    this.shell.process.causes.loops.push(this.loop);
    return this.loop;
  }

  leaveLoop(): void {
    this.loop = this.loop?.outer;
    this.shell.process.causes.loops.pop();
  }

  /** Runs a trap, which preserves `$?` unless it exits. It is no part of the branch that it interrupts. */
  async inTrap(selectedBy: Cause | undefined, run: () => Promise<unknown>): Promise<void> {
    const { current, ofStatus, ofBranch } = this;
    this.ofBranch = selectedBy;
    await run();
    this.current = current;
    this.ofStatus = ofStatus;
    this.ofBranch = ofBranch;
  }
}
