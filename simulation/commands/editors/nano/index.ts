import { tryCall } from "../../../errors.js";
import type { Process, Program } from "../../../kernel/program.js";
import { CommandError, readOptions } from "../../../lib/command-line/options.js";
import { findTerminal, runFullScreen } from "../../../lib/terminal/full-screen.js";
import { decode } from "../../../lib/text/encoding.js";
import { editorFiles } from "../file.js";
import { NanoEditor } from "./editor.js";

const OPTIONS =
  "i,autoindent E,tabstospaces l,linenumbers v,view T,tabsize: w,nowrap S,softwrap m,mouse c,constantshow x,nohelp B,backup L,nonewlines t Y,syntax:";

const DEFAULT_TAB_WIDTH = 8;
/** Matches `set NAME [VALUE]` and `unset NAME`. */
const NANORC_SETTING = /^[ \t]*(set|unset)[ \t]+(\w+)(?:[ \t]+(\S+))?/gm;

/** Reads the `set` lines of the system's and the user's nanorc. */
function readNanorc({ files, env }: Process): ReadonlyMap<string, string> {
  const settings = new Map<string, string>();
  for (const path of ["/etc/nanorc", `${env.get("HOME") ?? ""}/.nanorc`]) {
    const text = tryCall(() => decode(files.read(path))) ?? "";
    for (const [, verb, name, value = ""] of text.matchAll(NANORC_SETTING)) {
      if (verb === "set") settings.set(name, value);
      else settings.delete(name);
    }
  }
  return settings;
}

/** The nano editor. An argument such as `+12,3` gives the line and column where the cursor starts. */
export const nano: Program = async (process) => {
  const terminal = findTerminal(process);
  if (!terminal) throw new CommandError("it needs a terminal, as `kubectl exec -it` gives one");
  const [startPosition] = process.args.filter((arg, i) => i > 0 && /^\+\d+(?:,\d+)?$/.test(arg));
  const options = readOptions(
    process.args.filter((arg) => arg !== startPosition),
    OPTIONS,
  );

  const nanorc = readNanorc(process);
  const editor = new NanoEditor(editorFiles(process.files), {
    tabWidth: Math.max(1, Number(options.value("T") ?? nanorc.get("tabsize")) || DEFAULT_TAB_WIDTH),
    showsLineNumbers: options.has("l") || nanorc.has("linenumbers"),
    autoIndents: options.has("i") || nanorc.has("autoindent"),
    expandsTabs: options.has("E") || nanorc.has("tabstospaces"),
    isReadOnly: options.has("v"),
  });
  const [line, column] = (startPosition ?? "+1").slice(1).split(",").map(Number);
  if (options.operands[0] !== undefined) editor.open(options.operands[0], line, column);
  return runFullScreen(process, terminal, editor);
};
