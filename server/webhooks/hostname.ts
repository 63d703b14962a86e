/** Checks whether a certificate is valid for a host. Source: Go's crypto/x509 VerifyHostname. */
import { isIP } from "node:net";

/** Normalizes the spelling of an IPv6 address, so that addresses can be compared as strings. */
const canonicalIp = (address: string): string =>
  address.includes(":") ? new URL(`http://[${address}]`).hostname : address;

/** Matches a name against a certificate pattern, whose wildcard covers only the first label. */
const matchesPattern = (pattern: string, name: string): boolean =>
  pattern === name ||
  (pattern.startsWith("*.") && name.includes(".") && pattern.slice(1) === name.slice(name.indexOf(".")));

/**
 * Returns an error message unless `host` matches a subject alternative name (in Node's format). The common name is
 * never accepted.
 */
export function verifyHostname(host: string, subjectAltNames = "", commonName = ""): string | undefined {
  const names = subjectAltNames.split(", ").filter(Boolean);
  const namesOfType = (type: string): string[] =>
    names.flatMap((name) => (name.startsWith(type) ? [name.slice(type.length)] : []));
  const isAddress = isIP(host) !== 0;
  const validNames = namesOfType(isAddress ? "IP Address:" : "DNS:");
  const normalizedHost = isAddress ? canonicalIp(host) : host.toLowerCase().replace(/\.$/, "");
  const matchesHost = (name: string): boolean =>
    isAddress ? canonicalIp(name) === normalizedHost : matchesPattern(name.toLowerCase(), normalizedHost);
  if (validNames.some(matchesHost)) return undefined;

  if (names.length === 0 && matchesPattern(commonName.toLowerCase(), normalizedHost))
    return "x509: certificate relies on legacy Common Name field, use SANs instead";
  if (validNames.length > 0) return `x509: certificate is valid for ${validNames.join(", ")}, not ${host}`;
  return isAddress
    ? `x509: cannot validate certificate for ${host} because it doesn't contain any IP SANs`
    : `x509: certificate is not valid for any names, but wanted to match ${host}`;
}
