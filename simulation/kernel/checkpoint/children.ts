/** Keeps a program that starts again in a copy from running its children a second time. */
import type { Child } from "../child.js";
import { type EndedChild, isSameCommand, type SavedChild, type SavedProcess } from "./saved-process.js";

/** A command that has had effects in more children than this gets a notice. */
const MAX_ENDED_CHILDREN = 1000;

export type RestoredChild = { readonly command: readonly string[]; readonly child: Child };

export class ChildRecord {
  /** Unset unless the program has called `keepEnded`. */
  private ended: EndedChild[] | undefined;
  /** In a copy, the children that the program has yet to ask for. */
  private restored: RestoredChild[] | undefined;
  private daemonPid: number | undefined;

  /** For a program that runs a series of commands. If it starts again, it gets the results of those that have ended. */
  keepEnded(): void {
    this.ended ??= [];
  }

  /** Returns false if the result is not kept. */
  recordEnded(command: readonly string[], child: SavedChild): boolean {
    if (!this.ended || this.ended.length >= MAX_ENDED_CHILDREN) return false;
    this.ended.push({ command, child });
    return true;
  }

  saveEnded(): EndedChild[] | undefined {
    return this.ended && [...this.ended];
  }

  restore({ kind, pid, endedChildren }: SavedProcess, children: RestoredChild[]): void {
    this.ended = endedChildren && [...endedChildren];
    // A script finds its children in its journal.
    if (kind !== "script") this.restored = children;
    if (kind === "daemon") this.daemonPid = pid;
  }

  /** Returns, once, the child that the program had started with this command line in the origin. */
  takeRestored(command: readonly string[]): Child | undefined {
    const index = this.restored?.findIndex((restored) => isSameCommand(restored.command, command)) ?? -1;
    return index < 0 ? undefined : this.restored?.splice(index, 1)[0].child;
  }

  /** Returns, once, the PID that the program's daemon had in the origin. */
  takeDaemonPid(): number | undefined {
    const { daemonPid } = this;
    this.daemonPid = undefined;
    return daemonPid;
  }
}
