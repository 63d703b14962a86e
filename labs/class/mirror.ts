/** Keeps the recent output of a learner's terminals in memory, for the teacher. It has no way to send input. */
import type { MirroredOutput } from "../../ui/protocol/class.js";
import type { TerminalObserver } from "../../ui/server/terminal.js";
import { clampCount } from "./lesson.js";

/** The number of characters that are kept for each terminal. The text may grow to twice that before it is cut. */
const KEPT_CHARACTERS = 32 * 1024;
/** Limits the columns and rows, which the learner's browser chooses and the teacher's allocates. */
const MAX_SIZE = 500;

export interface TerminalMirror {
  /** Creates the observer of a new terminal. */
  observe(): TerminalObserver;
  /**
   * Returns the output of the terminal in which the learner typed last. If that is still `terminal`, the output starts
   * at the position `from`, as far as it is kept.
   */
  read(terminal: number, from: number): MirroredOutput;
}

export function createTerminalMirror(): TerminalMirror {
  const blank = { terminal: 0, columns: 80, rows: 24, text: "", end: 0 };
  let shown = blank;
  let lastId = 0;
  return {
    observe() {
      const screen = { ...blank, terminal: ++lastId };
      if (shown === blank) shown = screen;
      return {
        onInput() {
          shown = screen;
        },
        onResize(columns, rows) {
          screen.columns = clampCount(columns, MAX_SIZE);
          screen.rows = clampCount(rows, MAX_SIZE);
        },
        onOutput(text) {
          screen.text += text;
          screen.end += text.length;
          if (screen.text.length <= 2 * KEPT_CHARACTERS) return;
          // Cut after a line break if there is one, and so not inside an escape sequence.
          const kept = screen.text.slice(-KEPT_CHARACTERS);
          screen.text = kept.slice(kept.indexOf("\n") + 1);
        },
      };
    },
    read(terminal, from) {
      const { text, end } = shown;
      const start = end - text.length;
      const isContinued = terminal === shown.terminal && from >= start && from <= end;
      return { ...shown, text: isContinued ? text.slice(from - start) : text, isContinued };
    },
  };
}
