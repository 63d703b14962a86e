/** Runs a program that has the whole terminal to itself, such as an editor. */
import type { WindowSize } from "../../../containers/contract/index.js";
import type { Process } from "../../kernel/program.js";
import type { Descriptor, Terminal } from "../../kernel/streams/descriptor.js";
import { encode } from "../text/encoding.js";
import { BRACKETED_PASTE } from "./keys.js";
import { KeyReader } from "./reader.js";

export interface ScreenFrame {
  /** The rows from top to bottom. Missing rows are blank. */
  readonly rows: readonly string[];
  /** The zero-based cursor position. */
  readonly cursor: readonly [row: number, column: number];
}

export interface FullScreen {
  /** The exit code, or undefined while the program is running. */
  readonly status: number | undefined;
  /** Handles a key press. For the `paste` key, `text` is the pasted text. */
  press(key: string, text?: string): void;
  render(size: WindowSize): ScreenFrame;
  /** Receives a redraw function, for changes that are not caused by a key. */
  attach?(redraw: () => void): void;
}

const ALTERNATE_SCREEN = { on: "\x1b[?1049h", off: "\x1b[?1049l" };
const ERASE_ROW = "\x1b[2K";
const PRINTABLE_ASCII = /^[ -~]*$/;
const moveCursor = (row: number, column: number): string => `\x1b[${row + 1};${column + 1}H`;

/** Builds the escape sequences and text that update the screen from one frame to the next. */
function diffFrames(old: ScreenFrame | undefined, next: ScreenFrame, height: number): string {
  let text = "";
  for (let row = 0; row < height; row++) {
    const before = old?.rows[row] ?? "";
    const after = next.rows[row] ?? "";
    if (old && before === after) continue;
    // If text was only appended to a row, send only the new text.
    const isAppendOnly = before !== "" && after.startsWith(before) && PRINTABLE_ASCII.test(after);
    text += isAppendOnly
      ? moveCursor(row, before.length) + after.slice(before.length)
      : moveCursor(row, 0) + ERASE_ROW + after;
  }
  const [row, column] = next.cursor;
  return text + moveCursor(row, column);
}

type DescriptorWithTerminal = Descriptor & { readonly terminal: Terminal };

const hasTerminal = (descriptor: Descriptor | undefined): descriptor is DescriptorWithTerminal =>
  descriptor?.terminal !== undefined;

/** Finds a program's terminal, even if some of its streams are redirected. */
export const findTerminal = ({ descriptors }: Process): DescriptorWithTerminal | undefined =>
  [0, 1, 2].map((fd) => descriptors.get(fd)).find(hasTerminal);

function windowSizeOf({ columns, rows }: Terminal): WindowSize {
  // If the client's terminal size is unknown, `kubectl attach` sends 1 by 1. Assume 80 by 24 then.
  return columns > 1 && rows > 1 ? { columns, rows } : { columns: 80, rows: 24 };
}

/** Runs a full-screen program. With `hasAlt`, Escape followed by a key means Alt plus that key. */
export async function runFullScreen(
  process: Process,
  stream: DescriptorWithTerminal,
  screen: FullScreen,
  hasAlt = true,
): Promise<number> {
  const { terminal, source, sink } = stream;
  if (!source || !sink) return 1;
  const wasRaw = terminal.raw;
  const keys = new KeyReader(process, source, hasAlt);
  const write = (text: string): Promise<unknown> =>
    process.until(new Promise((resolve) => sink.write(encode(text), resolve)));

  /** What the terminal shows now. If undefined, the next frame is drawn in full. */
  let lastFrame: ScreenFrame | undefined;
  const renderChanges = (): string => {
    const size = windowSizeOf(terminal);
    const next = screen.render(size);
    const text = diffFrames(lastFrame, next, size.rows);
    lastFrame = next;
    return text;
  };
  let hasExited = false;
  const redraw = (): void => {
    if (!hasExited) sink.write(encode(renderChanges()), () => {});
  };

  terminal.raw = true;
  terminal.redraw = () => {
    lastFrame = undefined;
    redraw();
  };
  try {
    await write(`${ALTERNATE_SCREEN.on}${BRACKETED_PASTE.on}${renderChanges()}`);
    screen.attach?.(redraw);
    while (screen.status === undefined) {
      const key = await keys.next();
      if (!key) return 1;
      if (key.name === "^L") lastFrame = undefined;
      screen.press(key.name, key.text);
      // Put off drawing while more keys are waiting.
      if (keys.bufferedKey && screen.status === undefined) await process.turn();
      else await write(renderChanges());
    }
    return screen.status;
  } finally {
    hasExited = true;
    terminal.redraw = undefined;
    keys.unreadBuffered();
    sink.write(encode(`${BRACKETED_PASTE.off}${ALTERNATE_SCREEN.off}`), () => {});
    terminal.raw = wasRaw;
  }
}
