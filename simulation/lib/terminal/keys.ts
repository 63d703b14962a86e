/** Parses terminal input into named keys, such as `a`, `é`, `left`, `^W` and `Alt+.`. */
import { decode } from "../text/encoding.js";

const KEYS_BY_SEQUENCE: Readonly<Record<string, string>> = {
  "[A": "up",
  OA: "up",
  "[B": "down",
  OB: "down",
  "[C": "right",
  OC: "right",
  "[D": "left",
  OD: "left",
  "[H": "home",
  OH: "home",
  "[1~": "home",
  "[7~": "home",
  "[F": "end",
  OF: "end",
  "[4~": "end",
  "[8~": "end",
  "[2~": "insert",
  "[3~": "delete",
  "[5~": "page up",
  "[6~": "page down",
  "[1;5C": "word right",
  "[1;5D": "word left",
  "[1;3C": "word right",
  "[1;3D": "word left",
  "[1;5H": "first line",
  "[1;5F": "last line",
  "[Z": "backtab",
};

/** The markers of bracketed paste. */
const [PASTE_START, PASTE_END] = ["\x1b[200~", "\x1b[201~"];
export const BRACKETED_PASTE = { on: "\x1b[?2004h", off: "\x1b[?2004l" } as const;
const ASCII = { backspace: 8, tab: 9, lineFeed: 10, carriageReturn: 13, escape: 27, space: 32, delete: 127 };
const MAX_PASTED = 1024 * 1024;
const MAX_SEQUENCE_BYTES = 12;

interface TerminalKey {
  /** The key's length in bytes. */
  readonly length: number;
  /** Empty for an unknown escape sequence. */
  readonly name: string;
  /** The pasted text, for the key `paste`. */
  readonly text?: string;
}

function parsePaste(bytes: Uint8Array): TerminalKey | undefined {
  const end = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).indexOf(PASTE_END);
  if (end < 0 && bytes.length < MAX_PASTED) return undefined;
  const text = decode(bytes.subarray(PASTE_START.length, end < 0 ? bytes.length : end)).replace(/\r\n?/g, "\n");
  return { length: end < 0 ? bytes.length : end + PASTE_END.length, name: "paste", text };
}

function parseEscapeSequence(bytes: Uint8Array, hasAlt: boolean): TerminalKey | undefined {
  const text = Buffer.from(bytes.subarray(1, MAX_SEQUENCE_BYTES)).toString("latin1");
  // A complete sequence after Escape is `[`, parameters and a final character, or `O` and a letter.
  const [sequence] = /^(?:\[[0-9;?>]*[A-Za-z~]|O[A-Z])/.exec(text) ?? [];
  if (sequence === "[200~") return parsePaste(bytes);
  if (sequence !== undefined)
    return {
      length: sequence.length + 1,
      name: Object.hasOwn(KEYS_BY_SEQUENCE, sequence) ? KEYS_BY_SEQUENCE[sequence] : "",
    };

  const isIncompleteSequence = bytes.length < MAX_SEQUENCE_BYTES && /^(?:\[[0-9;?>]*|O)$/.test(text);
  if (isIncompleteSequence) return undefined;
  if (!hasAlt) return { length: 1, name: "escape" };
  // Wait for the key that follows Escape.
  if (text === "") return undefined;
  const [char] = text;
  return {
    length: 2,
    name: char < " " || char === "\x7f" ? `Alt+${controlKeyName(char.charCodeAt(0))}` : `Alt+${char}`,
  };
}

function controlKeyName(code: number): string {
  if (code === ASCII.carriageReturn || code === ASCII.lineFeed) return "enter";
  if (code === ASCII.delete || code === ASCII.backspace) return "backspace";
  // Ctrl plus a letter sends the letter's code minus 64.
  return code === ASCII.tab ? "tab" : `^${String.fromCharCode(code + 64)}`;
}

function utf8CharLength(firstByte: number): number {
  if (firstByte < 0x80) return 1;
  if (firstByte < 0xe0) return 2;
  return firstByte < 0xf0 ? 3 : 4;
}

/**
 * Parses the first key, or returns undefined if the bytes are incomplete. With `hasAlt`, Escape followed by a key means
 * Alt plus that key.
 */
export function parseKey(bytes: Uint8Array, hasAlt = true): TerminalKey | undefined {
  const [first] = bytes;
  if (first === ASCII.escape) return parseEscapeSequence(bytes, hasAlt);
  if (first < ASCII.space || first === ASCII.delete) return { length: 1, name: controlKeyName(first) };
  const length = utf8CharLength(first);
  return bytes.length < length ? undefined : { length, name: decode(bytes.subarray(0, length)) };
}

/** Indexes actions by key. Key names are separated by spaces, so a name such as "page down" is written `page-down`. */
export function bindKeys<T>(bindings: readonly (readonly [keyNames: string, action: T])[]): Record<string, T> {
  const toKey = (name: string): string => (name === "space" ? " " : name.replace("-", " "));
  return Object.fromEntries(bindings.flatMap(([keys, action]) => keys.split(" ").map((key) => [toKey(key), action])));
}
