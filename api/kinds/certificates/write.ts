/** Encodes ASN.1 values in DER, the binary format of certificates. Each element is a tag, a length and the content. */
import { TAG } from "./der.js";

/** The tag bit of an element that contains other elements. */
const CONSTRUCTED = 0x20;
/**
 * The tag bit of an element whose meaning depends on the enclosing structure, written `[0]`, `[1]` and so on in ASN.1.
 */
const CONTEXT = 0x80;

/** Encodes an element from a one-byte tag and its content. */
export function element(tag: number, parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  const size = content.length < 0x80 ? [content.length] : lengthBytes(content.length);
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

/** Encodes a length of 128 or more: a byte count with the high bit set, then the length in big-endian bytes. */
function lengthBytes(length: number): number[] {
  const bytes: number[] = [];
  for (let remaining = length; remaining > 0; remaining = Math.floor(remaining / 256)) bytes.unshift(remaining % 256);
  return [0x80 | bytes.length, ...bytes];
}

export const sequence = (parts: readonly Uint8Array[]): Buffer => element(TAG.sequence | CONSTRUCTED, parts);

/** Encodes a SET. DER requires its elements to be sorted bytewise. */
export const set = (parts: readonly Uint8Array[]): Buffer =>
  element(TAG.set | CONSTRUCTED, [...parts].sort(Buffer.compare));

/** Encodes an element with a context-specific tag. `compound` is true if it contains other elements. */
export const context = (tag: number, content: Uint8Array, compound = false): Buffer =>
  element(CONTEXT | (compound ? CONSTRUCTED : 0) | tag, [content]);

/** Encodes an object identifier such as `2.5.4.3`. DER combines its first two numbers into one. */
export function oid(dotted: string): Buffer {
  const [root = 0, second = 0, ...rest] = dotted.split(".").map(Number);
  return element(TAG.oid, [Buffer.from([root * 40 + second, ...rest].flatMap(base128))]);
}

/** Encodes a number in big-endian groups of 7 bits. All bytes but the last have the high bit set. */
function base128(value: number): number[] {
  const bytes = [value % 128];
  for (let remaining = Math.floor(value / 128); remaining > 0; remaining = Math.floor(remaining / 128))
    bytes.unshift(0x80 | (remaining % 128));
  return bytes;
}

/** Encodes a non-negative integer from its bytes. */
export function unsigned(bytes: Uint8Array): Buffer {
  const firstNonZero = bytes.findIndex((byte) => byte !== 0);
  const digits = firstNonZero < 0 ? Buffer.of(0) : bytes.subarray(firstNonZero);
  // Prepend a zero byte if the high bit is set, or the number would be negative.
  const hasHighBit = digits[0] > 0x7f;
  return element(TAG.integer, hasHighBit ? [Buffer.of(0), digits] : [digits]);
}

/** Encodes a bit string whose last `unused` bits are padding. */
export const bitString = (bytes: Uint8Array, unused = 0): Buffer =>
  element(TAG.bitString, [Buffer.from([unused]), bytes]);

export const NULL = element(TAG.null, []);
export const TRUE = element(TAG.boolean, [Buffer.from([0xff])]);
