/** The string formats of declarative validation. Source: apimachinery pkg/api/validate/strfmt.go. */
import { type FieldError, invalid, tooLong } from "../../../machinery/field.js";
import {
  byteLength,
  isCIdentifier,
  isLongName,
  isLongNameCaseless,
  isQualifiedName,
  isShortName,
} from "../../../machinery/names.js";

export type StringFormat = (value: string, path: string) => FieldError[];

const MAX_POOL_NAME_BYTES = 253;
const MAX_IDENTIFIER_BYTES = 32;
const MAX_DOMAIN_BYTES = 63;

/** Turns a function that returns error messages into a format. `prefix` is put before each message. */
const fromRule =
  (rule: (value: string) => string[], prefix = ""): StringFormat =>
  (value, path) =>
    rule(value).map((text) => invalid(path, value, prefix + text));

export const validateMaxBytes = (value: string, max: number, path: string): FieldError[] =>
  byteLength(value) > max ? [tooLong(path, max)] : [];

export const shortName = fromRule(isShortName);
export const longName = fromRule(isLongName);
export const longNameCaseless = fromRule(isLongNameCaseless);
export const labelKey = fromRule(isQualifiedName);

export const uuid = fromRule((value) =>
  /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(value) ? [] : ["must be a lowercase UUID in 8-4-4-4-12 format"],
);

export const poolName: StringFormat = (value, path) => [
  ...validateMaxBytes(value, MAX_POOL_NAME_BYTES, path),
  ...value
    .split("/")
    .flatMap((segment, i) =>
      segment
        ? fromRule(isLongName, `segment ${i}: `)(segment, path)
        : invalid(path, value, `segment ${i}: must not be empty`),
    ),
];

export const extendedResourceName = fromRule((value) => [
  ...(value.includes("/") ? [] : ["a name must be a domain-prefixed path, such as 'example.com/my-prop'"]),
  ...(value.includes("kubernetes.io/") ? ['must not have "kubernetes.io/" domain'] : []),
  ...(value.startsWith("requests.") ? ['must not have "requests." prefix'] : []),
  ...isQualifiedName(`requests.${value}`),
]);

const identifier: StringFormat = (value, path) => [
  ...validateMaxBytes(value, MAX_IDENTIFIER_BYTES, path),
  ...fromRule(isCIdentifier)(value, path),
];

/** Validates `domain/identifier`. This format reports no errors for a value with more than one slash. */
export const fullyQualifiedName: StringFormat = (value, path) => {
  const [prefix, name, ...rest] = value.split("/");
  if (rest.length > 0) return [];
  if (name === undefined)
    return [
      ...identifier(value, path),
      invalid(path, value, "a fully qualified name must be a domain and a name separated by a slash"),
    ];
  return [
    ...validateMaxBytes(prefix, MAX_DOMAIN_BYTES, path),
    ...(prefix ? fromRule(isLongName, "prefix: ")(prefix, path) : [invalid(path, "", "prefix must not be empty")]),
    ...(name ? identifier(name, path) : [invalid(path, "", "name must not be empty")]),
  ];
};
