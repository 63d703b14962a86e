/** A script's traps. They run between commands, after the foreground command has finished. */

import { SIGNALS, type Signal } from "../../../containers/contract/index.js";
import type { Process } from "../../kernel/program.js";
import { Interrupted } from "../errors.js";

export type TrapEvent = Signal | "EXIT" | "ERR" | "DEBUG" | "RETURN";

/** Further signals are dropped. Linux does not queue standard signals either. */
const MAX_PENDING_SIGNALS = 1000;

export interface SavedTraps {
  readonly actions: readonly (readonly [TrapEvent, string])[];
  readonly functionDepths?: readonly (readonly [TrapEvent, number])[];
  readonly pending: readonly string[];
  readonly interruptStatus: number;
  readonly exitsOnInterrupt: boolean;
}

export class Traps {
  private readonly actions = new Map<TrapEvent, string>();
  /** For each trap, the depth of the innermost running function that has set it. */
  private functionDepths = new Map<TrapEvent, number>();
  private readonly pendingActions: string[] = [];
  /**
   * The exit status to report for a command that a trapped signal interrupts: 128 plus the number of the last such
   * signal.
   */
  interruptStatus = 0;
  /** Ends the current wait in `interruptible`. */
  private wake: (() => void) | undefined;
  /** Handles SIGINT while the script has no trap for it. */
  private onInterrupt: (() => void) | undefined;
  /** Whether the user has pressed ^C since the last check. */
  private isInterrupted = false;
  /** Whether the ERR trap is running. A failure within it does not start it again. */
  isHandlingError = false;
  /** In dash and ash, the status of a bare `exit` in a signal's trap. */
  statusBeforeSignal: number | undefined;
  /** How many signal traps are running inside each other. */
  depth = 0;

  constructor(
    public process: Process,
    parent?: Traps,
    inheritsErrorTrap = false,
  ) {
    // A subshell inherits only the traps that ignore a signal, which have an empty action.
    for (const [event, action] of parent?.actions ?? []) if (action === "") this.actions.set(event, "");
    // `set -E` adds the ERR trap.
    if (inheritsErrorTrap && !parent?.isHandlingError) this.set("ERR", parent?.get("ERR"));
  }

  /** Describes the traps for a fork of the cluster. */
  save(): SavedTraps {
    const { pendingActions, interruptStatus, onInterrupt } = this;
    const traps = { actions: this.entries(), functionDepths: [...this.functionDepths] };
    return { ...traps, pending: [...pendingActions], interruptStatus, exitsOnInterrupt: !!onInterrupt };
  }

  restore({ actions, functionDepths, pending, interruptStatus, exitsOnInterrupt }: SavedTraps): void {
    if (exitsOnInterrupt) this.exitOnInterrupt();
    for (const [event, action] of actions) this.set(event, action);
    this.functionDepths = new Map(functionDepths);
    this.pendingActions.push(...pending);
    this.interruptStatus = interruptStatus;
  }

  /** Makes ^C interrupt only the current command, for an interactive shell. */
  catchInterrupts(): void {
    this.handleInterrupts(() => {
      this.isInterrupted = true;
      this.wake?.();
    });
  }

  /** Makes ^C exit the shell. This is no trap: `trap` does not list it, and the last command still replaces the shell. */
  exitOnInterrupt(): void {
    this.handleInterrupts(() => this.queueAction("INT", `exit ${128 + SIGNALS.INT}`));
  }

  private handleInterrupts(handler: () => void): void {
    this.onInterrupt = handler;
    this.process.on("INT", handler);
  }

  /** Throws Interrupted if the user has pressed ^C. */
  throwIfInterrupted(): void {
    if (!this.isInterrupted) return;
    this.isInterrupted = false;
    throw new Interrupted();
  }

  get isEmpty(): boolean {
    return this.actions.size === 0;
  }

  get isPending(): boolean {
    return this.pendingActions.length > 0;
  }

  entries(): readonly (readonly [TrapEvent, string])[] {
    return [...this.actions];
  }

  /** Sets a trap, or restores the default if `action` is undefined. */
  set(event: TrapEvent, action: string | undefined, functionDepth = 0): void {
    this.functionDepths.set(event, functionDepth);
    if (action === undefined) this.actions.delete(event);
    else this.actions.set(event, action);

    // These events are not signals, and need no signal handler.
    if (event === "EXIT" || event === "ERR" || event === "DEBUG" || event === "RETURN") return;
    if (action === undefined && event === "INT" && this.onInterrupt) this.process.on(event, this.onInterrupt);
    else if (action === undefined) this.process.on(event, "default");
    else if (action === "") this.process.on(event, "ignore");
    else this.process.on(event, () => this.queueAction(event));
  }

  private queueAction(signal: Signal, action = this.actions.get(signal)): void {
    if (action === undefined) return;
    if (this.pendingActions.length < MAX_PENDING_SIGNALS) this.pendingActions.push(action);
    this.interruptStatus = 128 + SIGNALS[signal];
    this.wake?.();
  }

  /** A function does not inherit the ERR, DEBUG and RETURN traps of its caller. Source: bash's manual, Shell Functions. */
  get(event: TrapEvent, functionDepth = 0): string | undefined {
    return functionDepth > (this.functionDepths.get(event) ?? functionDepth) ? undefined : this.actions.get(event);
  }

  /** The traps that a function has set pass to its caller. */
  returnTo(functionDepth: number): void {
    for (const [event, depth] of this.functionDepths) this.functionDepths.set(event, Math.min(depth, functionDepth));
  }

  /** Returns the action for an event, and removes it. */
  take(event: TrapEvent): string | undefined {
    const action = this.actions.get(event);
    this.actions.delete(event);
    return action || undefined;
  }

  /** Removes and returns the action of the oldest signal that has not been handled yet. */
  takePendingAction(): string | undefined {
    return this.pendingActions.shift();
  }

  /** Waits for the promise. Resolves to undefined if a trap interrupts the wait. */
  async interruptible<T>(promise: Promise<T>): Promise<T | undefined> {
    if (this.isPending) return undefined;
    const woken = new Promise<undefined>((resolve) => {
      this.wake = () => resolve(undefined);
    });
    try {
      const result = await this.process.until(Promise.race([promise, woken]));
      this.throwIfInterrupted();
      return result;
    } finally {
      this.wake = undefined;
    }
  }
}
