import type { Process, Program } from "../../kernel/program.js";
import { type CommandOptions, readOptions, UsageError } from "../../lib/command-line/options.js";
import { toBinaryString } from "../../lib/io/bytes.js";
import { POSIX_CLASSES } from "../../lib/regex/sets.js";

const ESCAPES: Readonly<Record<string, number>> = { a: 7, b: 8, f: 12, n: 10, r: 13, t: 9, v: 11 };
const ALL_BYTES: readonly number[] = Array.from({ length: 256 }, (_, code) => code);
/** `[c*count]` does not extend a set beyond this size. */
const MAX_REPEATED_SET_SIZE = 512;
/** Matches `[:class:]`, `[=c=]` or `[c*count]`. */
const BRACKET_ITEM = /^\[(?::(\w+):|=(.)=|(.)\*(\d*))\]/s;

class TrSetParser {
  private readonly codes: number[] = [];
  private index = 0;

  constructor(private readonly text: string) {}

  parse(): number[] {
    while (this.index < this.text.length) {
      const bracketItem = BRACKET_ITEM.exec(this.text.slice(this.index));
      if (bracketItem) this.readBracketItem(bracketItem);
      else this.readCharOrRange();
    }
    return this.codes;
  }

  private readBracketItem([item, name, equivalent, repeated, repeatCount]: RegExpExecArray): void {
    const { codes } = this;
    this.index += item.length;
    if (name !== undefined) {
      if (!Object.hasOwn(POSIX_CLASSES, name)) throw new UsageError(`invalid character class '${name}'`);
      codes.push(...ALL_BYTES.filter((code) => POSIX_CLASSES[name](code)));
    } else if (equivalent !== undefined) {
      codes.push(equivalent.charCodeAt(0));
    } else {
      // Without a count, the character is repeated enough to cover all bytes.
      const count = Number(repeatCount) || ALL_BYTES.length;
      for (let i = 0; i < count && codes.length < MAX_REPEATED_SET_SIZE; i++) codes.push(repeated.charCodeAt(0));
    }
  }

  private readCharOrRange(): void {
    const { text, codes } = this;
    const first = this.readChar();
    const isRange = text[this.index] === "-" && this.index + 1 < text.length;
    if (!isRange) {
      codes.push(first);
      return;
    }

    this.index++;
    const last = this.readChar();
    if (last < first) throw new UsageError(`invalid range '${text.slice(this.index - "z-a".length, this.index)}'`);
    for (let code = first; code <= last; code++) codes.push(code);
  }

  private readChar(): number {
    const { text } = this;
    const [octal] = /^\\[0-7]{1,3}/.exec(text.slice(this.index)) ?? [];
    if (octal) {
      this.index += octal.length;
      return Number.parseInt(octal.slice(1), 8) & 255;
    }

    const char = text[this.index++];
    if (char !== "\\" || this.index === text.length) return char.charCodeAt(0);
    const escaped = text[this.index++];
    return ESCAPES[escaped] ?? escaped.charCodeAt(0);
  }
}

/** Expands a set such as `a-z`, `[:upper:]`, `\012` or `[x*3]` into its bytes. Throws UsageError. */
const expandSet = (word: string): number[] => new TrSetParser(toBinaryString(word)).parse();

function complementOf(codes: readonly number[]): readonly number[] {
  const excluded = new Set(codes);
  return ALL_BYTES.filter((code) => !excluded.has(code));
}

function checkOperandCount(options: CommandOptions): void {
  const [first, second] = options.operands;
  const deletes = options.has("d");
  const squeezes = options.has("s");
  if (first === undefined || (deletes && squeezes && second === undefined)) throw new UsageError("missing operand");
  if (second === undefined && !deletes && !squeezes) throw new UsageError(`missing operand after '${first}'`);
  if (options.operands.length > (deletes && !squeezes ? 1 : 2))
    throw new UsageError(`extra operand '${options.operands.at(-1)}'`);
}

interface TrRules {
  /** The output byte for each input byte. */
  readonly translationTable: Uint8Array;
  readonly deleted: ReadonlySet<number>;
  /** The output bytes whose repetitions are reduced to one. */
  readonly squeezed: ReadonlySet<number>;
}

function buildTranslationTable(from: readonly number[], to: readonly number[], options: CommandOptions): Uint8Array {
  const translationTable = Uint8Array.from(ALL_BYTES);
  if (options.has("d") || to.length === 0) return translationTable;
  // If the second set is shorter, its last character is repeated. With `-t`, the first set is truncated instead.
  const translated = options.has("t") ? from.slice(0, to.length) : from;
  for (const [i, code] of translated.entries()) translationTable[code] = to[Math.min(i, to.length - 1)];
  return translationTable;
}

function buildRules(options: CommandOptions): TrRules {
  const [first, second] = options.operands;
  const isComplement = options.has("c") || options.has("C");
  const from = isComplement ? complementOf(expandSet(first)) : expandSet(first);
  const to = second === undefined ? [] : expandSet(second);
  if (second === "") throw new UsageError("STRING2 cannot be empty");

  const lastSet = second === undefined ? from : to;
  return {
    translationTable: buildTranslationTable(from, to, options),
    deleted: new Set(options.has("d") ? from : []),
    squeezed: new Set(options.has("s") ? lastSet : []),
  };
}

async function translateInput(process: Process, { translationTable, deleted, squeezed }: TrRules): Promise<void> {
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
}

export const tr: Program = async (process) => {
  const options = readOptions(process.args, "+ c,complement d,delete s,squeeze-repeats t,truncate-set1 C");
  checkOperandCount(options);
  await translateInput(process, buildRules(options));
  return 0;
};
