import type { Program } from "../../program.js";
import { readOptions, UsageError } from "../options.js";
import { toBinaryString } from "./bytes.js";
import { CLASSES } from "./regex/sets.js";

const ESCAPES: Readonly<Record<string, number>> = { a: 7, b: 8, f: 12, n: 10, r: 13, t: 9, v: 11 };

/** Expands a set such as `a-z`, `[:upper:]`, `\012` or `[x*3]` into its bytes. Throws UsageError. */
function expandSet(word: string): number[] {
  const text = toBinaryString(word);
  const codes: number[] = [];
  let index = 0;
  const readChar = (): number => {
    const [octal] = /^\\[0-7]{1,3}/.exec(text.slice(index)) ?? [];
    if (octal) {
      index += octal.length;
      return Number.parseInt(octal.slice(1), 8) & 255;
    }
    if (text[index] !== "\\" || index + 1 === text.length) return text.charCodeAt(index++);
    index += 2;
    return ESCAPES[text[index - 1]] ?? text.charCodeAt(index - 1);
  };
  while (index < text.length) {
    // Matches `[:class:]`, `[=c=]` or `[c*count]`. Without a count, c is repeated enough to cover all 256 bytes.
    const [bracket, name, equivalent, repeated, repeatCount] =
      /^\[(?::(\w+):|=(.)=|(.)\*(\d*))\]/s.exec(text.slice(index)) ?? [];
    if (bracket) {
      index += bracket.length;
      if (name !== undefined) {
        if (!Object.hasOwn(CLASSES, name)) throw new UsageError(`invalid character class '${name}'`);
        for (let code = 0; code < 256; code++) if (CLASSES[name](code)) codes.push(code);
      } else if (equivalent !== undefined) codes.push(equivalent.charCodeAt(0));
      else
        for (let i = Number(repeatCount) || 256; i > 0 && codes.length < 512; i--) codes.push(repeated.charCodeAt(0));
      continue;
    }
    const first = readChar();
    if (text[index] !== "-" || index + 1 >= text.length) codes.push(first);
    else {
      index++;
      const last = readChar();
      if (last < first) throw new UsageError(`invalid range '${text.slice(index - 3, index)}'`);
      for (let code = first; code <= last; code++) codes.push(code);
    }
  }
  return codes;
}

export const tr: Program = async (process) => {
  const options = readOptions(process.args, "+ c,complement d,delete s,squeeze-repeats t,truncate-set1 C");
  const [first, second] = options.rest;
  const deletes = options.has("d");
  const squeezes = options.has("s");
  if (first === undefined || (deletes && squeezes && second === undefined)) throw new UsageError("missing operand");
  if (second === undefined && !deletes && !squeezes) throw new UsageError(`missing operand after '${first}'`);
  if (options.rest.length > (deletes && !squeezes ? 1 : 2))
    throw new UsageError(`extra operand '${options.rest.at(-1)}'`);
  const firstSet = new Set(expandSet(first));
  const isComplement = options.has("c") || options.has("C");
  const from = isComplement
    ? Array.from({ length: 256 }, (_, code) => code).filter((code) => !firstSet.has(code))
    : expandSet(first);
  const to = second === undefined ? [] : expandSet(second);
  if (second === "") throw new UsageError("STRING2 cannot be empty");
  const translationTable = Uint8Array.from({ length: 256 }, (_, code) => code);
  // If the second set is shorter, its last character is repeated. With `-t`, the first set is truncated instead.
  const translated = deletes || to.length === 0 ? [] : options.has("t") ? from.slice(0, to.length) : from;
  for (const [i, code] of translated.entries()) translationTable[code] = to[Math.min(i, to.length - 1)];
  const deleted = new Set(deletes ? from : []);
  const squeezed = new Set(squeezes ? (second === undefined ? from : to) : []);
  let previousByte = -1;
  for (let bytes = await process.stdin.read(); bytes; bytes = await process.stdin.read()) {
    const result = new Uint8Array(bytes.length);
    let length = 0;
    for (const byte of bytes) {
      if (deleted.has(byte)) continue;
      const code = translationTable[byte];
      if (code === previousByte && squeezed.has(code)) continue;
      result[length++] = code;
      previousByte = code;
    }
    if (length > 0) await process.stdout.write(result.subarray(0, length));
  }
  return 0;
};
