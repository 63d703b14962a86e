/** Names of signers. Source: pkg/apis/core/validation/names.go ValidateSignerName. */

import { type FieldError, invalid, quote, required } from "../../machinery/field.js";
import { isDNS1123Label, isDNS1123Subdomain, type NameRule, nameIsDNSSubdomain } from "../../machinery/names.js";
import { errorsAt } from "./field-report.js";

/** Returns a format for dot-separated text, which describes only the first malformed part. */
const dottedFormat =
  (partFormat: (part: string) => string[]) =>
  (text: string): string[] => {
    const malformed = text.split(".").find((part) => partFormat(part).length > 0);
    if (malformed === undefined) return [];
    return partFormat(malformed).map((message) => `validating label ${quote(malformed)}: ${message}`);
  };

/** Validates a name of the form `example.com/signer-name`. */
export function validateSignerName(name: string | undefined, path: string): FieldError[] {
  if (!name) return [required(path)];
  const match = /^([^/]*)\/([^/]*)$/.exec(name);
  if (!match)
    return [invalid(path, name, "must be a fully qualified domain and path of the form 'example.com/signer-name'")];

  const [, domain, signer] = match;
  return errorsAt(path, (report) => {
    report.checkMaxBytes("", domain, 253);
    report.checkFormat("", domain, dottedFormat(isDNS1123Label));
    if (!domain.includes("."))
      report.invalid("", domain, "should be a domain with at least two segments separated by dots");
    report.checkFormat("", signer, dottedFormat(isDNS1123Subdomain));
    report.checkMaxBytes("", name, 571);
  });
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
