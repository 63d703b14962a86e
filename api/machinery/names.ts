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
const CONFIG_MAP_KEY = "[-._a-zA-Z0-9]+";
const HTTP_PATH = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";

const anchored = (pattern: string, flags = ""): RegExp => new RegExp(`^${pattern}$`, flags);
const PATTERNS = {
  cIdentifier: anchored(C_IDENTIFIER),
  percent: anchored(PERCENT),
  httpHeader: anchored(HTTP_HEADER),
  httpPath: anchored(HTTP_PATH),
} as const;

/** A pattern that only ASCII text matches, with a length limit. */
interface NameFormat {
  readonly maxBytes: number;
  readonly regex: RegExp;
  readonly mismatch: string;
  /** Replaces `mismatch` for a value that would be a valid subdomain. */
  readonly dottedMismatch?: string;
}

function nameFormat(maxBytes: number, pattern: string, text: string, ...examples: string[]): NameFormat {
  return { maxBytes, regex: anchored(pattern), mismatch: regexError(text, pattern, ...examples) };
}

const ENDS = "must start and end with an alphanumeric character";
const FORMATS = {
  label: {
    ...nameFormat(
      MAX_LABEL_BYTES,
      LABEL,
      `a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and ${ENDS}`,
      "my-name",
      "123-abc",
    ),
    dottedMismatch: "must not contain dots",
  },
  label1035: nameFormat(
    MAX_LABEL_BYTES,
    LABEL_1035,
    "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character",
    "my-name",
    "abc-123",
  ),
  subdomain: nameFormat(
    MAX_SUBDOMAIN_BYTES,
    SUBDOMAIN,
    `a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and ${ENDS}`,
    "example.com",
  ),
  subdomainCaseless: {
    ...nameFormat(
      MAX_SUBDOMAIN_BYTES,
      SUBDOMAIN,
      `an RFC 1123 subdomain must consist of alphanumeric characters, '-' or '.', and ${ENDS}`,
      "Example.com",
    ),
    regex: anchored(SUBDOMAIN, "i"),
  },
  subdomainUnderscore: nameFormat(
    MAX_SUBDOMAIN_BYTES,
    SUBDOMAIN_UNDERSCORE,
    `a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', and ${ENDS}`,
    "example.com",
  ),
  wildcard: nameFormat(
    MAX_SUBDOMAIN_BYTES,
    WILDCARD_SUBDOMAIN,
    "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character",
    "*.example.com",
  ),
  qualified: nameFormat(
    MAX_LABEL_BYTES,
    QUALIFIED,
    `must consist of alphanumeric characters, '-', '_' or '.', and ${ENDS}`,
    "MyName",
    "my.name",
    "123-abc",
  ),
  labelValue: nameFormat(
    MAX_LABEL_BYTES,
    LABEL_VALUE,
    `a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and ${ENDS}`,
    "MyValue",
    "my_value",
    "12345",
  ),
  configMapKey: nameFormat(
    MAX_SUBDOMAIN_BYTES,
    CONFIG_MAP_KEY,
    "a valid config key must consist of alphanumeric characters, '-', '_' or '.'",
    "key.name",
    "KEY_NAME",
    "key-name",
  ),
  portName: {
    maxBytes: MAX_PORT_NAME_BYTES,
    regex: /^[-a-z0-9]+$/,
    mismatch: "must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)",
  },
} satisfies Record<string, NameFormat>;

type NameValidator = (value: string) => string[];

function validatorOf(format: NameFormat, lengthMessage: (max: number) => string): NameValidator {
  const { maxBytes, regex, mismatch, dottedMismatch } = format;
  const tooLong = lengthMessage(maxBytes);
  return (value) => {
    // A match is ASCII, so a valid value needs no `Buffer`, which browsers lack.
    if (regex.test(value)) return value.length > maxBytes ? [tooLong] : [];
    const message = dottedMismatch && FORMATS.subdomain.regex.test(value) ? dottedMismatch : mismatch;
    return byteLength(value) > maxBytes ? [tooLong, message] : [message];
  };
}

/** Adds patterns that a value must not match. */
function forbidding(validate: NameValidator, rules: readonly (readonly [RegExp, string])[]): NameValidator {
  return (value) => {
    const messages = validate(value);
    for (const [pattern, message] of rules) if (pattern.test(value)) messages.push(message);
    return messages;
  };
}

export const isDNS1123Label = validatorOf(FORMATS.label, maxCharactersMessage);
export const isDNS1035Label = validatorOf(FORMATS.label1035, maxCharactersMessage);
export const isDNS1123Subdomain = validatorOf(FORMATS.subdomain, maxCharactersMessage);
export const isWildcardDNS1123Subdomain = validatorOf(FORMATS.wildcard, maxCharactersMessage);
/** Validates a DNS search path, which is a subdomain that may contain underscores (RelaxedDNSSearchValidation). */
export const isDNS1123SubdomainWithUnderscore = validatorOf(FORMATS.subdomainUnderscore, maxCharactersMessage);
/** Validates a label by the `k8s-short-name` rule of declarative validation. */
export const isShortName = validatorOf(FORMATS.label, maxBytesMessage);
/** Validates a subdomain by the `k8s-long-name` rule of declarative validation (validate/content). */
export const isLongName = validatorOf(FORMATS.subdomain, maxBytesMessage);
/** Validates a subdomain by the `k8s-long-name-caseless` rule of declarative validation. */
export const isLongNameCaseless = validatorOf(FORMATS.subdomainCaseless, maxBytesMessage);
export const isValidLabelValue = validatorOf(FORMATS.labelValue, maxBytesMessage);
const isUnprefixedName = validatorOf(FORMATS.qualified, maxBytesMessage);

