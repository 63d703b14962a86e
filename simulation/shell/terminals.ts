/** Commands for the terminal. */

import type { Process, Program } from "../kernel/program.js";
import type { Terminal } from "../kernel/streams/descriptor.js";
import { printingProgram } from "../lib/command-line/complain.js";
import { writeAndReturn } from "../lib/io/write.js";

const terminalOf = (process: Process): Terminal | undefined => process.descriptors.get(0)?.terminal;

export const tty: Program = async (process) => {
  const isTerminal = terminalOf(process) !== undefined;
  if (!process.args.includes("-s")) await process.stdout.write(isTerminal ? "/dev/pts/0\n" : "not a tty\n");
  return isTerminal ? 0 : 1;
};

export const clear = printingProgram(() => "\x1b[H\x1b[J");
/** Resets the terminal, its character set and its colours, clears the screen and shows the cursor. */
export const reset = printingProgram(() => "\x1bc\x1b(B\x1b[m\x1b[J\x1b[?25h");

/** Applies an argument of `stty` to the terminal. Returns false if the argument is not a simulated setting. */
function applySetting(terminal: Terminal, word: string): boolean {
  if (word === "echo" || word === "-echo") terminal.echo = word === "echo";
  else if (word === "raw" || word === "-icanon" || word === "cbreak") terminal.raw = true;
  else if (word === "-raw" || word === "icanon" || word === "cooked" || word === "-cbreak") terminal.raw = false;
  else if (word === "sane") Object.assign(terminal, { raw: false, echo: true });
  // Restore settings that were saved with `stty -g`.
  else if (/^-?raw:-?echo$/.test(word))
    Object.assign(terminal, { raw: word.startsWith("raw"), echo: word.endsWith(":echo") });
  else return false;
  return true;
}

/** Whether an argument looks like a setting, a number or a control character such as `^H`. */
function isPlausibleSetting(word: string, position: number): boolean {
  if (position === 0 && /^\d/.test(word)) return false;
  return /^-?[a-z]+\d?$|^\d+$|^\^?.$/.test(word);
}

const formatFlag = (name: string, isOn: boolean): string => (isOn ? name : `-${name}`);

export const stty: Program = async (process) => {
  const terminal = terminalOf(process);
  if (!terminal) return writeAndReturn(process.stderr, "stty: standard input: Not a tty\n", 1);

  const words = process.args.slice(1);
  const { columns, rows, raw, echo } = terminal;
  const state = `${formatFlag("icanon", !raw)} ${formatFlag("echo", echo)}`;
  if (words.length === 0 || words.includes("-a"))
    return writeAndReturn(process.stdout, `speed 38400 baud; rows ${rows}; columns ${columns};\n${state}\n`);

  for (const [i, word] of words.entries()) {
    if (word === "size") await process.stdout.write(`${rows} ${columns}\n`);
    else if (word === "-g") await process.stdout.write(`${formatFlag("raw", raw)}:${formatFlag("echo", echo)}\n`);
    else {
      const isApplied = applySetting(terminal, word);
      // Settings that are not simulated are ignored.
      if (isApplied || isPlausibleSetting(word, i)) continue;
      return writeAndReturn(process.stderr, `stty: invalid argument '${word}'\n`, 1);
    }
  }
  return 0;
};
