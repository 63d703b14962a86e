/** Parses and writes PEM. The parser follows Go's rules. Source: Go's encoding/pem Decode. */

export interface PemBlock {
  readonly type: string;
  readonly hasHeaders: boolean;
  readonly bytes: Buffer;
}

/** Decodes base64 as strictly as Go's StdEncoding, but ignores whitespace. */
function decodeBase64(text: string): Buffer | undefined {
  const packed = text.replace(/[ \t\r\n]/g, "");
  return packed.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(packed) ? Buffer.from(packed, "base64") : undefined;
}

/** Parses the well-formed PEM blocks in base64-encoded `data`, skipping other content. */
export const pemBlocks = (data: string | undefined): PemBlock[] =>
  parsePem(Buffer.from(data ?? "", "base64").toString("latin1"));

const BEGIN = "-----BEGIN ";
const END = "-----END ";
const DASHES = "-----";

/** Returns the type from the rest of a marker line, which is `TYPE-----` and optional blanks. */
function markerType(text: string): string | undefined {
  const end = text.lastIndexOf(DASHES);
  return end < 0 || /[^ \t]/.test(text.slice(end + DASHES.length)) ? undefined : text.slice(0, end);
}

/** Decodes the lines between two markers. */
function decodeBlock(type: string, lines: readonly string[]): PemBlock | undefined {
  const bodyStart = lines.findIndex((line) => !line.includes(":"));
  // Headers need a line after them. In an empty block, an END line with a colon counts as a header.
  if (bodyStart < 0 && (lines.length > 0 || type.includes(":"))) return undefined;
  const bytes = decodeBase64(lines.slice(Math.max(bodyStart, 0)).join(""));
  return bytes && { type, hasHeaders: bodyStart > 0, bytes };
}

/** Returns the type of the block that a line opens, if its last BEGIN marker is at `column`. */
const openedType = (line: string, column: number): string | undefined =>
  line.lastIndexOf(BEGIN) === column ? markerType(line.slice(column + BEGIN.length)) : undefined;

/** Returns the well-formed blocks, each of which lies between two consecutive marker lines. */
export function parsePem(text: string): PemBlock[] {
  const lines = text.split(/\r?\n/);
  const blocks: PemBlock[] = [];
  let openType: string | undefined;
  let previousMarker = -1;
  let previousBlockEnd = -1;
  lines.forEach((line, i) => {
    const isEnd = line.startsWith(END);
    if (!isEnd && !line.includes(BEGIN)) return;
    const closedType = isEnd ? markerType(line.slice(END.length)) : undefined;
    const block =
      openType !== undefined && closedType === openType && decodeBlock(openType, lines.slice(previousMarker + 1, i));
    if (block) {
      blocks.push(block);
      previousBlockEnd = i;
    }
    // Go also accepts a BEGIN marker right after a stray `-----END `, except on the line where it starts to search.
    openType = openedType(line, isEnd && i > previousBlockEnd + 1 ? END.length : 0);
    previousMarker = i;
  });
  return blocks;
}

export function certificatePem(certificate: Buffer): string {
  const lines = certificate.toString("base64").match(/.{1,64}/g) ?? [];
  return `-----BEGIN CERTIFICATE-----\n${lines.join("\n")}\n-----END CERTIFICATE-----\n`;
}

/** Re-encodes each block as a certificate, without headers and without the text between blocks. */
export const normalizeCertificates = (text: string): string[] =>
  parsePem(text).map(({ bytes }) => certificatePem(bytes));
