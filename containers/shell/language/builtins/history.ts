/** The `history` builtin, which lists or edits the command history. */
import { encode } from "../bytes.js";
import { ShellError } from "../errors.js";
import type { ShellBuiltin } from "./index.js";

export const history: ShellBuiltin = async (shell, args) => {
  const { history, process } = shell;
  const [word, value] = args.slice(1);
  if (!history) return 0;
  const { lines, first } = history;
  if (word === "-c") lines.splice(0);
  else if (word === "-d") {
    const index = Number(value) < 0 ? lines.length + Number(value) : Number(value) - first;
    if (!(index in lines)) throw new ShellError(`${value}: history position out of range`, 1);
    lines.splice(index, 1);
  } else if (word === "-s") lines.splice(-1, 1, args.slice(2).join(" "));
  else if (word === "-w") {
    const path = value ?? shell.get("HISTFILE");
    if (path) process.files.write(path, encode(lines.map((line) => `${line}\n`).join("")), { mode: 0o600 });
  }
  // -a, -n and -r synchronize with the history file. They do nothing here, because that file is always up to date.
  else if (/^-[anr]$/.test(word ?? "")) return 0;
  else if (word !== undefined && !/^\d+$/.test(word)) throw new ShellError(`${word}: numeric argument required`, 1);
  else {
    const from = word === undefined ? 0 : Math.max(0, lines.length - Number(word));
    await process.stdout.write(
      lines
        .slice(from)
        .map((line, i) => `${String(first + from + i).padStart(5)}  ${line}\n`)
        .join(""),
    );
  }
  return 0;
};
