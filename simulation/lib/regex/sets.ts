/** A set of bytes. The array has an element for each byte value: 1 if the byte is in the set, and otherwise 0. */
export type ByteSet = Uint8Array;

export const createByteSet = (has: (code: number) => boolean): ByteSet =>
  Uint8Array.from({ length: 256 }, (_, code) => (has(code) ? 1 : 0));

/** Sets are never changed, so all expressions share those of their literal characters. */
const singleByteSets: ByteSet[] = [];

export function singleByteSet(code: number): ByteSet {
  singleByteSets[code] ??= createByteSet((byte) => byte === code);
  return singleByteSets[code];
}

export const inverse = (set: ByteSet): ByteSet => set.map((has) => 1 - has);
export const union = (left: ByteSet, right: ByteSet): ByteSet => left.map((has, code) => has | right[code]);
export const intersects = (left: ByteSet, right: ByteSet): boolean =>
  left.some((has, code) => has === 1 && right[code] === 1);

const TAB_CODE = 9;
const SPACE_CODE = 32;
const UNDERSCORE_CODE = 95;
const DELETE_CODE = 127;

const inRange = (from: string, to: string) => {
  const first = from.charCodeAt(0);
  const last = to.charCodeAt(0);
  return (code: number): boolean => code >= first && code <= last;
};
const upper = inRange("A", "Z");
const lower = inRange("a", "z");
const digit = inRange("0", "9");
const alpha = (code: number): boolean => upper(code) || lower(code);
const alnum = (code: number): boolean => alpha(code) || digit(code);
const graph = inRange("!", "~");
const controlSpace = inRange("\t", "\r");
const space = (code: number): boolean => code === SPACE_CODE || controlSpace(code);

/** `[:alpha:]` and the other classes, as in the C locale. */
export const POSIX_CLASSES: Readonly<Record<string, (code: number) => boolean>> = {
  upper,
  lower,
  digit,
  alpha,
  alnum,
  graph,
  space,
  blank: (code) => code === SPACE_CODE || code === TAB_CODE,
  cntrl: (code) => code < SPACE_CODE || code === DELETE_CODE,
  print: inRange(" ", "~"),
  punct: (code) => graph(code) && !alnum(code),
  xdigit: (code) => digit(code) || inRange("a", "f")(code) || inRange("A", "F")(code),
};

/** Whether a byte is a letter, a digit or an underscore, as for `\w`. */
export const isWord = (code: number): boolean => alnum(code) || code === UNDERSCORE_CODE;
export const WORD = createByteSet(isWord);
export const SPACE = createByteSet(space);
export const ANY = createByteSet(() => true);

/** Makes a set case-insensitive. XOR with 32 switches the case of an ASCII letter. */
export const foldCase = (set: ByteSet): ByteSet =>
  createByteSet((code) => set[code] === 1 || (alpha(code) && set[code ^ 32] === 1));
