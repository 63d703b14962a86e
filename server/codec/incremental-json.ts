/**
 * Parses a series of similar JSON texts, such as the pods of one Deployment. A part with the same bytes as in the
 * previous text is shared instead of parsed again, so the results must not be modified. For pods, this takes half the
 * time of JSON.parse and less than a third of the memory.
 */
import { setOwnProperty } from "../../api/machinery/exact.js";

/** A node in the parse tree of the previous JSON text. Parsing the next text updates the node in place. */
class ParsedValueNode {
  value: unknown;
  /** The length in bytes. */
  length = 0;
  /** The first byte of the value's text, which tells objects, lists and scalars apart. */
  firstByte = 0;
  /** An object's keys. */
  readonly keys: string[] = [];
  /** The length of each key in bytes, including its quotes and the colon. */
  readonly keyLengths: number[] = [];
  /**
   * The nodes of an object's members or a list's items. Their offsets are computed by assuming that only a comma
   * separates them in the text.
   */
  readonly children: ParsedValueNode[] = [];
  /** The value of each node in `children`. */
  readonly values: unknown[] = [];
}

/** The number of strings that are remembered. */
const STRING_CACHE_SIZE = 251;

const [QUOTE, BACKSLASH, COMMA, COLON, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [...'"\\,:[]{}'].map(
  (char) => char.charCodeAt(0),
);

const toDataView = ({ buffer, byteOffset, length }: Buffer): DataView => new DataView(buffer, byteOffset, length);

/** Whether a byte stands for itself in a JSON string: ASCII other than a control character, a quote or a backslash. */
const isPlainAscii = (byte: number): boolean => byte >= 0x20 && byte < 0x80 && byte !== QUOTE && byte !== BACKSLASH;

const endsValue = (byte: number): boolean => byte === COMMA || byte === CLOSE_LIST || byte === CLOSE_OBJECT;

function equalsAscii(text: string, bytes: Buffer, start: number, end: number): boolean {
  if (text.length !== end - start) return false;
  for (let i = 0; i < text.length; i++) {
    if (text.charCodeAt(i) !== bytes[start + i]) return false;
  }
  return true;
}

export class IncrementalJsonParser {
  #previous: Buffer = Buffer.alloc(0);
  #root = new ParsedValueNode();
  #bytes: Buffer = this.#previous;
  #offset = 0;
  /** Views of the previous and the current text, for comparing eight bytes at a time. */
  #previousView = toDataView(this.#previous);
  #view = this.#previousView;
  /** Up to offset `#sameUntil`, byte i of this text equals byte i + `#shift` of the previous one. */
  #shift = 0;
  #sameUntil = -1;
  readonly #stringCache = new Array<string>(STRING_CACHE_SIZE).fill("");

  /** Parses JSON, with the same results and errors as JSON.parse. */
  parse(bytes: Buffer): unknown {
    this.#bytes = bytes;
    this.#view = toDataView(bytes);
    this.#offset = 0;
    this.#sameUntil = -1;
    try {
      this.#parseValue(this.#root, 0);
      this.#expect(undefined);
      this.#previous = bytes;
      this.#previousView = this.#view;
      return this.#root.value;
    } catch {
      this.#root = new ParsedValueNode();
      // Fall back to JSON.parse for whitespace, very deep nesting or invalid JSON.
      return JSON.parse(bytes.toString());
    }
  }

  /**
   * Parses a value that differs from the previous text, and stores it in `node`. The node's old value starts at
   * `previousOffset` in the previous text.
   */
  #parseValue(node: ParsedValueNode, previousOffset: number): void {
    const start = this.#offset;
    const firstByte = this.#bytes[start];
    if (firstByte !== node.firstByte) {
      node.firstByte = firstByte;
      truncateMembers(node, 0);
    }
    if (firstByte === OPEN_OBJECT) node.value = this.#parseObject(node, previousOffset + 1);
    else if (firstByte === OPEN_LIST) node.value = this.#parseList(node, previousOffset + 1);
    else node.value = this.#parseScalar();
    node.length = this.#offset - start;
  }

  /** `start` is the offset of the list's first item in the previous text. */
  #parseList(list: ParsedValueNode, start: number): unknown[] {
    let count = 0;
    this.#offset++;
    for (let previousOffset = start; this.#bytes[this.#offset] !== CLOSE_LIST; count++) {
      if (count > 0) this.#expect(COMMA);
      previousOffset = this.#parseMember(list, count, previousOffset);
    }
    this.#offset++;
    if (count < list.children.length) truncateMembers(list, count);
    return list.values.slice();
  }

  /** `start` is the offset of the object's first key in the previous text. */
  #parseObject(object: ParsedValueNode, start: number): object {
    const { keys, keyLengths, children, values } = object;
    const previousCount = children.length;
    let count = 0;
    this.#offset++;
    for (let previousOffset = start; this.#bytes[this.#offset] !== CLOSE_OBJECT; count++) {
      if (count > 0) this.#expect(COMMA);
      const keyLength = count < previousCount ? keyLengths[count] : 0;
      // `#matchesPrevious` compares one extra byte, which here is the colon after the key.
      if (count < previousCount && this.#matchesPrevious(previousOffset, keyLength - 1)) this.#offset += keyLength;
      else this.#parseKey(object, count);
      previousOffset = this.#parseMember(object, count, previousOffset + keyLength);
    }
    this.#offset++;
    if (count < previousCount) truncateMembers(object, count);

    const result: Record<string, unknown> = {};
    for (let i = 0; i < count; i++) setOwnProperty(result, keys[i], values[i]);
    return result;
  }

  #parseKey({ keys, keyLengths }: ParsedValueNode, index: number): void {
    const start = this.#offset;
    if (this.#bytes[start] !== QUOTE) throw new SyntaxError("no key");
    keys[index] = this.#parseScalar() as string;
    this.#expect(COLON);
    keyLengths[index] = this.#offset - start;
  }

  /**
   * Reads an object member's value or a list item, reusing the previous value if its bytes are unchanged. Returns the
   * offset of the following member or item in the previous text.
   */
  #parseMember({ children, values }: ParsedValueNode, index: number, previousOffset: number): number {
    if (index === children.length) children.push(new ParsedValueNode());
    const node = children[index];
    const { length } = node;
    if (length > 0 && this.#matchesPrevious(previousOffset, length)) this.#offset += length;
    else {
      this.#parseValue(node, previousOffset);
      values[index] = node.value;
    }
    return previousOffset + length + 1;
  }

  /**
   * Whether the next `length` bytes equal those at `previousOffset` in the previous text. The byte after them must
   * match too, so that `12` is not mistaken for the start of `123`.
   */
  #matchesPrevious(previousOffset: number, length: number): boolean {
    const shift = previousOffset - this.#offset;
    if (shift !== this.#shift || this.#sameUntil < this.#offset) this.#findCommonRun(shift);
    return this.#offset + length < this.#sameUntil;
  }

  /** Sets `#sameUntil` to the next offset at which this text differs from the shifted previous one. */
  #findCommonRun(shift: number): void {
    const view = this.#view;
    const previousView = this.#previousView;
    const end = Math.min(this.#bytes.length, this.#previous.length - shift);
    let i = this.#offset;
    // Compare eight bytes at a time by reading them as doubles. Only +0 and -0 are equal despite different bytes, and
    // they cannot occur because JSON has no zero bytes.
    while (i + 8 <= end && view.getFloat64(i, true) === previousView.getFloat64(i + shift, true)) i += 8;
    while (i < end && view.getUint8(i) === previousView.getUint8(i + shift)) i++;
    this.#shift = shift;
    this.#sameUntil = i;
  }

  #parseScalar(): unknown {
    const bytes = this.#bytes;
    if (bytes[this.#offset] === QUOTE) return this.#parseString();
    let end = this.#offset + 1;
    while (end < bytes.length && !endsValue(bytes[end])) end++;
    return this.#parseNativelyUpTo(end);
  }

  #parseString(): unknown {
    const bytes = this.#bytes;
    const contentStart = this.#offset + 1;
    let end = contentStart;

    // Fast path: scan ASCII without escapes or control characters, and hash it for the string cache.
    let hash = 0;
    while (isPlainAscii(bytes[end])) {
      hash = (hash * 31 + bytes[end]) & 0xffffff;
      end++;
    }
    if (bytes[end] === QUOTE) {
      this.#offset = end + 1;
      return this.#internAscii(contentStart, end, hash % STRING_CACHE_SIZE);
    }

    // Otherwise find the closing quote, and leave the string to JSON.parse.
    while (bytes[end] !== QUOTE) {
      if (end >= bytes.length) throw new SyntaxError("no end of the string");
      end += bytes[end] === BACKSLASH ? 2 : 1;
    }
    return this.#parseNativelyUpTo(end + 1);
  }

  #parseNativelyUpTo(end: number): unknown {
    const start = this.#offset;
    this.#offset = end;
    return JSON.parse(this.#bytes.toString(undefined, start, end));
  }

  /** Interns ASCII strings, because times, addresses and volume names repeat within a pod. */
  #internAscii(start: number, end: number, slot: number): string {
    const bytes = this.#bytes;
    if (!equalsAscii(this.#stringCache[slot], bytes, start, end))
      this.#stringCache[slot] = bytes.toString("latin1", start, end);
    return this.#stringCache[slot];
  }

  /** Consumes the given byte, or throws. Undefined expects the end of the text. */
  #expect(byte: number | undefined): void {
    if (this.#bytes[this.#offset++] !== byte) throw new SyntaxError("another byte");
  }
}

function truncateMembers({ keys, keyLengths, children, values }: ParsedValueNode, count: number): void {
  for (const list of [keys, keyLengths, children, values]) {
    if (list.length > count) list.length = count;
  }
}
