import { encode } from "../bytes.js";
import type { Dialect } from "../dialect.js";
import { expandEscapes } from "../escapes.js";

/**
 * Formats the output of `echo`, with the options `-n`, `-e` and `-E`. Dash supports only `-n`, and always interprets
 * backslashes.
 */
export function formatEcho(args: readonly string[], dialect: Dialect = "ash"): Uint8Array {
  const isDash = dialect === "dash";
  const optionPattern = isDash ? /^-n$/ : /^-[neE]+$/;
  let argIndex = 1;
  let addsNewline = true;
  let expandsEscapes = isDash;
  for (; optionPattern.test(args[argIndex] ?? "") && !(isDash && argIndex > 1); argIndex++)
    for (const letter of args[argIndex].slice(1)) {
      if (letter === "n") addsNewline = false;
      else expandsEscapes = letter === "e";
    }
  const text = args.slice(argIndex).join(" ");
  if (!expandsEscapes) return encode(addsNewline ? `${text}\n` : text);
  const result = expandEscapes(text, "echo", dialect);
  return encode(result.text + (addsNewline && !result.isStopped ? "\n" : ""));
}
