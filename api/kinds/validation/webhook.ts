/** Validates the address of a webhook: a URL or a service. Source: apiserver pkg/util/webhook/validation.go. */

import { type FieldError, invalid, required } from "../../machinery/field.js";
import { flagDuplicates } from "../../machinery/lists.js";
import { isDNS1035Label, isDNS1123Subdomain, isValidPortNum } from "../../machinery/names.js";
import { type GoURL, parseURL } from "../../machinery/url.js";
import { knownReviewVersion, REVIEW_VERSIONS } from "../reviews.js";
import type { WebhookClientConfig } from "../schema/api/admissionregistration.v1.js";
import { errorsAt, type FieldReport } from "./field-report.js";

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

const URL_HINT = "; desired format: https://host[/path]";
const URL_RULES: readonly [part: keyof GoURL, accepts: (value?: string) => boolean, detail: string][] = [
  ["scheme", (scheme) => scheme === "https", `'https' is the only allowed URL scheme${URL_HINT}`],
  ["host", (host) => host !== "", `host must be specified${URL_HINT}`],
  ["user", (user) => user === undefined, "user information is not permitted in the URL"],
  ["fragment", (fragment) => !fragment, "fragments are not permitted in the URL"],
  ["query", (query) => !query, "query parameters are not permitted in the URL"],
];

function validateURL(text: string, path: string): FieldError[] {
  const url = parseURL(text);
  if ("error" in url) return [required(path, `url must be a valid URL: ${url.error}${URL_HINT}`)];
  return URL_RULES.flatMap(([part, accepts, detail]) => (accepts(url[part]) ? [] : invalid(path, url[part], detail)));
}

/** Yields messages one by one, so that the error limit can end the check of a very long path. */
function* servicePathProblems(path: string): Generator<string> {
  if (!path.startsWith("/")) yield "must start with a '/'";
  const segments = path.slice(1).replace(/\/$/, "").split("/");
  for (const [i, segment] of segments.entries()) {
    if (segment) yield* isDNS1123Subdomain(segment).map((text) => `segment[${i}]: ${text}`);
    else yield `segment[${i}] may not be empty`;
  }
}

function checkService(
  { name, namespace, port, path }: NonNullable<WebhookClientConfig["service"]>,
  report: FieldReport,
): void {
  // Upstream reports each of these two under the other's name.
  report.checkRequired("name", namespace);
  report.checkRequired("namespace", name);
  for (const text of isValidPortNum(port ?? 0)) report.invalid("port", port ?? 0, `port is not valid: ${text}`);
  if (!path || path === "/") return;
  for (const text of servicePathProblems(path)) report.invalid("path", path, text);
}

export function validateWebhookClient({ url, service }: WebhookClientConfig, path: string): FieldError[] {
  if (url != null && !service) return validateURL(url, `${path}.url`);
  if (url == null && service) return errorsAt(`${path}.service`, (report) => checkService(service, report));
  return [required(path, "exactly one of url or service is required")];
}
