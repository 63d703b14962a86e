/** Detects a file's encoding. It is UTF-8 unless there is a UTF-16 byte order mark, which Windows PowerShell writes. */
export const encodingOf = ([first, second]: Uint8Array): string => {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
};

/** Decodes the text of a file, and removes a byte order mark. Invalid bytes become U+FFFD, or an error if `fatal`. */
export const decodeText = (bytes: Uint8Array, fatal = false): string =>
  new TextDecoder(encodingOf(bytes), { fatal }).decode(bytes);

/** The first bytes of each compression format, as a regular expression over hex digits. */
const SIGNATURES = { gzip: "1f8b", zip: "504b0304", bzip2: "425a68..314159", xz: "fd377a585a00", zstd: "28b52ffd" };

export function compressionOf(bytes: Uint8Array): string | undefined {
  const start = Buffer.from(bytes.subarray(0, 8)).toString("hex");
  return Object.entries(SIGNATURES).find(([, signature]) => new RegExp(`^${signature}`).test(start))?.[0];
}

/** Checks a file's first bytes, and throws a descriptive error unless they are text in a supported encoding. */
export function assertText(bytes: Uint8Array, file: string): void {
  const compression = compressionOf(bytes);
  if (compression) throw new Error(`${file}: this file is compressed with ${compression}. Decompress it first`);
  if (decodeText(bytes.subarray(0, 256)).includes("\0"))
    throw new Error(
      `${file}: this file contains NUL bytes: it is binary, UTF-32, or UTF-16 without a byte order mark. Save it as UTF-8`,
    );
}

/** Decodes a user's UTF-8 or UTF-16 file. Other encodings are rejected, because they cannot be detected. */
export function textOfFile(bytes: Uint8Array, file: string): string {
  assertText(bytes, file);
  try {
    return decodeText(bytes, true);
  } catch {
    // Lenient decoding replaces invalid bytes with U+FFFD, which locates the first of them.
    const [validStart] = decodeText(bytes).split("\ufffd", 1);
    const line = validStart.split(/\r\n?|\n/).length;
    throw new Error(
      `${file}, line ${line}: this is not valid ${encodingOf(bytes).toUpperCase()}. Save the file as UTF-8`,
    );
  }
}

/** Characters that control a terminal, begin a new line, or reverse the direction of text. */
const CONTROL_CHARACTERS = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;
const SHORT_ESCAPES: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

const hex = (char: string, digits: number): string => char.charCodeAt(0).toString(16).padStart(digits, "0");

/** Makes untrusted text safe to print on one line, by escaping control characters as `\n` or `\x1b`. */
export const escapeControlCharacters = (text: string): string =>
  text.replace(
    CONTROL_CHARACTERS,
    (char) => SHORT_ESCAPES[char] ?? (char < "\x80" ? `\\x${hex(char, 2)}` : `\\u${hex(char, 4)}`),
  );

/** Escapes terminal control characters in JSON or Go-quoted text. JSON itself escapes only those below U+0020. */
export const escapeJsonControls = (json: string): string =>
  json.replace(/[\x7f-\x9f\u2028-\u202e\u2066-\u2069]/g, (char) => `\\u${hex(char, 4)}`);

/** An error with several messages, each in its own line. */
export class MultilineError extends Error {
  constructor(readonly lines: readonly string[]) {
    super(lines.map(escapeControlCharacters).join("\n"));
  }
}
