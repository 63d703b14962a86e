import { CommandError } from "../../lib/text/command-error.js";
import { strftime } from "../../lib/text/dates.js";
import { findTimeZone } from "../../lib/text/time-zones.js";
import { abbreviateHome, logicalWorkingDir } from "../builtins/folders.js";
import { expandToString } from "../expansion/words.js";
import type { Shell } from "../state/shell.js";
import { runCoroutine } from "../steps.js";
import { forDialect } from "../syntax/dialect.js";
import { ShellParser } from "../syntax/parser.js";

const displayedFolder = (shell: Shell): string => abbreviateHome(shell, logicalWorkingDir(shell));

/** A time that is not simulated shows as that message, because a prompt cannot fail. */
function formatTime(shell: Shell, format: string): string {
  try {
    return strftime(format, shell.process.now(), findTimeZone(shell.process, shell.get("TZ")));
  } catch (error) {
    if (error instanceof CommandError) return `(${error.message})`;
    throw error;
  }
}

/** Replaces the backslash escapes of a prompt, such as `\w` and `\033`. */
function replaceEscapes(shell: Shell, text: string): string {
  const { machine, files } = shell.process;
  const isRoot = files.user.uid === 0;
  const date = (format: string) => (): string => formatTime(shell, format);
  const escapes: Readonly<Record<string, () => string>> = {
    "!": () => String((shell.history?.firstNumber ?? 1) + (shell.history?.lines.length ?? 0)),
    $: () => (isRoot ? "#" : "$"),
    "[": () => "",
    "]": () => "",
    A: date("%H:%M"),
    H: () => machine.hostname,
    T: date("%I:%M:%S"),
    W: () => displayedFolder(shell).replace(/.*\/(?=.)/, ""), // the last path segment
    a: () => "\x07",
    d: date("%a %b %d"),
    e: () => "\x1b",
    h: () => machine.hostname.replace(/\..*/, ""),
    n: () => "\n",
    r: () => "\r",
    s: () => shell.name,
    t: date("%H:%M:%S"),
    u: () => shell.get("USER") ?? (isRoot ? "root" : String(files.user.uid)),
    w: () => displayedFolder(shell),
  };

  return text.replace(/\\(?:([0-7]{3})|(.))/g, (match, octal?: string, letter?: string) => {
    if (octal) return String.fromCharCode(Number.parseInt(octal, 8));
    if (!letter || !Object.hasOwn(escapes, letter)) return match;
    // Protect the inserted value from the variable and command expansion that follows.
    return escapes[letter]().replace(/[\\$`]/g, "\\$&");
  });
}

export async function expandPrompt(shell: Shell, name: "PS1" | "PS2"): Promise<string> {
  const isRoot = shell.process.files.user.uid === 0;
  // The default PS1 of dash, ash and bash.
  const fallback = [isRoot ? "# " : "$ ", "\\w \\$ ", "\\u@\\h:\\w\\$ "] as const;
  const text = shell.get(name) ?? (name === "PS1" ? forDialect(fallback, shell.dialect) : "> ");

  // Dash does not support backslash escapes.
  const escaped = shell.isDash ? text : replaceEscapes(shell, text);
  // Expand variables and commands as in a here-document.
  return runCoroutine(expandToString(shell, new ShellParser("", { dialect: shell.dialect }).parseHereDocBody(escaped)));
}
