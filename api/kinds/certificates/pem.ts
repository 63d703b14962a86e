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
  const result: PemBlock[] = [];
  // `from` is the earliest offset at which the next block can begin.
  for (let from = 0, searchFrom = 0; ; ) {
    const end = text.indexOf(END, searchFrom);
    if (end < 0) return result;
    // Use the last BEGIN before the first END, because earlier ones are unterminated. Search only unscanned input,
    // because there may be many stray END lines.
    const index = text.slice(from, end).lastIndexOf(BEGIN);
    const begin = from + index;
    searchFrom = end + END.length;
    if (index < 0 || (index > 0 && text[begin - 1] !== "\n")) {
      from = searchFrom;
      continue;
    }
    const block = parseBlockAt(text, begin + BEGIN.length, end);
    if (block) {
      result.push(block.block);
      searchFrom = block.next;
    }
    from = searchFrom;
  }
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
