/** Validation rules that several core kinds share. Source: pkg/apis/core/validation. */
import { type FieldError, invalid, notSupported, required } from "../../machinery/field.js";
import { type ParsedIP, parseIPSloppy } from "../../machinery/ip.js";
import {
  isDNS1123Label,
  isDNS1123Subdomain,
  isQualifiedName,
  isValidPortName,
  isValidPortNum,
  nameIsPathSegment,
} from "../../machinery/names.js";

export const PROTOCOLS: readonly string[] = ["SCTP", "TCP", "UDP"];

export const validateDNS1123Label = (value: string, path: string): FieldError[] =>
  isDNS1123Label(value).map((text) => invalid(path, value, text));
export const validateDNS1123Subdomain = (value: string, path: string): FieldError[] =>
  isDNS1123Subdomain(value).map((text) => invalid(path, value, text));
export const validateQualifiedName = (value: string, path: string): FieldError[] =>
  isQualifiedName(value).map((text) => invalid(path, value, text));

/** Checks that a value is set and passes a rule. */
export const validateRequired = <T extends string | number>(
  value: T | undefined,
  rule: (value: T) => string[],
  path: string,
): FieldError[] => (value ? rule(value).map((text) => invalid(path, value, text)) : [required(path)]);

export const validatePathSegment = (value: string | undefined, path: string): FieldError[] =>
  validateRequired(value, (text) => nameIsPathSegment(text, false), path);

/** Checks that a string is set and is one of the supported values. */
export const validateOneOf = (value: string | undefined, supported: readonly string[], path: string): FieldError[] => {
  if (!value) return [required(path)];
  return supported.includes(value) ? [] : [notSupported(path, value, supported)];
};

/** Validates a port number or name. */
export function validatePortNumOrName(port: number | string, path: string): FieldError[] {
  const messages = typeof port === "number" ? isValidPortNum(port) : isValidPortName(port);
  return messages.map((text) => invalid(path, port, text));
}

function classifyIPv4(bytes: ParsedIP["bytes"]) {
  const [first, second, third] = bytes;
  return {
    isLoopback: first === 127,
    isLinkLocal: first === 169 && second === 254,
    isLinkLocalMulticast: first === 224 && second === 0 && third === 0,
  };
}

function classifyIPv6(bytes: ParsedIP["bytes"]) {
  const [first, second] = bytes;
  return {
    // ::1
    isLoopback: bytes.slice(0, 15).every((byte) => byte === 0) && bytes[15] === 1,
    // fe80::/10
    isLinkLocal: first === 0xfe && (second & 0xc0) === 0x80,
    // The low four bits of the second byte are the multicast scope, in which 2 means link-local.
    isLinkLocalMulticast: first === 0xff && (second & 0x0f) === 0x02,
  };
}

/** Rejects addresses that cannot be an endpoint or an external IP. Source: ValidateEndpointIP. */
export function validateEndpointIP(value: string, path: string): FieldError[] {
  const ip = parseIPSloppy(value);
  if (!ip) return [invalid(path, value, "must be a valid IP address")];
  // An IPv4 address is stored in the last 4 of 16 bytes.
  const bytes = ip.is4 ? ip.bytes.slice(12) : ip.bytes;
  const { isLoopback, isLinkLocal, isLinkLocalMulticast } = ip.is4 ? classifyIPv4(bytes) : classifyIPv6(bytes);

  const errors: FieldError[] = [];
  if (bytes.every((byte) => byte === 0)) errors.push(invalid(path, value, `may not be unspecified (${value})`));
  if (isLoopback) errors.push(invalid(path, value, "may not be in the loopback range (127.0.0.0/8, ::1/128)"));
  if (isLinkLocal) errors.push(invalid(path, value, "may not be in the link-local range (169.254.0.0/16, fe80::/10)"));
  if (isLinkLocalMulticast)
    errors.push(invalid(path, value, "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)"));
  return errors;
}
