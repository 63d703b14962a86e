/** Names of signers. Source: pkg/apis/core/validation/names.go ValidateSignerName. */
import { type FieldError, invalid, quote, required, tooLong } from "../../machinery/field.js";
import { isDNS1123Label, isDNS1123Subdomain, type NameRule, nameIsDNSSubdomain } from "../../machinery/names.js";

const MAX_DOMAIN = 253;
/** The maximum path length: a subdomain, a label and the dot between them. */
const MAX_PATH = 253 + 63 + 1;

/** Reports only the first invalid part, because later parts would repeat the same errors. */
function validateParts(
  parts: readonly string[],
  badValue: string,
  rule: (part: string) => string[],
  path: string,
): FieldError[] {
  for (const part of parts) {
    const found = rule(part);
    if (found.length) return found.map((text) => invalid(path, badValue, `validating label ${quote(part)}: ${text}`));
  }
  return [];
}

/** Validates a signer name, such as `example.com/signer-name`. */
export function validateSignerName(name: string | undefined, path: string): FieldError[] {
  if (!name) return [required(path)];
  const [domain = "", signerPath, ...extraParts] = name.split("/");
  if (signerPath === undefined || extraParts.length)
    return [invalid(path, name, "must be a fully qualified domain and path of the form 'example.com/signer-name'")];

  const labels = domain.split(".");
  const errors = Buffer.byteLength(domain) > MAX_DOMAIN ? [tooLong(path, MAX_DOMAIN)] : [];
  errors.push(...validateParts(labels, domain, isDNS1123Label, path));
  if (labels.length < 2)
    errors.push(invalid(path, domain, "should be a domain with at least two segments separated by dots"));

  errors.push(...validateParts(signerPath.split("."), signerPath, isDNS1123Subdomain, path));
  const max = MAX_DOMAIN + "/".length + MAX_PATH;
  return Buffer.byteLength(name) > max ? [...errors, tooLong(path, max)] : errors;
}

/** Returns the prefix of the names of a signer's ClusterTrustBundles, such as `example.com:signer-name:`. */
export const trustBundlePrefix = (signerName: string): string => `${signerName.replaceAll("/", ":")}:`;

/**
 * Requires the name of a signer's ClusterTrustBundle to start with that signer's prefix. Source:
 * ValidateClusterTrustBundleName.
 */
export const trustBundleNameRule =
  (signerName: string): NameRule =>
  (name, isPrefix) => {
    if (!signerName && name.includes(":"))
      return ['ClusterTrustBundle without signer name must not have ":" in its name'];
    const prefix = signerName && trustBundlePrefix(signerName);
    if (!name.startsWith(prefix))
      return [`ClusterTrustBundle for signerName ${signerName} must be named with prefix ${prefix}`];
    return nameIsDNSSubdomain(name.slice(prefix.length), isPrefix);
  };
