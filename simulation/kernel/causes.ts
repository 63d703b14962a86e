/** Ties a refused attempt to the exit status that it causes, so that the diagnosis need not guess. */

import type { Attempt } from "../../containers/contract/index.js";

export interface Cause {
  readonly attempt: Attempt;
  /**
   * Set if only the output of the failed command was used, as in `curl … | grep -q up`. That is enough to say what a
   * loop keeps failing on, but not why a script has exited.
   */
  readonly isIndirect?: true;
  /** Set, with `isIndirect`, if the status comes from a check in the fallback for this failure. It then explains nothing. */
  readonly isSuperseded?: true;
}

/** The refusals that a server survives: they fail one request, or are retried. */
const isRoutineForServer = ({ kind }: Attempt): boolean => kind !== "file" && kind !== "lock" && kind !== "capability";

type CausingProcess = { readonly causes: ProcessCauses };

export class ProcessCauses {
  /** Why the process, or a shell's current command, is failing. After the exit, the cause of the exit status. */
  current: Cause | undefined;
  /** The running loops of a shell, innermost last, with the failure that keeps each from ending. */
  readonly loops: { readonly blocker: Cause | undefined }[] = [];
  /** The children that the process is waiting for. */
  foreground: readonly CausingProcess[] = [];
  private isServer = false;
  private hasExited = false;

  /** A program that goes on to another attempt has got past the one before. */
  onAttempt(attempt: Attempt): void {
    if (this.hasExited || (this.isServer && isRoutineForServer(attempt))) return;
    const refusal = attempt.kind ? attempt.error : attempt.refusal;
    this.current = refusal === undefined ? undefined : { attempt };
  }

  onListen(): void {
    this.isServer = true;
    this.current = undefined;
  }

  /** The failure that a running process is stuck on. */
  get awaited(): Cause | undefined {
    if (this.hasExited) return undefined;
    const loop = this.loops.findLast(({ blocker }) => blocker);
    if (loop) return loop.blocker;
    if (this.foreground.length > 0) return this.foreground.map(({ causes }) => causes.awaited).find(Boolean);
    return this.current?.isSuperseded ? undefined : this.current;
  }

  /** A process that is killed, as by `timeout`, has failed because of what it was waiting for. */
  onExit(wasKilled: boolean): void {
    if (wasKilled) {
      const { awaited } = this;
      this.current = awaited && { attempt: awaited.attempt };
    }
    this.hasExited = true;
    this.foreground = [];
  }

  /** Takes over the cause of a child's exit status. */
  inherit(child: CausingProcess, status: number): void {
    this.foreground = [];
    this.current = status === 0 ? undefined : child.causes.current;
  }
}
