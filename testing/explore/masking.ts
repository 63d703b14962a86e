/** Hides the values of Secrets in what an operator prints and writes. */
import { unescape as percentDecode } from "node:querystring";
import { maskValuesOf } from "../../diagnosis/containers/secret-masking.js";
import type { WrittenObject } from "./fields.js";

const WORD = /[^\s"\0]+/g;
const SEPARATOR = "\0";
/** A plus sign is a space in a query, and itself in the other parts of a URL. */
const DECODERS = [percentDecode, (word: string): string => percentDecode(word.replaceAll("+", " "))];

/** URL encoders disagree on which characters they escape, so the text is decoded instead of the values being encoded. */
export function maskSecretValues(secrets: readonly WrittenObject[], text: string): string {
  let result = maskValuesOf(secrets, text);
  for (const decode of DECODERS) {
    const words = [...new Set(result.match(WORD))].filter((word) => /[%+]/.test(word));
    if (words.length === 0) break;
    const decoded = words.map((word) => decode(word).replaceAll(SEPARATOR, ""));
    // One call for all words, because preparing the values is what takes time.
    const masked = maskValuesOf(secrets, decoded.join(SEPARATOR) + SEPARATOR).split(SEPARATOR);
    const replacements = new Map(words.map((word, i) => [word, masked[i] === decoded[i] ? word : masked[i]]));
    result = result.replace(WORD, (word) => replacements.get(word) ?? word);
  }
  return result;
}
