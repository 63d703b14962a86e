/** Validates the address of a webhook: a URL or a service. Source: apiserver pkg/util/webhook/validation.go. */
import { type FieldError, invalid, required } from "../../machinery/field.js";
import { flagDuplicates } from "../../machinery/lists.js";
import { isDNS1035Label, isDNS1123Subdomain, isValidPortNum } from "../../machinery/names.js";
import { parseURL } from "../../machinery/url.js";
import { knownReviewVersion, REVIEW_VERSIONS } from "../reviews.js";
import type { WebhookClientConfig } from "../schema/api/admissionregistration.v1.js";

const FORMAT_HINT = "; desired format: https://host[/path]";

function validateWebhookURL(path: string, text: string): FieldError[] {
  const url = parseURL(text);
  if ("error" in url) return [required(path, `url must be a valid URL: ${url.error}${FORMAT_HINT}`)];
  const errors: FieldError[] = [];
  if (url.scheme !== "https")
    errors.push(invalid(path, url.scheme, `'https' is the only allowed URL scheme${FORMAT_HINT}`));
  if (url.host === "") errors.push(invalid(path, url.host, `host must be specified${FORMAT_HINT}`));
  if (url.user !== undefined) errors.push(invalid(path, url.user, "user information is not permitted in the URL"));
  if (url.fragment !== "") errors.push(invalid(path, url.fragment, "fragments are not permitted in the URL"));
  if (url.query !== "") errors.push(invalid(path, url.query, "query parameters are not permitted in the URL"));
  return errors;
}

function validateServicePath(path: string, urlPath: string): FieldError[] {
  if (urlPath === "/" || urlPath === "") return [];
  if (urlPath === "//") return [invalid(path, urlPath, "segment[0] may not be empty")];
  const errors = urlPath.startsWith("/") ? [] : [invalid(path, urlPath, "must start with a '/'")];
  const segments = urlPath.slice(1).replace(/\/$/, "").split("/");
  for (const [i, segment] of segments.entries()) {
    if (segment === "") errors.push(invalid(path, urlPath, `segment[${i}] may not be empty`));
    else for (const text of isDNS1123Subdomain(segment)) errors.push(invalid(path, urlPath, `segment[${i}]: ${text}`));
  }
  return errors;
}

function validateWebhookService(fieldPath: string, service: NonNullable<WebhookClientConfig["service"]>): FieldError[] {
  const { name, namespace, path } = service;
  const errors: FieldError[] = [];
  // Upstream passes name and namespace in the wrong order, so each error names the other field.
  if (!namespace) errors.push(required(`${fieldPath}.name`));
  if (!name) errors.push(required(`${fieldPath}.namespace`));

  const port = service.port ?? 0;
  const messages = isValidPortNum(port);
  if (messages.length > 0) errors.push(invalid(`${fieldPath}.port`, port, `port is not valid: ${messages.join(", ")}`));
  return path === undefined || path === null ? errors : [...errors, ...validateServicePath(`${fieldPath}.path`, path)];
}

/**
 * Validates the review versions that a webhook accepts. With `requiresKnownVersion`, at least one must be supported.
 */
export function validateReviewVersions(
  versions: readonly string[],
  requiresKnownVersion: boolean,
  path: string,
  emptyListDetail = "",
): FieldError[] {
  if (versions.length === 0) return [required(path, emptyListDetail)];
  const isDuplicate = flagDuplicates(versions);
  const errors = versions.flatMap((version, i) =>
    isDuplicate[i]
      ? [invalid(`${path}[${i}]`, version, "duplicate version")]
      : isDNS1035Label(version).map((text) => invalid(`${path}[${i}]`, version, text)),
  );
  if (requiresKnownVersion && !knownReviewVersion(versions))
    errors.push(invalid(path, versions, `must include at least one of ${REVIEW_VERSIONS.join(", ")}`));
  return errors;
}

/** Validates a webhook's URL or Service reference. */
export function validateWebhookClient({ url, service }: WebhookClientConfig, path: string): FieldError[] {
  const hasUrl = url !== undefined && url !== null;
  if (hasUrl && !service) return validateWebhookURL(`${path}.url`, url);
  if (service && !hasUrl) return validateWebhookService(`${path}.service`, service);
  return [required(path, "exactly one of url or service is required")];
}
