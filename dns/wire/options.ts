/**
 * Checks the bytes of EDNS options that have a defined format, by code. Sources: the RFCs next to them; miekg/dns,
 * edns.go.
 */
const OPTION_VALIDATORS: Readonly<Record<number, (bytes: Buffer) => boolean>> = {
  // long-lived queries
  1: ({ length }) => length >= 18,
  // update lease
  2: ({ length }) => length === 4 || length === 8,
  // client subnet (RFC 7871): family, source prefix length, scope prefix length
  8: (bytes) => {
    if (bytes.length < 4) return false;
    const family = bytes.readUInt16BE(0);
    const source = bytes[2];
    const scope = bytes[3];
    // Family 1 is IPv4, and 2 is IPv6.
    const maxBits = family === 1 ? 32 : family === 2 ? 128 : undefined;
    return maxBits === undefined ? family === 0 && source === 0 : source <= maxBits && scope <= maxBits;
  },
  // expire (RFC 7314)
  9: ({ length }) => length === 0 || length >= 4,
  // TCP keepalive (RFC 7828)
  11: ({ length }) => length === 0 || length === 2,
  // extended errors (RFC 8914)
  15: ({ length }) => length >= 2,
  // error reporting (RFC 9567): a name
  18: (bytes) => isName(bytes),
  // zone version (RFC 9660)
  19: ({ length }) => length >= 2,
};

/** Whether the bytes begin with an uncompressed name. */
function isName(bytes: Buffer): boolean {
  let offset = 0;
  while (offset < bytes.length && bytes[offset] > 0 && bytes[offset] < 64) offset += bytes[offset] + 1;
  return bytes[offset] === 0;
}

/** Whether an EDNS option's data is valid for its option code. Unknown codes are accepted. */
export const isValidOption = (code: number, bytes: Buffer): boolean => OPTION_VALIDATORS[code]?.(bytes) ?? true;
