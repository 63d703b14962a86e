/** `set -x`: each shell has its own rule for quotes in the output. */
import type { Dialect } from "./dialect.js";
import type { Shell } from "./shell.js";

/** Characters that busybox quotes: all but letters, digits and `+,-./:@]^_`. */
const ODD = /[^\w+,\-./:@\]^]/;
/** Texts that bash quotes, as they would have a meaning in a script. */
const ACTIVE = /[\s'"\\|&;()<>!{}*[\]?^$`]|(?:^|[=:])~|^#|^$/;

const quoted = (text: string, quote: string): string => `'${text.replaceAll("'", `'${quote}'`)}'`;

export function shown(text: string, dialect: Dialect): string {
  if (dialect === "ash") return ODD.test(text) ? quoted(text, `"'"`) : text;
  return dialect === "bash" && ACTIVE.test(text) ? quoted(text, "\\'") : text;
}

/** Prints one line. */
export async function trace(shell: Shell, line: string): Promise<void> {
  await shell.print(`${shell.get("PS4") ?? "+ "}${line}\n`);
}
