import { encode } from "../../lib/text/encoding.js";
import type { Dialect } from "../syntax/dialect.js";
import { expandEscapes } from "../syntax/escapes.js";

function leadingOptions(words: readonly string[], dialect: Dialect): readonly string[] {
  if (dialect === "dash") return words[0] === "-n" ? ["-n"] : [];
  const firstOperand = words.findIndex((word) => !/^-[neE]+$/.test(word));
  return firstOperand < 0 ? words : words.slice(0, firstOperand);
}

/**
 * Formats the output of `echo`, with the options `-n`, `-e` and `-E`. Dash supports only `-n`, and always interprets
 * backslashes. GNU's program has the escapes of ash, but obeys `-E`.
 */
export function formatEcho(args: readonly string[], dialect: Dialect, obeysOff = dialect !== "ash"): Uint8Array {
  const words = args.slice(1);
  const options = leadingOptions(words, dialect);
  const letters = options.join("");
  const addsNewline = !letters.includes("n");
  // Of `-e` and `-E`, the later one wins. BusyBox ignores `-E`.
  const lastOff = obeysOff ? letters.lastIndexOf("E") : -1;
  const expandsEscapes = dialect === "dash" || letters.lastIndexOf("e") > lastOff;

  const text = words.slice(options.length).join(" ");
  if (!expandsEscapes) return encode(addsNewline ? `${text}\n` : text);
  const result = expandEscapes(text, "echo", dialect);
  return encode(result.text + (addsNewline && !result.isStopped ? "\n" : ""));
}
