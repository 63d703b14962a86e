/**
 * Validators for the API's string formats. As upstream, each `is…` function returns a list of error messages, which is
 * empty for a valid value. Each `nameIs…` rule validates an object's name or generateName. Sources: apimachinery
 * pkg/util/validation, pkg/api/validate/content, pkg/api/validation/generic.go.
 *
 * Lengths are in bytes, as in Go. Upstream has two texts for the length limit: "bytes" in validate/content, for label
 * keys and values, and "characters" in util/validation, for all others.
 */
import { type FieldError, invalid, required } from "./field.js";

/** Length in bytes of the UTF-8 form. */
export const byteLength = (s: string): number => Buffer.byteLength(s, "utf8");

const MAX_LABEL_BYTES = 63;
const MAX_SUBDOMAIN_BYTES = 253;
const MAX_PORT_NAME_BYTES = 15;

const MUST_BE_NON_EMPTY = "must be non-empty";
export const NEGATIVE_VALUE_MESSAGE = "must be greater than or equal to 0";
/** Returns the error message for a value outside an inclusive range. */
export const inclusiveRangeError = (lo: number, hi: number): string => `must be between ${lo} and ${hi}, inclusive`;

const maxCharactersMessage = (n: number): string => `must be no more than ${n} characters`;
const maxBytesMessage = (n: number): string => `must be no more than ${n} bytes`;

/** Builds the error message for a pattern mismatch, with upstream's punctuation between the examples. */
export function regexError(message: string, pattern: string, ...examples: string[]): string {
  if (examples.length === 0) return `${message} (regex used for validation is '${pattern}')`;
  const exampleList = examples.map((example) => `'${example}', `).join(" or ");
  return `${message} (e.g. ${exampleList}regex used for validation is '${pattern}')`;
}

const LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const SUBDOMAIN = `${LABEL}(\\.${LABEL})*`;
const LABEL_UNDERSCORE = "_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?";
const SUBDOMAIN_UNDERSCORE = `${LABEL_UNDERSCORE}(\\.${LABEL_UNDERSCORE})*`;
const LABEL_1035 = "[a-z]([-a-z0-9]*[a-z0-9])?";
const WILDCARD_SUBDOMAIN = `\\*\\.${SUBDOMAIN}`;
const QUALIFIED = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]";
const LABEL_VALUE = `(${QUALIFIED})?`;
const C_IDENTIFIER = "[A-Za-z_][A-Za-z0-9_]*";
const PERCENT = "[0-9]+%";
const HTTP_HEADER = "[-A-Za-z0-9]+";
const ENV_VAR = "[-._a-zA-Z][-._a-zA-Z0-9]*";
const CONFIG_MAP_KEY = "[-._a-zA-Z0-9]+";
const HTTP_PATH = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";

const anchored = (pattern: string, flags = ""): RegExp => new RegExp(`^${pattern}$`, flags);
const PATTERNS = {
  label: anchored(LABEL),
  subdomain: anchored(SUBDOMAIN),
  subdomainCaseless: anchored(SUBDOMAIN, "i"),
  subdomainUnderscore: anchored(SUBDOMAIN_UNDERSCORE),
  label1035: anchored(LABEL_1035),
  wildcard: anchored(WILDCARD_SUBDOMAIN),
  qualified: anchored(QUALIFIED),
  labelValue: anchored(LABEL_VALUE),
  cIdentifier: anchored(C_IDENTIFIER),
  percent: anchored(PERCENT),
  httpHeader: anchored(HTTP_HEADER),
  envVar: anchored(ENV_VAR),
  configMapKey: anchored(CONFIG_MAP_KEY),
  httpPath: anchored(HTTP_PATH),
} as const;

const SUBDOMAIN_TEXT =
  "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character";

export function isDNS1123Label(value: string): string[] {
  // A valid label is ASCII, so its length equals its size in bytes.
  if (value.length <= MAX_LABEL_BYTES && PATTERNS.label.test(value)) return [];
  const result = byteLength(value) > MAX_LABEL_BYTES ? [maxCharactersMessage(MAX_LABEL_BYTES)] : [];
  if (PATTERNS.label.test(value)) return result;
  if (PATTERNS.subdomain.test(value)) return [...result, "must not contain dots"];
  const text =
    "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character";
  return [...result, regexError(text, LABEL, "my-name", "123-abc")];
}

export function isDNS1123Subdomain(value: string): string[] {
  const result = byteLength(value) > MAX_SUBDOMAIN_BYTES ? [maxCharactersMessage(MAX_SUBDOMAIN_BYTES)] : [];
  if (!PATTERNS.subdomain.test(value)) result.push(regexError(SUBDOMAIN_TEXT, SUBDOMAIN, "example.com"));
  return result;
}

/** Validates a subdomain by the `k8s-long-name` rule of declarative validation (validate/content). */
export function isLongName(value: string): string[] {
  const result = byteLength(value) > MAX_SUBDOMAIN_BYTES ? [maxBytesMessage(MAX_SUBDOMAIN_BYTES)] : [];
  if (!PATTERNS.subdomain.test(value)) result.push(regexError(SUBDOMAIN_TEXT, SUBDOMAIN, "example.com"));
  return result;
}

