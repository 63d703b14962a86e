const MAX_LABEL_LENGTH = 63;
/** The address families of the client subnet option. */
const SUBNET_FAMILY = { none: 0, ipv4: 1, ipv6: 2 } as const;

/**
 * Checks the bytes of EDNS options that have a defined format, by code. Sources: the RFCs next to them; miekg/dns,
 * edns.go.
 */
const OPTION_VALIDATORS: Readonly<Record<number, (bytes: Buffer) => boolean>> = {
  // long-lived queries
  1: ({ length }) => length >= 18,
  // update lease
  2: ({ length }) => length === 4 || length === 8,
  // client subnet (RFC 7871)
  8: isClientSubnet,
  // expire (RFC 7314)
  9: ({ length }) => length === 0 || length >= 4,
  // TCP keepalive (RFC 7828)
  11: ({ length }) => length === 0 || length === 2,
  // extended errors (RFC 8914)
  15: ({ length }) => length >= 2,
  // error reporting (RFC 9567): a name
  18: isName,
  // zone version (RFC 9660)
  19: ({ length }) => length >= 2,
};

function isClientSubnet(bytes: Buffer): boolean {
  if (bytes.length < 4) return false;
  const family = bytes.readUInt16BE(0);
  const sourcePrefixLength = bytes[2];
  const scopePrefixLength = bytes[3];
  if (family === SUBNET_FAMILY.ipv4) return sourcePrefixLength <= 32 && scopePrefixLength <= 32;
  if (family === SUBNET_FAMILY.ipv6) return sourcePrefixLength <= 128 && scopePrefixLength <= 128;
  return family === SUBNET_FAMILY.none && sourcePrefixLength === 0;
}

/** Whether the bytes begin with an uncompressed name. */
function isName(bytes: Buffer): boolean {
  let offset = 0;
  // Each label starts with a length byte, and a length of zero ends the name.
  while (offset < bytes.length && bytes[offset] > 0 && bytes[offset] <= MAX_LABEL_LENGTH) offset += bytes[offset] + 1;
  return bytes[offset] === 0;
}

/** Whether an EDNS option's data is valid for its option code. Unknown codes are accepted. */
export const isValidOption = (code: number, bytes: Buffer): boolean => OPTION_VALIDATORS[code]?.(bytes) ?? true;
