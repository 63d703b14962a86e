/** Parses and writes PEM. The parser follows Go's rules. Source: Go's encoding/pem Decode. */

export interface PemBlock {
  readonly type: string;
  readonly hasHeaders: boolean;
  readonly bytes: Buffer;
}

const BEGIN = "-----BEGIN ";
const END = "\n-----END ";
const DASHES = "-----";

/** Reads a line, without its line ending and trailing whitespace. Also returns the offset of the next line. */
function lineAt(text: string, from: number): { readonly line: string; readonly next: number } {
  const end = text.indexOf("\n", from);
  let stop = end < 0 ? text.length : end;
  if (end > from && text[end - 1] === "\r") stop--;
  while (stop > from && (text[stop - 1] === " " || text[stop - 1] === "\t")) stop--;
  return { line: text.slice(from, stop), next: end < 0 ? text.length : end + 1 };
}

/** Decodes base64 as strictly as Go's StdEncoding, but ignores whitespace. */
function decodeBase64(text: string): Buffer | undefined {
  const packed = text.replace(/[ \t\r\n]/g, "");
  return packed.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(packed) ? Buffer.from(packed, "base64") : undefined;
}

/** Parses the well-formed PEM blocks in base64-encoded `data`, skipping other content. */
export const pemBlocks = (data: string | undefined): PemBlock[] =>
  parsePem(Buffer.from(data ?? "", "base64").toString("latin1"));

/** Parses the well-formed PEM blocks in `text`, skipping other content. */
export function parsePem(text: string): PemBlock[] {
  const blocks: PemBlock[] = [];
  let offset = 0;
  for (;;) {
    const end = text.indexOf(END, offset);
    if (end < 0) return blocks;
    const begin = findBeginMarker(text, offset, end);
    const parsed = begin === undefined ? undefined : parseBlockAt(text, begin + BEGIN.length, end);
    if (parsed) blocks.push(parsed.block);
    offset = parsed ? parsed.next : end + END.length;
  }
}

/**
 * Finds the BEGIN marker that belongs to the END marker at `end`. This is the last one before it, because earlier ones
 * are unterminated. The marker must be at `from` or at the start of a line.
 */
function findBeginMarker(text: string, from: number, end: number): number | undefined {
  // Search only the unscanned input. Otherwise, many stray END lines would take quadratic time.
  const index = text.slice(from, end).lastIndexOf(BEGIN);
  if (index < 0) return undefined;
  const begin = from + index;
  return begin === from || text[begin - 1] === "\n" ? begin : undefined;
}

/**
 * Parses the block between the offsets of its type name and its END marker. Returns it with the offset after it, or
 * undefined if it is malformed.
 */
function parseBlockAt(
  text: string,
  afterBegin: number,
  end: number,
): { readonly block: PemBlock; readonly next: number } | undefined {
  const beginLine = lineAt(text, afterBegin);
  if (!beginLine.line.endsWith(DASHES)) return undefined;
  const type = beginLine.line.slice(0, -DASHES.length);

  // Skip the `Name: value` header lines.
  let bodyStart = beginLine.next;
  let hasHeaders = false;
  for (let line = lineAt(text, bodyStart); line.line.includes(":"); line = lineAt(text, bodyStart)) {
    hasHeaders = true;
    bodyStart = line.next;
    if (bodyStart >= text.length) return undefined;
  }
  // END may directly follow the BEGIN line, but a block with headers needs a blank line first.
  if (hasHeaders && end < bodyStart) return undefined;

  const endTypeStart = end + END.length;
  if (!text.startsWith(type + DASHES, endTypeStart)) return undefined;
  const afterEndMarker = lineAt(text, endTypeStart + type.length + DASHES.length);
  if (afterEndMarker.line !== "") return undefined;

  const bytes = end > bodyStart ? decodeBase64(text.slice(bodyStart, end)) : Buffer.alloc(0);
  return bytes && { block: { type, hasHeaders, bytes }, next: afterEndMarker.next };
}

export function certificatePem(certificate: Buffer): string {
  const lines = certificate.toString("base64").match(/.{1,64}/g) ?? [];
  return `-----BEGIN CERTIFICATE-----\n${lines.join("\n")}\n-----END CERTIFICATE-----\n`;
}

/** Re-encodes each block as a certificate, without headers and without the text between blocks. */
export const normalizeCertificates = (text: string): string[] =>
  parsePem(text).map(({ bytes }) => certificatePem(bytes));