/** Validates a subdomain by the `k8s-long-name-caseless` rule of declarative validation. */
export function isLongNameCaseless(value: string): string[] {
  const result = byteLength(value) > MAX_SUBDOMAIN_BYTES ? [maxBytesMessage(MAX_SUBDOMAIN_BYTES)] : [];
  const text =
    "an RFC 1123 subdomain must consist of alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character";
  if (!PATTERNS.subdomainCaseless.test(value)) result.push(regexError(text, SUBDOMAIN, "Example.com"));
  return result;
}

/** Validates a label by the `k8s-short-name` rule of declarative validation. */
export const isShortName = (name: string): string[] =>
  isDNS1123Label(name).map((text) =>
    text === maxCharactersMessage(MAX_LABEL_BYTES) ? maxBytesMessage(MAX_LABEL_BYTES) : text,
  );

/** Validates a DNS search path, which is a subdomain that may contain underscores (RelaxedDNSSearchValidation). */
export function isDNS1123SubdomainWithUnderscore(value: string): string[] {
  const result = byteLength(value) > MAX_SUBDOMAIN_BYTES ? [maxCharactersMessage(MAX_SUBDOMAIN_BYTES)] : [];
  const text =
    "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', and must start and end with an alphanumeric character";
  if (!PATTERNS.subdomainUnderscore.test(value)) result.push(regexError(text, SUBDOMAIN_UNDERSCORE, "example.com"));
  return result;
}

export function isDNS1035Label(value: string): string[] {
  const result = byteLength(value) > MAX_LABEL_BYTES ? [maxCharactersMessage(MAX_LABEL_BYTES)] : [];
  const text =
    "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character";
  if (!PATTERNS.label1035.test(value)) result.push(regexError(text, LABEL_1035, "my-name", "abc-123"));
  return result;
}

export function isWildcardDNS1123Subdomain(value: string): string[] {
  const result = byteLength(value) > MAX_SUBDOMAIN_BYTES ? [maxCharactersMessage(MAX_SUBDOMAIN_BYTES)] : [];
  const text =
    "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character";
  if (!PATTERNS.wildcard.test(value)) result.push(regexError(text, WILDCARD_SUBDOMAIN, "*.example.com"));
  return result;
}

const QUALIFIED_TEXT = regexError(
  "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character",
  QUALIFIED,
  "MyName",
  "my.name",
  "123-abc",
);

function qualifiedPrefixErrors(prefix: string): string[] {
  // Upstream uses validate/content here, whose length message says "bytes" rather than "characters".
  const messages = prefix === "" ? [MUST_BE_NON_EMPTY] : isLongName(prefix);
  return messages.map((message) => `prefix part ${message}`);
}

/** Validates a `[prefix/]name`, as used for label keys, lowercased annotation keys, finalizers and resource names. */
export function isQualifiedName(value: string): string[] {
  // A fast path for valid names without a prefix. It matters because one object can contain a hundred thousand names.
  if (value.length <= MAX_LABEL_BYTES && PATTERNS.qualified.test(value)) return [];
  const parts = value.split("/");
  if (parts.length > 2)
    return [
      `a valid label key ${QUALIFIED_TEXT} with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')`,
    ];

  const result = parts.length === 2 ? qualifiedPrefixErrors(parts[0]) : [];
  const name = parts[parts.length - 1];
  if (name === "") result.push(`name part ${MUST_BE_NON_EMPTY}`);
  else if (byteLength(name) > MAX_LABEL_BYTES) result.push(`name part ${maxBytesMessage(MAX_LABEL_BYTES)}`);
  if (!PATTERNS.qualified.test(name)) result.push(`name part ${QUALIFIED_TEXT}`);
  return result;
}

export function isValidLabelValue(value: string): string[] {
  if (value.length <= MAX_LABEL_BYTES && PATTERNS.labelValue.test(value)) return [];
  const result = byteLength(value) > MAX_LABEL_BYTES ? [maxBytesMessage(MAX_LABEL_BYTES)] : [];
  const text =
    "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character";
  if (!PATTERNS.labelValue.test(value)) result.push(regexError(text, LABEL_VALUE, "MyValue", "my_value", "12345"));
  return result;
}

export function isCIdentifier(value: string): string[] {
  if (PATTERNS.cIdentifier.test(value)) return [];
  const text =
    "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_'";
  return [regexError(text, C_IDENTIFIER, "my_name", "MY_NAME", "MyName")];
}

const isInRange = (n: number, lo: number, hi: number): string[] =>
  n >= lo && n <= hi ? [] : [inclusiveRangeError(lo, hi)];
export const isValidPortNum = (n: number): string[] => isInRange(n, 1, 65535);
/** User and group IDs have the same range. */
export const isValidUserID = (n: number): string[] => isInRange(n, 0, 2147483647);
export const isValidGroupID = isValidUserID;

