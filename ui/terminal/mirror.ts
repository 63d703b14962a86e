/** Shows the output of a learner's terminal to the teacher. Nothing that is typed here is sent anywhere. */
import { Terminal } from "@xterm/xterm";
import type { PageApi } from "../api.js";
import type { MirroredOutput } from "../class/state.js";
import { TERMINAL_OPTIONS } from "./index.js";

const POLL_MS = 500;
const MIN_FONT_SIZE = 10;
/** The width of a monospace character, relative to the font size. */
const CHARACTER_WIDTH = 0.61;

/** Follows the learner's terminal in `element`, until the signal is aborted. */
export async function mirrorTerminal(element: HTMLElement, server: PageApi, signal: AbortSignal): Promise<void> {
  // The learner writes the output, so its links must not open in the teacher's browser.
  const terminal = new Terminal({ ...TERMINAL_OPTIONS, disableStdin: true, linkHandler: { activate() {} } });
  terminal.open(element);
  terminal.attachCustomKeyEventHandler(() => false);

  function show({ columns, rows, text, isContinued }: MirroredOutput): void {
    // The output was drawn for the learner's size, so shrink the font instead of wrapping the lines.
    const fittingSize = Math.floor(element.clientWidth / (columns + 2) / CHARACTER_WIDTH);
    terminal.options.fontSize = Math.max(MIN_FONT_SIZE, Math.min(fittingSize, TERMINAL_OPTIONS.fontSize));
    terminal.resize(columns, rows);
    if (!isContinued) terminal.reset();
    if (!text) return;
    terminal.write(text, () => {
      const cursorBottom = ((terminal.buffer.active.cursorY + 1) * element.scrollHeight) / terminal.rows;
      element.scrollTop = cursorBottom - element.clientHeight;
    });
  }

  let last = { terminal: 0, end: 0 };
  while (!signal.aborted) {
    const path = `/mirror?terminal=${last.terminal}&from=${last.end}`;
    const output = document.hidden ? undefined : await server.request<MirroredOutput>(path).catch(() => undefined);
    if (output) show(output);
    last = output ?? last;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  terminal.dispose();
}
