/**
 * The name and data layout of each record type, by IANA number. Each character of a layout is one field:
 * - `b`, `w`, `l`: an integer of 1, 2 or 4 bytes
 * - `6`, `8`: that number of bytes
 * - `a`, `q`: an IPv4 or IPv6 address
 * - `n`: a domain name
 * - `t`, `T`: one string, or strings up to the end
 * - `B`, `W`: bytes with a length prefix of 1 or 2 bytes
 * - `m`: a type bitmap (RFC 4034, section 4.1.2)
 * - `*`: all remaining bytes (the default layout)
 */
const TYPES: Readonly<Record<number, readonly [name: string, layout?: string]>> = {
  1: ["A", "a"],
  2: ["NS", "n"],
  3: ["MD", "n"],
  4: ["MF", "n"],
  5: ["CNAME", "n"],
  6: ["SOA", "nnlllll"],
  7: ["MB", "n"],
  8: ["MG", "n"],
  9: ["MR", "n"],
  10: ["NULL"],
  12: ["PTR", "n"],
  13: ["HINFO", "tt"],
  14: ["MINFO", "nn"],
  15: ["MX", "wn"],
  16: ["TXT", "T"],
  17: ["RP", "nn"],
  18: ["AFSDB", "wn"],
  19: ["X25", "t"],
  20: ["ISDN", "tt"],
  21: ["RT", "wn"],
  23: ["NSAP-PTR", "n"],
  24: ["SIG", "wbblllwn*"],
  25: ["KEY", "wbb*"],
  26: ["PX", "wnn"],
  27: ["GPOS", "ttt"],
  28: ["AAAA", "q"],
  29: ["LOC", "bbbblll"],
  30: ["NXT", "nm"],
  33: ["SRV", "wwwn"],
  35: ["NAPTR", "wwtttn"],
  36: ["KX", "wn"],
  37: ["CERT", "wwb*"],
  39: ["DNAME", "n"],
  41: ["OPT"],
  42: ["APL"],
  43: ["DS", "wbb*"],
  44: ["SSHFP", "bb*"],
  45: ["IPSECKEY"],
  46: ["RRSIG", "wbblllwn*"],
  47: ["NSEC", "nm"],
  48: ["DNSKEY", "wbb*"],
  49: ["DHCID"],
  50: ["NSEC3", "bbwBBm"],
  51: ["NSEC3PARAM", "bbwB"],
  52: ["TLSA", "bbb*"],
  53: ["SMIMEA", "bbb*"],
  55: ["HIP"],
  56: ["NINFO", "T"],
  57: ["RKEY", "wbb*"],
  58: ["TALINK", "nn"],
  59: ["CDS", "wbb*"],
  60: ["CDNSKEY", "wbb*"],
  61: ["OPENPGPKEY"],
  62: ["CSYNC", "lwm"],
  63: ["ZONEMD", "lbb*"],
  64: ["SVCB", "wn*"],
  65: ["HTTPS", "wn*"],
  99: ["SPF", "T"],
  100: ["UINFO", "t"],
  101: ["UID", "l"],
  102: ["GID", "l"],
  104: ["NID", "w8"],
  105: ["L32", "wa"],
  106: ["L64", "w8"],
  107: ["LP", "wn"],
  108: ["EUI48", "6"],
  109: ["EUI64", "8"],
  128: ["NXNAME", ""],
  249: ["TKEY", "nllwwWW"],
  250: ["TSIG", "n6wWwwW"],
  251: ["IXFR"],
  252: ["AXFR"],
  253: ["MAILB"],
  254: ["MAILA"],
  255: ["ANY", ""],
  256: ["URI", "ww*"],
  257: ["CAA", "bt*"],
  258: ["AVC", "T"],
  261: ["RESINFO", "T"],
  32768: ["TA", "wbb*"],
  32769: ["DLV", "wbb*"],
};

const NUMBERS = new Map(Object.entries(TYPES).map(([number, [name]]) => [name, Number(number)]));

/**
 * Returns the name of a record type, such as `SRV`. An unnamed type is formatted as `TYPE4711` (RFC 3597, section 5).
 */
export const typeName = (type: number): string => TYPES[type]?.[0] ?? `TYPE${type}`;

/** The layout of a record type's data, in the notation of `TYPES`. */
export const layoutOf = (type: number): string => TYPES[type]?.[1] ?? "*";

/** Parses a record type such as `SRV` or `TYPE33`, ignoring case. Returns undefined for an unknown type. */
export function typeNumber(name: string): number | undefined {
  const upper = name.toUpperCase();
  const [, number] = /^TYPE(\d{1,5})$/.exec(upper) ?? [];
  if (number !== undefined) return Number(number) <= 0xffff ? Number(number) : undefined;
  return NUMBERS.get(upper);
}

/** The names of classes in zone files and tools, by number (IANA; CSNET is obsolete). */
const CLASSES: Readonly<Record<number, string>> = { 1: "IN", 2: "CS", 3: "CH", 4: "HS", 254: "NONE", 255: "ANY" };

const CLASS_NUMBERS = new Map(Object.entries(CLASSES).map(([number, name]) => [name, Number(number)]));

/** Returns the name of a class, such as `IN`. An unnamed class is formatted as `CLASS4711` (RFC 3597). */
export const className = (number: number): string => CLASSES[number] ?? `CLASS${number}`;

/** The number of a class by its name in upper case; undefined for an unknown class. */
export const classNumber = (name: string): number | undefined => CLASS_NUMBERS.get(name);
