/** `set -x`: each shell has its own rule for quotes in the output. */
import type { Dialect } from "./dialect.js";
import type { Shell } from "./shell.js";

/** Characters that busybox quotes: all but letters, digits and `+,-./:@]^_`. */
const BUSYBOX_NEEDS_QUOTES = /[^\w+,\-./:@\]^]/;
/** Texts that bash quotes, as they would have a meaning in a script. */
const BASH_NEEDS_QUOTES = /[\s'"\\|&;()<>!{}*[\]?^$`]|(?:^|[=:])~|^#|^$/;

const quoted = (text: string, quote: string): string => `'${text.replaceAll("'", `'${quote}'`)}'`;

export function quoteForTrace(text: string, dialect: Dialect): string {
  if (dialect === "ash") return BUSYBOX_NEEDS_QUOTES.test(text) ? quoted(text, `"'"`) : text;
  return dialect === "bash" && BASH_NEEDS_QUOTES.test(text) ? quoted(text, "\\'") : text;
}

/** Prints one line. */
export async function trace(shell: Shell, line: string): Promise<void> {
  await shell.print(`${shell.get("PS4") ?? "+ "}${line}\n`);
}
