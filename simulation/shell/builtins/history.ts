/** The `history` builtin, which lists or edits the command history. */
import { encode } from "../../lib/text/encoding.js";
import { ShellError } from "../errors.js";
import type { ShellBuiltin } from "../state/shell.js";

/** Deletes the entry with the number `position`. A negative position counts from the end. */
function deleteEntry(lines: string[], firstNumber: number, position: string): void {
  const index = Number(position) < 0 ? lines.length + Number(position) : Number(position) - firstNumber;
  if (!(index in lines)) throw new ShellError(`${position}: history position out of range`, 1);
  lines.splice(index, 1);
}

/** Lists the last `count` entries with their numbers, or all entries if no count is given. */
function formatEntries(lines: readonly string[], firstNumber: number, count: string | undefined): string {
  if (count !== undefined && !/^\d+$/.test(count)) throw new ShellError(`${count}: numeric argument required`, 1);
  const from = count === undefined ? 0 : Math.max(0, lines.length - Number(count));
  return lines
    .slice(from)
    .map((line, i) => `${String(firstNumber + from + i).padStart(5)}  ${line}\n`)
    .join("");
}

export const history: ShellBuiltin = async (shell, args) => {
  const { history, process } = shell;
  const [word, value] = args.slice(1);
  if (!history) return 0;
  const { lines, firstNumber } = history;
  switch (word) {
    case "-c":
      lines.splice(0);
      break;
    case "-d":
      deleteEntry(lines, firstNumber, value);
      break;
    case "-s":
      // The arguments replace the newest entry.
      lines.splice(-1, 1, args.slice(2).join(" "));
      break;
    case "-w": {
      const path = value ?? shell.get("HISTFILE");
      if (path) process.files.write(path, encode(lines.map((line) => `${line}\n`).join("")), { mode: 0o600 });
      break;
    }
    case "-a":
    case "-n":
    case "-r":
      // These options synchronize with the history file. They do nothing here, because that file is always up to date.
      break;
    default:
      await process.stdout.write(formatEntries(lines, firstNumber, word));
  }
  return 0;
};
