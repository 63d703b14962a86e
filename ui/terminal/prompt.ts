/** Tells from the screen whether a shell waits at an empty prompt. When in doubt, it says no. */
import type { Terminal } from "@xterm/xterm";

export class PromptWatcher {
  /** The end of the shell's first prompt, such as `$ `. The prompt for a continued line ends differently. */
  private ending = "";
  private hasInput = false;
  private awaitsEcho = false;
  /** The cursor's row as it was before the user began to type. Undefined after Enter. */
  private untypedRow: string | undefined;

  constructor(private readonly terminal: Terminal) {}

  noteOutput(): void {
    this.awaitsEcho = false;
    if (!this.hasInput || !this.ending) this.ending = this.row(this.terminal.buffer.active.cursorX).slice(-2);
  }

  noteInput(keys: string): void {
    // Arrow keys, Backspace and the terminal's own replies add nothing that the screen does not show. A paste does.
    if ((keys.startsWith("\x1b") && !keys.startsWith("\x1b[200~")) || keys === "\x7f") return;
    this.hasInput = this.awaitsEcho = true;
    this.untypedRow = keys.endsWith("\r") || keys === "\x03" ? undefined : (this.untypedRow ?? this.row());
  }

  /** With `isForAnyShell`, the prompt of a shell in a pod will do. */
  isAtPrompt(isRunningCommand: boolean, isForAnyShell: boolean): boolean {
    const { cursorX } = this.terminal.buffer.active;
    const before = this.row(cursorX);
    // Typed text may end like a prompt.
    const hasGrown = this.untypedRow && this.row() !== this.untypedRow && this.row().startsWith(this.untypedRow);
    // Look only at the next cells, because some shells have a second prompt at the right edge.
    const isEmpty = !hasGrown && this.row(cursorX + 4).trim() === before.trim();
    const isOwnPrompt = !isRunningCommand && this.ending !== "" && before.endsWith(this.ending) && before !== "> ";
    return !this.awaitsEcho && isEmpty && (isOwnPrompt || (isForAnyShell && /[$#] $/.test(before)));
  }

  private row(end?: number): string {
    const buffer = this.terminal.buffer.active;
    const text = buffer.getLine(buffer.baseY + buffer.cursorY)?.translateToString(false, 0, end) ?? "";
    return end === undefined ? text.trimEnd() : text;
  }
}
