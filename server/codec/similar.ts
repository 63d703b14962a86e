/**
 * Reads JSON texts that are much alike, such as the pods of one Deployment. A part that has the same bytes as in the text before is not read again: both values
 * share it. For pods, this takes half of the time of JSON.parse, and less than a third of the memory. The values must not be modified.
 */
import { define } from "../../apimachinery/exact.js";

/** A value with the number of its bytes. */
interface Part {
  readonly value: unknown;
  readonly length: number;
  /** The items of a list; the keys and values of an object in turns. One byte separates each from the next. */
  readonly parts: readonly Part[];
}

const [QUOTE, BACKSLASH, COMMA, COLON, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [...'"\\,:[]{}'].map((sign) => sign.charCodeAt(0));
const NO_PARTS: readonly Part[] = [];

const wordsOf = ({ buffer, byteOffset, length }: Buffer): DataView => new DataView(buffer, byteOffset, length);

export class SimilarTexts {
  #before: Buffer = Buffer.alloc(0);
  #whole: Part | undefined;
  #bytes: Buffer = this.#before;
  #at = 0;
  /** The same two texts, to compare several bytes at a time. */
  #wordsBefore = wordsOf(this.#before);
  #words = this.#wordsBefore;
  /** Up to the place `#sameUntil`, the bytes are those of the text before, where they stand `#shift` places later. */
  #shift = 0;
  #sameUntil = -1;

  /** The same result as that of JSON.parse, and the same errors. */
  parse(bytes: Buffer): unknown {
    this.#bytes = bytes;
    this.#words = wordsOf(bytes);
    this.#at = 0;
    this.#sameUntil = -1;
    try {
      const whole = this.#value(this.#whole, 0);
      this.#expect(undefined);
      this.#before = bytes;
      this.#wordsBefore = this.#words;
      this.#whole = whole;
      return whole.value;
    } catch {
      // white space, a key that stands twice, nesting that is too deep for this reader, or no JSON
      return JSON.parse(bytes.toString());
    }
  }

  /** Reads the next value, which is new. `like`: the part at the same place in the text before, where it begins at `from`. */
  #value(like: Part | undefined, from: number): Part {
    const first = this.#bytes[this.#at];
    if (first !== OPEN_OBJECT && first !== OPEN_LIST) return this.#scalar();
    const start = this.#at;
    const known = like !== undefined && this.#before[from] === first ? like.parts : NO_PARTS;
    const parts = this.#parts(first === OPEN_OBJECT, known, from + 1);
    const value = first === OPEN_LIST ? parts.map((part) => part.value) : objectOf(parts, known, like?.value);
    return { value, length: this.#at - start, parts };
  }

  /** Whether the next bytes are those at `from` in the text before. The byte after them counts, too, because a number can go on. */
  #repeats(from: number, length: number): boolean {
    const shift = from - this.#at;
    if (shift !== this.#shift || this.#sameUntil < this.#at) this.#compare(shift);
    return this.#at + length < this.#sameUntil;
  }

  #compare(shift: number): void {
    const words = this.#words;
    const before = this.#wordsBefore;
    const end = Math.min(this.#bytes.length, this.#before.length - shift);
    let i = this.#at;
    // Equal numbers have equal bytes, except for the two zeros. But the text before is JSON, which has no zero bytes.
    while (i + 8 <= end && words.getFloat64(i, true) === before.getFloat64(i + shift, true)) i += 8;
    while (i < end && words.getUint8(i) === before.getUint8(i + shift)) i++;
    this.#shift = shift;
    this.#sameUntil = i;
  }

  #parts(isObject: boolean, known: readonly Part[], start: number): Part[] {
    const close = isObject ? CLOSE_OBJECT : CLOSE_LIST;
    const parts = known.slice();
    let count = 0;
    this.#at++;
    for (let from = start; this.#bytes[this.#at] !== close || (isObject && count % 2 === 1); count++) {
      const isKey = isObject && count % 2 === 0;
      if (count > 0) this.#expect(isObject && !isKey ? COLON : COMMA);
      const like = count < known.length ? known[count] : undefined;
      if (like !== undefined && this.#repeats(from, like.length)) this.#at += like.length;
      else if (isKey && this.#bytes[this.#at] !== QUOTE) throw new SyntaxError("no key");
      else parts[count] = this.#value(like, from);
      if (like !== undefined) from += like.length + 1;
    }
    this.#at++;
    if (count < parts.length) parts.length = count;
    return parts;
  }

  #scalar(): Part {
    const bytes = this.#bytes;
    const start = this.#at;
    let end = start + 1;
    let isPlain = bytes[start] === QUOTE;
    if (isPlain) {
      for (; bytes[end] !== QUOTE; end++) {
        if (end >= bytes.length) throw new SyntaxError("no end of the string");
        if (bytes[end] < 0x20 || bytes[end] === BACKSLASH) isPlain = false;
        if (bytes[end] === BACKSLASH) end++;
      }
      end++;
    } else while (end < bytes.length && bytes[end] !== COMMA && bytes[end] !== CLOSE_LIST && bytes[end] !== CLOSE_OBJECT) end++;
    this.#at = end;
    const value = isPlain ? bytes.toString(undefined, start + 1, end - 1) : JSON.parse(bytes.toString(undefined, start, end));
    return { value, length: end - start, parts: NO_PARTS };
  }

  #expect(byte: number | undefined): void {
    if (this.#bytes[this.#at++] !== byte) throw new SyntaxError("another byte");
  }
}

/**
 * An object with the keys of the one before is made as its copy, which V8 does faster, and keeps smaller. Throws if a key stands twice, because a copy would not
 * know which value counts.
 */
function objectOf(parts: readonly Part[], known: readonly Part[], before: unknown): Record<string, unknown> {
  let isCopy = parts.length > 0 && parts.length === known.length;
  for (let i = 0; isCopy && i < parts.length; i += 2) isCopy = parts[i] === known[i];
  const object: Record<string, unknown> = isCopy ? { ...(before as object) } : {};
  for (let i = 0; i < parts.length; i += 2) if (!isCopy || parts[i + 1] !== known[i + 1]) define(object, parts[i].value as string, parts[i + 1].value);
  if (!isCopy && Object.keys(object).length * 2 !== parts.length) throw new SyntaxError("a key stands twice");
  return object;
}
