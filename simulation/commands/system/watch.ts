/** `watch`: runs a command repeatedly, and shows its latest output. */

import type { WindowSize } from "../../../containers/contract/index.js";
import { isGnu } from "../../files/users.js";
import type { Child } from "../../kernel/child.js";
import type { Process, Program } from "../../kernel/program.js";
import { type ByteSource, DEV_NULL } from "../../kernel/streams/descriptor.js";
import { pipe } from "../../kernel/streams/pipe.js";
import { parseDuration } from "../../lib/command-line/numbers.js";
import { readOptions } from "../../lib/command-line/options.js";
import { readChunks, toProgramInput } from "../../lib/io/streams.js";
import { type FullScreen, findTerminal, runFullScreen, type ScreenFrame } from "../../lib/terminal/full-screen.js";
import { prefixWithin, textWidth } from "../../lib/terminal/width.js";
import { strftime } from "../../lib/text/dates.js";
import { decode } from "../../lib/text/encoding.js";
import { findTimeZone } from "../../lib/text/time-zones.js";
import { renderRow } from "../editors/characters.js";

/** The limit on captured output, which is more than fits on any screen. */
const MAX_OUTPUT = 1024 * 1024;
const TAB = 8;
/** The date is omitted if it would leave fewer columns than this for the title. */
const MIN_TITLE_COLUMNS = 10;
const CLEAR_SCREEN = "\x1b[H\x1b[J";

class WatchScreen implements FullScreen {
  status: number | undefined;
  private lines: readonly string[] = [];
  private previousLines: readonly string[] | undefined;
  private date = "";
  private draw = (): void => {};

  /** With `highlightsChanges`, changes since the last run are highlighted. */
  constructor(
    private readonly title: string | undefined,
    private readonly highlightsChanges: boolean,
  ) {}

  attach(draw: () => void): void {
    this.draw = draw;
  }

  show(text: string, date: string): void {
    if (this.lines.length > 0) this.previousLines = this.lines;
    // biome-ignore lint/suspicious/noControlCharactersInRegex: colours
    this.lines = text.replace(/\x1b\[[\d;]*[A-Za-z]|\r/g, "").split("\n");
    this.date = date;
    this.draw();
  }

  press(key: string): void {
    if (key === "q" || key === "^C") this.status = 0;
  }

  render({ columns, rows }: WindowSize): ScreenFrame {
    const head = this.title === undefined ? [] : [this.formatTitle(columns, this.title), ""];
    const visibleLines = this.lines.slice(0, rows - head.length).map((line, i) => {
      const old = this.previousLines?.[i] ?? "";
      const isMarked =
        this.highlightsChanges && this.previousLines
          ? (column: number): boolean => column < line.length && line[column] !== old[column]
          : undefined;
      return renderRow(line, { firstColumn: 0, width: columns, tabWidth: TAB, ...(isMarked ? { isMarked } : {}) });
    });
    return { rows: [...head, ...visibleLines], cursor: [rows - 1, columns - 1] };
  }

  private formatTitle(columns: number, title: string): string {
    const freeColumns = columns - textWidth(this.date);
    if (freeColumns < MIN_TITLE_COLUMNS) return prefixWithin(title, columns);
    const left = textWidth(title) < freeColumns ? title : `${prefixWithin(title, freeColumns - "... ".length)}...`;
    const gap = " ".repeat(Math.max(1, freeColumns - textWidth(left)));
    return left + gap + this.date;
  }
}

/** Runs a command line and returns its stdout and stderr combined. */
async function captureOutput(process: Process, line: string, onStart: (child: Child) => void): Promise<string> {
  const { reader, writer } = pipe();
  reader.retain();
  const child = process.run({
    args: ["sh", "-c", line],
    leads: true,
    descriptors: new Map([DEV_NULL, writer, writer].entries()),
  });
  onStart(child);
  try {
    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const bytes of readChunks(toProgramInput(process, reader.source as ByteSource))) {
      chunks.push(bytes);
      size += bytes.length;
      if (size > MAX_OUTPUT) break;
    }
    return decode(Buffer.concat(chunks));
  } finally {
    reader.release();
  }
}

export const watch: Program = async (process) => {
  const options = readOptions(
    process.args,
    "+ n,interval: t,no-title d,differences:: c,color b,beep x,exec",
    "operand",
  );
  const intervalMs = parseDuration(options.value("n") ?? "2");
  const line = options.operands.join(" ");
  const title = options.has("t") ? undefined : `Every ${(intervalMs / 1000).toFixed(1)}s: ${line}`;

  const terminal = process.descriptors.get(1)?.terminal && findTerminal(process);
  if (!terminal) {
    for (;;) {
      await process.stdout.write(CLEAR_SCREEN + (title === undefined ? "" : `${title}\n\n`));
      await process.until(process.run({ args: ["sh", "-c", line] }).exited);
      await process.sleep(intervalMs);
    }
  }

  const screen = new WatchScreen(title, options.has("d"));
  const dateFormat = isGnu(process.files) ? `${process.machine.hostname}: %a %b %e %H:%M:%S %Y` : "%Y-%m-%d %H:%M:%S";
  let child: Child | undefined;
  const repeat = async (): Promise<never> => {
    for (;;) {
      const text = await captureOutput(process, line, (started) => {
        child = started;
      });
      child = undefined;
      screen.show(text, strftime(dateFormat, process.now(), findTimeZone(process)));
      await process.sleep(intervalMs);
    }
  };
  try {
    return await Promise.race([repeat(), runFullScreen(process, terminal, screen)]);
  } finally {
    // The command runs in a separate process group, so it must be stopped explicitly.
    if (child) process.machine.signal(-child.pid, "TERM");
  }
};
