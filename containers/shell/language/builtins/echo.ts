import { encode } from "../bytes.js";
import type { Dialect } from "../dialect.js";
import { expandEscapes } from "../escapes.js";

/**
 * Formats the output of `echo`, with the options `-n`, `-e` and `-E`. Dash supports only `-n`, and always interprets
 * backslashes.
 */
export function formatEcho(args: readonly string[], dialect: Dialect = "ash"): Uint8Array {
  const isDash = dialect === "dash";
  const options = isDash ? /^-n$/ : /^-[neE]+$/;
  let from = 1;
  let hasEnd = true;
  let isEscaped = isDash;
  for (; options.test(args[from] ?? "") && !(isDash && from > 1); from++)
    for (const letter of args[from].slice(1)) {
      if (letter === "n") hasEnd = false;
      else isEscaped = letter === "e";
    }
  const text = args.slice(from).join(" ");
  if (!isEscaped) return encode(hasEnd ? `${text}\n` : text);
  const result = expandEscapes(text, "echo", dialect);
  return encode(result.text + (hasEnd && !result.isStopped ? "\n" : ""));
}