const prefixPartErrors: NameValidator = (prefix) =>
  (prefix === "" ? [MUST_BE_NON_EMPTY] : isLongName(prefix)).map((message) => `prefix part ${message}`);
const namePartErrors: NameValidator = (name) =>
  (name === "" ? [MUST_BE_NON_EMPTY, FORMATS.qualified.mismatch] : isUnprefixedName(name)).map(
    (message) => `name part ${message}`,
  );

/** Validates a `[prefix/]name`, as used for label keys, lowercased annotation keys, finalizers and resource names. */
export function isQualifiedName(value: string): string[] {
  const slash = value.indexOf("/");
  if (slash < 0) return namePartErrors(value);
  const name = value.slice(slash + 1);
  if (!name.includes("/")) return [...prefixPartErrors(value.slice(0, slash)), ...namePartErrors(name)];
  return [
    `a valid label key ${FORMATS.qualified.mismatch} with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')`,
  ];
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

export const isValidPortName = forbidding(validatorOf(FORMATS.portName, maxCharactersMessage), [
  [/^[^a-z]*$/, "must contain at least one letter (a-z)"],
  [/--/, "must not contain consecutive hyphens"],
  [/^-|-$/, "must not begin or end with a hyphen"],
]);

export const isValidPercent = (value: string): string[] =>
  PATTERNS.percent.test(value)
    ? []
    : [regexError("a valid percent string must be a numeric string followed by an ending '%'", PERCENT, "1%", "93%")];

export const isHTTPHeaderName = (value: string): string[] =>
  PATTERNS.httpHeader.test(value)
    ? []
    : [regexError("a valid HTTP header must consist of alphanumeric characters or '-'", HTTP_HEADER, "X-Header-Name")];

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

export const isConfigMapKey = forbidding(validatorOf(FORMATS.configMapKey, maxCharactersMessage), [
  [/^\.$/, "must not be '.'"],
  [/^\.\.$/, "must not be '..'"],
  [/^\.\../s, "must not start with '..'"],
]);

/** A value and its error messages, of which there may be none. */
type CheckedName = readonly [value: string, messages: readonly string[]];

function firstInvalid(field: string, names: readonly CheckedName[]): FieldError[] {
  const found = names.find(([, messages]) => messages.length > 0);
  return found ? [invalid(field, found[0], found[1].join(","))] : [];
}

const SEGMENT_COUNTS = { two: 2, three: 3 } as const;

function checkDomain(domain: string, minimum: keyof typeof SEGMENT_COUNTS): CheckedName[] {
  const isShort = domain.split(".").length < SEGMENT_COUNTS[minimum];
  return [
    [domain, isDNS1123Subdomain(domain)],
    [domain, isShort ? [`should be a domain with at least ${minimum} segments separated by dots`] : []],
  ];
}

export function isFullyQualifiedName(field: string, value: string): FieldError[] {
  return value === "" ? [required(field)] : firstInvalid(field, checkDomain(value, "three"));
}

export function isFullyQualifiedDomainName(field: string, value: string): FieldError[] {
  if (value === "") return [required(field)];
  const domain = value.replace(/\.$/, "");
  // Labels matter only in a valid subdomain, which has fewer of them than bytes.
  const labels = domain.split(".", MAX_SUBDOMAIN_BYTES).map((label): CheckedName => [label, isDNS1123Label(label)]);
  return firstInvalid(field, [...checkDomain(domain, "two"), ...labels]);
}

export function isDomainPrefixedPath(field: string, value: string): FieldError[] {
  if (value === "") return [required(field)];
  const [, host, path] = /^([^/]+)\/(.+)$/s.exec(value) ?? [];
  if (!host) return [invalid(field, value, 'must be a domain-prefixed path (such as "acme.io/foo")')];
  const names: CheckedName[] = [
    [host, isDNS1123Subdomain(host)],
    [path, PATTERNS.httpPath.test(path) ? [] : [regexError("Invalid path", HTTP_PATH)]],
  ];
  return names.flatMap(([part, messages]) => messages.map((message) => invalid(field, part, message)));
}

/** Validates an object's name and returns error messages. `prefix` is true for a generateName. */
export type NameRule = (name: string, prefix: boolean) => string[];

/** A prefix may end in a dash. As upstream, the character before that dash goes unchecked too. */
function nameRuleOf(validate: NameValidator): NameRule {
  return (name, prefix) => validate(prefix ? name.replace(/.-$/s, "a") : name);
}

export const nameIsDNSSubdomain = nameRuleOf(isDNS1123Subdomain);
export const nameIsDNSLabel = nameRuleOf(isDNS1123Label);
export const nameIsDNS1035Label = nameRuleOf(isDNS1035Label);

/** Requires a name to be a valid URL path segment. Used for RBAC objects and for names in request paths. */
export const nameIsPathSegment: NameRule = (name, prefix) => {
  if (!prefix && (name === "." || name === "..")) return [`may not be '${name}'`];
  return ["/", "%"].filter((bad) => name.includes(bad)).map((bad) => `may not contain '${bad}'`);
};
