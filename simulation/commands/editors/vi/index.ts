import { tryCall } from "../../../errors.js";
import type { Program } from "../../../kernel/program.js";
import { CommandError, readOptions } from "../../../lib/command-line/options.js";
import { openInput, readAll } from "../../../lib/io/streams.js";
import { findTerminal, runFullScreen } from "../../../lib/terminal/full-screen.js";
import { decode } from "../../../lib/text/encoding.js";
import { editorFiles } from "../file.js";
import { ViEditor } from "./editor.js";

/** Matches a line of `.vimrc` that runs `:se`, `:set` or `:setlocal`. Other lines are ignored. */
const SET_COMMAND = /^\s*:?\s*se(?:t|tlocal)?\s/;
const TRAILING_COMMENT = /\s".*$/;

/** The vi editor, with vim's key bindings. */
export const vi: Program = async (process) => {
  const terminal = findTerminal(process);
  if (!terminal) throw new CommandError("it needs a terminal, as `kubectl exec -it` gives one");
  const startCommands = process.args.filter((arg, i) => i > 0 && /^\+/.test(arg));
  const options = readOptions(
    process.args.filter((arg) => !startCommands.includes(arg)),
    "R,readonly n N c:,cmd u: i:,noplugin",
  );

  const [path] = options.operands;
  const editor = new ViEditor(editorFiles(process.files));
  if (path === "-") editor.loadText(decode(await readAll(process, openInput(process, "-"))));
  else if (path !== undefined) editor.open(path);

  const vimrc = tryCall(() => decode(process.files.read(`${process.env.get("HOME") ?? ""}/.vimrc`))) ?? "";
  for (const line of vimrc.split("\n")) {
    if (SET_COMMAND.test(line)) editor.runCommandLine(line.replace(TRAILING_COMMENT, ""));
  }
  if (options.has("R") || /view$/.test(process.args[0])) editor.runCommandLine("set readonly");
  // The argument `+COMMAND` runs a command, and `+` alone goes to the last line.
  for (const start of startCommands) editor.runCommandLine(start === "+" ? "$" : start.slice(1));
  for (const line of options.values("c")) editor.runCommandLine(line);

  const treatsEscapeAsAlt = false;
  return runFullScreen(process, terminal, editor, treatsEscapeAsAlt);
};
