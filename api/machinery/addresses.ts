/** Addresses and prefixes as Go's net/netip reads them, with its errors. Source: net/netip ParseAddr, ParsePrefix. */
import { quote } from "./field.js";

/** An address parse error. It does not extend `Error`, because capturing a stack trace costs more than parsing. */
class BadAddress {
  constructor(readonly message: string) {}
}

/** 4 or 16 bytes. */
export type AddressBytes = readonly number[];

/** An address with its zone, or the error. */
type ParsedAddress = { readonly bytes: AddressBytes; readonly zone: string } | { readonly error: string };

const addressError = (message: string, at = ""): BadAddress =>
  new BadAddress(at === "" ? message : `${message} (at ${quote(at)})`);

function parseIPv4(text: string): number[] {
  const bytes: number[] = [];
  let value = "";
  for (let i = 0; i < text.length; i++) {
    const char = text[i];
    if (char >= "0" && char <= "9") {
      if (value === "0") throw addressError("IPv4 field has octet with leading zero");
      value += char;
      if (Number(value) > 255) throw addressError("IPv4 field has value >255");
    } else if (char === ".") {
      if (value === "" || i === text.length - 1)
        throw addressError("IPv4 field must have at least one digit", text.slice(i));
      if (bytes.length === 3) throw addressError("IPv4 address too long");
      bytes.push(Number(value));
      value = "";
    } else throw addressError("unexpected character", text.slice(i));
  }
  if (bytes.length < 3) throw addressError("IPv4 address too short");
  return [...bytes, Number(value)];
}

function parseIPv6(text: string): number[] {
  let rest = text;
  const bytes: number[] = [];
  /** The byte offset of `::`, or -1 if there is none. */
  let gapOffset = -1;
  if (rest.startsWith("::")) {
    gapOffset = 0;
    rest = rest.slice(2);
    if (rest === "") return new Array<number>(16).fill(0);
  }
  while (bytes.length < 16) {
    const digits = /^[0-9a-fA-F]*/.exec(rest.slice(0, 5))?.[0] ?? "";
    if (digits.length > 4) throw addressError("each group must have 4 or less digits", rest);
    if (digits === "") throw addressError("each colon-separated field must have at least one digit", rest);
    if (rest[digits.length] === ".") {
      if (gapOffset < 0 && bytes.length !== 12)
        throw addressError("embedded IPv4 address must replace the final 2 fields of the address", rest);
      if (bytes.length > 12)
        throw addressError("too many hex fields to fit an embedded IPv4 at the end of the address", rest);
      bytes.push(...parseIPv4(rest));
      rest = "";
      break;
    }
    const group = Number.parseInt(digits, 16);
    bytes.push(group >> 8, group & 255);
    rest = rest.slice(digits.length);
    if (rest === "") break;
    if (rest[0] !== ":") throw addressError("unexpected character, want colon", rest);
    if (rest.length === 1) throw addressError("colon must be followed by more characters", rest);
    rest = rest.slice(1);
    if (rest[0] !== ":") continue;
    if (gapOffset >= 0) throw addressError("multiple :: in address", rest);
    gapOffset = bytes.length;
    rest = rest.slice(1);
    if (rest === "") break;
  }
  if (rest !== "") throw addressError("trailing garbage after address", rest);
  if (bytes.length === 16 && gapOffset >= 0) throw addressError("the :: must expand to at least one field of zeros");
  if (bytes.length < 16 && gapOffset < 0) throw addressError("address string too short");
  if (gapOffset >= 0) bytes.splice(gapOffset, 0, ...new Array<number>(16 - bytes.length).fill(0));
  return bytes;
}

export function parseAddress(text: string): ParsedAddress {
  try {
    const firstSeparator = /[.:%]/.exec(text)?.[0];
    if (firstSeparator === undefined) throw addressError("unable to parse IP");
    if (firstSeparator === ".") return { bytes: parseIPv4(text), zone: "" };
    if (firstSeparator === "%") throw addressError("missing IPv6 address");
    const zoneSeparator = text.indexOf("%");
    if (zoneSeparator === text.length - 1) throw addressError("zone must be a non-empty string");
    return {
      bytes: parseIPv6(zoneSeparator < 0 ? text : text.slice(0, zoneSeparator)),
      zone: zoneSeparator < 0 ? "" : text.slice(zoneSeparator + 1),
    };
  } catch (error) {
    if (error instanceof BadAddress) return { error: `ParseAddr(${quote(text)}): ${error.message}` };
    throw error;
  }
}

/** Parses an address with a prefix length, or returns an error. */
export function parsePrefix(
  text: string,
): { readonly bytes: AddressBytes; readonly length: number } | { readonly error: string } {
  const failure = (reason: string): { readonly error: string } => ({
    error: `netip.ParsePrefix(${quote(text)}): ${reason}`,
  });
  const slash = text.lastIndexOf("/");
  if (slash < 0) return failure("no '/'");
  const address = parseAddress(text.slice(0, slash));
  if ("error" in address) return failure(address.error);
  if (address.zone !== "") return failure("IPv6 zones cannot be present in a prefix");
  const length = text.slice(slash + 1);
  if (!/^(?:\d|[1-9]\d{1,17})$/.test(length)) return failure(`bad bits after slash: ${quote(length)}`);
  return Number(length) > address.bytes.length * 8
    ? failure("prefix length out of range")
    : { bytes: address.bytes, length: Number(length) };
}

/** Whether it is an IPv4-mapped IPv6 address. */
export const isMapped = (bytes: AddressBytes): boolean =>
  bytes.length === 16 && bytes.slice(0, 12).every((byte, i) => byte === (i < 10 ? 0 : 255));

/** Whether a string is a global unicast address. Source: net.IP IsGlobalUnicast. */
export function isGlobalUnicast(text: string): boolean {
  const address = parseAddress(text);
  if ("error" in address) return false;
  const bytes = isMapped(address.bytes) ? address.bytes.slice(12) : address.bytes;
  const [first = 0, second = 0] = bytes;
  // Exclude loopback, multicast (224.0.0.0/4), link-local, unspecified and broadcast addresses.
  if (bytes.length === 4)
    return !(
      first === 127 ||
      first >> 4 === 14 ||
      (first === 169 && second === 254) ||
      bytes.every((b) => b === 0) ||
      bytes.every((b) => b === 255)
    );
  // Exclude multicast (ff00::/8), link-local (fe80::/10), `::` and `::1`.
  return !(
    first === 0xff ||
    (first === 0xfe && second >> 6 === 2) ||
    (bytes.slice(0, 15).every((b) => b === 0) && (bytes[15] ?? 0) < 2)
  );
}
