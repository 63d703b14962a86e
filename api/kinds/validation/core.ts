/** Validation rules that several core kinds share. Source: pkg/apis/core/validation. */
import { type FieldError, invalid, notSupported, required } from "../../machinery/field.js";
import { parseIPSloppy } from "../../machinery/ip.js";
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
  return (typeof port === "number" ? isValidPortNum(port) : isValidPortName(port)).map((text) =>
    invalid(path, port, text),
  );
}

/** Rejects addresses that cannot be an endpoint or an external IP. Source: ValidateEndpointIP. */
export function validateEndpointIP(value: string, path: string): FieldError[] {
  const ip = parseIPSloppy(value);
  if (!ip) return [invalid(path, value, "must be a valid IP address")];
  // An IPv4 address is stored in the last 4 of 16 bytes.
  const bytes = ip.is4 ? ip.bytes.slice(12) : ip.bytes;
  const [first = 0, second = 0, third = 0] = bytes;
  const errors: FieldError[] = [];
  if (bytes.every((byte) => byte === 0)) errors.push(invalid(path, value, `may not be unspecified (${value})`));
  const loopback = ip.is4 ? first === 127 : bytes.slice(0, 15).every((byte) => byte === 0) && bytes[15] === 1;
  if (loopback) errors.push(invalid(path, value, "may not be in the loopback range (127.0.0.0/8, ::1/128)"));
  const linkLocal = ip.is4 ? first === 169 && second === 254 : first === 0xfe && (second & 0xc0) === 0x80;
  if (linkLocal) errors.push(invalid(path, value, "may not be in the link-local range (169.254.0.0/16, fe80::/10)"));
  const multicast = ip.is4 ? first === 224 && second === 0 && third === 0 : first === 0xff && (second & 0x0f) === 0x02;
  if (multicast)
    errors.push(invalid(path, value, "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)"));
  return errors;
}
