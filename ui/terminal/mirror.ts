/** Shows the output of a learner's terminal to the teacher, as text that wraps to the teacher's window. */
import { type IBuffer, Terminal } from "@xterm/xterm";
import type { MirroredOutput } from "../protocol/class.js";
import type { PageApi } from "../requests/api.js";
import { limitRepeats } from "./repeats.js";

const POLL_MS = 500;
const LINE_PX = 16;

/** Returns the screen and its scrollback, without the line breaks that the learner's window has caused. */
function textOf(buffer: IBuffer): string {
  let text = "";
  for (let row = 0; row < buffer.length; row++)
    text += buffer.getLine(row)?.translateToString(true) + (buffer.getLine(row + 1)?.isWrapped ? "" : "\n");
  return text.trimEnd();
}

/** Follows the learner's terminal in `element`, until the signal is aborted. */
export async function mirrorTerminal(element: HTMLElement, server: PageApi, signal: AbortSignal): Promise<void> {
  // This terminal is never displayed. It interprets the output at the size for which that was written.
  const terminal = new Terminal({ logLevel: "off" });
  limitRepeats(terminal);

  // The view stays where it is while the teacher has scrolled back.
  let isFollowing = true;
  element.onscroll = () => {
    isFollowing = element.scrollHeight - element.scrollTop - element.clientHeight < LINE_PX;
  };

  async function show({ columns, rows, text, isContinued }: MirroredOutput): Promise<void> {
    terminal.resize(columns, rows);
    if (!isContinued) terminal.reset();
    await new Promise<void>((resolve) => terminal.write(text, resolve));
    const shown = textOf(terminal.buffer.active);
    if (shown !== element.textContent) element.textContent = shown;
    if (isFollowing) element.scrollTop = element.scrollHeight;
  }

  let last = { terminal: 0, end: 0 };
  while (!signal.aborted) {
    const path = `/mirror?terminal=${last.terminal}&from=${last.end}`;
    const output = document.hidden ? undefined : await server.request<MirroredOutput>(path).catch(() => undefined);
    if (output) await show(output);
    last = output ?? last;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  terminal.dispose();
}
