import type { Process, Program } from "../../../../program.js";
import { tryCall } from "../../../complain.js";
import { decode } from "../../../language/bytes.js";
import { CommandError, readOptions } from "../../../options.js";
import { findTerminal, runFullScreen } from "../../../terminal/full-screen.js";
import { editorFiles } from "../file.js";
import { NanoEditor } from "./editor.js";

const OPTIONS =
  "i,autoindent E,tabstospaces l,linenumbers v,view T,tabsize: w,nowrap S,softwrap m,mouse c,constantshow x,nohelp B,backup L,nonewlines t Y,syntax:";

/** Reads the `set` lines of the system's and the user's nanorc. */
function readNanorc({ files, env }: Process): ReadonlyMap<string, string> {
  const settings = new Map<string, string>();
  for (const path of ["/etc/nanorc", `${env.get("HOME") ?? ""}/.nanorc`])
    for (const [, verb, name, value = ""] of (tryCall(() => decode(files.read(path))) ?? "").matchAll(
      /^[ \t]*(set|unset)[ \t]+(\w+)(?:[ \t]+(\S+))?/gm,
    ))
      if (verb === "set") settings.set(name, value);
      else settings.delete(name);
  return settings;
}

/** The editor nano. `+12,3` before a file is the line and column to begin at. */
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
    tab: Math.max(1, Number(options.value("T") ?? nanorc.get("tabsize")) || 8),
    hasNumbers: options.has("l") || nanorc.has("linenumbers"),
    autoIndents: options.has("i") || nanorc.has("autoindent"),
    expandsTabs: options.has("E") || nanorc.has("tabstospaces"),
    isReadOnly: options.has("v"),
  });
  const [line, column] = (startPosition ?? "+1").slice(1).split(",").map(Number);
  if (options.rest[0] !== undefined) editor.open(options.rest[0], line, column);
  return runFullScreen(process, terminal, editor);
};
