/** Prints commands for `set -x`. Each shell quotes the words differently. */

import type { Shell } from "../state/shell.js";
import type { Dialect } from "../syntax/dialect.js";
import { quoteControlCharacters } from "../syntax/escapes.js";

/** Characters that busybox quotes: all but letters, digits and `+,-./:@]^_`. */
const BUSYBOX_NEEDS_QUOTES = /[^\w+,\-./:@\]^]/;
/** Matches words that bash quotes, because they contain shell syntax. */
const BASH_NEEDS_QUOTES = /[\s'"\\|&;()<>!{}*[\]?^$`]|(?:^|[=:])~|^#|^$/;

/** Wraps text in single quotes. `escapedQuote` is how the shell writes a literal single quote between quoted parts. */
const quoted = (text: string, escapedQuote: string): string => `'${text.replaceAll("'", `'${escapedQuote}'`)}'`;

export function quoteForTrace(text: string, dialect: Dialect): string {
  if (dialect === "ash") return BUSYBOX_NEEDS_QUOTES.test(text) ? quoted(text, `"'"`) : text;
  if (dialect === "dash") return text;
  return BASH_NEEDS_QUOTES.test(text) ? quoted(text, "\\'") : (quoteControlCharacters(text) ?? text);
}

/** Prints a trace line, prefixed with PS4. */
export async function printTrace(shell: Shell, line: string): Promise<void> {
  await shell.printStderr(`${shell.get("PS4")}${line}\n`);
}