export function isValidPortName(value: string): string[] {
  const result: string[] = [];
  if (byteLength(value) > MAX_PORT_NAME_BYTES) result.push(maxCharactersMessage(MAX_PORT_NAME_BYTES));
  if (!/^[-a-z0-9]+$/.test(value))
    result.push("must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)");
  if (!/[a-z]/.test(value)) result.push("must contain at least one letter (a-z)");
  if (value.includes("--")) result.push("must not contain consecutive hyphens");
  if (value.startsWith("-") || value.endsWith("-")) result.push("must not begin or end with a hyphen");
  return result;
}

export const isValidPercent = (value: string): string[] =>
  PATTERNS.percent.test(value)
    ? []
    : [regexError("a valid percent string must be a numeric string followed by an ending '%'", PERCENT, "1%", "93%")];

export const isHTTPHeaderName = (value: string): string[] =>
  PATTERNS.httpHeader.test(value)
    ? []
    : [regexError("a valid HTTP header must consist of alphanumeric characters or '-'", HTTP_HEADER, "X-Header-Name")];

function dotErrors(value: string): string[] {
  if (value === ".") return ["must not be '.'"];
  if (value === "..") return ["must not be '..'"];
  return value.startsWith("..") ? ["must not start with '..'"] : [];
}

/**
 * Validates an environment variable name, which may contain any printable ASCII except "="
 * (RelaxedEnvironmentVariableValidation).
 */
export function isRelaxedEnvVarName(value: string): string[] {
  if (value === "") return [`environment variable name ${MUST_BE_NON_EMPTY}`];
  return /^[ -<>-~]+$/.test(value)
    ? []
    : ["a valid environment variable name must consist only of printable ASCII characters other than '='"];
}

export function isConfigMapKey(value: string): string[] {
  // A fast path for valid keys.
  if (value.length <= MAX_SUBDOMAIN_BYTES && value[0] !== "." && PATTERNS.configMapKey.test(value)) return [];
  const result: string[] = [];
  if (byteLength(value) > MAX_SUBDOMAIN_BYTES) result.push(maxCharactersMessage(MAX_SUBDOMAIN_BYTES));
  const text = "a valid config key must consist of alphanumeric characters, '-', '_' or '.'";
  if (!PATTERNS.configMapKey.test(value))
    result.push(regexError(text, CONFIG_MAP_KEY, "key.name", "KEY_NAME", "key-name"));
  return [...result, ...dotErrors(value)];
}

export function isFullyQualifiedName(field: string, value: string): FieldError[] {
  if (value === "") return [required(field)];
  const errs = isDNS1123Subdomain(value);
  if (errs.length > 0) return [invalid(field, value, errs.join(","))];
  return value.split(".").length < 3
    ? [invalid(field, value, "should be a domain with at least three segments separated by dots")]
    : [];
}

export function isFullyQualifiedDomainName(field: string, value: string): FieldError[] {
  if (value === "") return [required(field)];
  const domain = value.endsWith(".") ? value.slice(0, -1) : value;
  const errs = isDNS1123Subdomain(domain);
  if (errs.length > 0) return [invalid(field, domain, errs.join(","))];
  const labels = domain.split(".");
  if (labels.length < 2)
    return [invalid(field, domain, "should be a domain with at least two segments separated by dots")];
  for (const label of labels) {
    const messages = isDNS1123Label(label);
    if (messages.length > 0) return [invalid(field, label, messages.join(","))];
  }
  return [];
}

export function isDomainPrefixedPath(field: string, value: string): FieldError[] {
  if (value === "") return [required(field)];
  const slash = value.indexOf("/");
  const host = slash < 0 ? value : value.slice(0, slash);
  const path = slash < 0 ? "" : value.slice(slash + 1);
  if (host === "" || path === "")
    return [invalid(field, value, 'must be a domain-prefixed path (such as "acme.io/foo")')];
  const errors = isDNS1123Subdomain(host).map((text) => invalid(field, host, text));
  if (!PATTERNS.httpPath.test(path)) errors.push(invalid(field, path, regexError("Invalid path", HTTP_PATH)));
  return errors;
}

/** Validates an object's name and returns error messages. `prefix` is true for a generateName. */
export type NameRule = (name: string, prefix: boolean) => string[];

// Replaces the trailing dash of a generateName with "a" before validation. As upstream, it also drops the character
// before the dash.
const maskTrailingDash = (name: string): string =>
  name.length > 1 && name.endsWith("-") ? `${name.slice(0, -2)}a` : name;

export const nameIsDNSSubdomain: NameRule = (name, prefix) =>
  isDNS1123Subdomain(prefix ? maskTrailingDash(name) : name);
export const nameIsDNSLabel: NameRule = (name, prefix) => isDNS1123Label(prefix ? maskTrailingDash(name) : name);
export const nameIsDNS1035Label: NameRule = (name, prefix) => isDNS1035Label(prefix ? maskTrailingDash(name) : name);

/** Requires a name to be a valid URL path segment. Used for RBAC objects and for names in request paths. */
export const nameIsPathSegment: NameRule = (name, prefix) => {
  if (!prefix && (name === "." || name === "..")) return [`may not be '${name}'`];
  return ["/", "%"].filter((bad) => name.includes(bad)).map((bad) => `may not contain '${bad}'`);
};
