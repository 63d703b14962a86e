/** Names in resource.k8s.io. Source: pkg/apis/resource/validation. */

import { type FieldError, invalid, quote, required, tooLong } from "../../machinery/field.js";
import { byteLength, isCIdentifier, isValidLabelValue, nameIsDNSSubdomain } from "../../machinery/names.js";
import { validateCSIDriverName } from "../core/pod/volume-sources.js";
import { onlyWithFeature } from "../releases/revised-errors.js";
import { validateDNS1123Label, validateDNS1123Subdomain } from "../validation/core.js";

/** The maximum length of the identifier in an attribute's name; the full name may be longer. */
const MAX_ID_LENGTH = 32;
const MAX_POOL_NAME_LENGTH = 253;

/** Validates a driver name by the CSI rule: a case-insensitive DNS subdomain of at most 63 bytes. */
export const validateDriverName = validateCSIDriverName;

export const validateMaxBytes = (text: string | undefined, max: number, path: string): FieldError[] =>
  byteLength(text ?? "") > max ? [tooLong(path, max)] : [];

export function validatePoolName(name: string | undefined, path: string): FieldError[] {
  if (!name) return [required(path)];
  return [
    ...validateMaxBytes(name, MAX_POOL_NAME_LENGTH, path),
    ...name.split("/").flatMap((part) => validateDNS1123Subdomain(part, path)),
  ];
}

/** Validates the name of a request, device, counter or counter set. */
export const validateLabelLike = (name: string | undefined, path: string): FieldError[] =>
  validateDNS1123Label(name ?? "", path);

export const validateDeviceClassName = (name: string | undefined, path: string): FieldError[] =>
  name ? validateDNS1123Subdomain(name, path) : [required(path)];

export const validateNodeName = (name: string, path: string): FieldError[] =>
  nameIsDNSSubdomain(name, false).map((text) => invalid(path, name, text));

export const validateLabelValue = (value: string, path: string): FieldError[] =>
  isValidLabelValue(value).map((text) => invalid(path, value, text));

const validateIdentifier = (id: string, path: string): FieldError[] => [
  ...validateMaxBytes(id, MAX_ID_LENGTH, path),
  ...isCIdentifier(id).map((text) => invalid(path, id, text)),
];

const NAME_PARTS = [
  { noun: "domain", rule: validateDriverName },
  { noun: "name", rule: validateIdentifier },
];

/** Validates the name of an attribute or a capacity, which is `[domain/]identifier`. */
export function validateQualifiedName(name: string, path: string): FieldError[] {
  if (!name.includes("/")) return validateIdentifier(name, path);
  const parts = name.split("/", 3);
  if (parts.length > NAME_PARTS.length)
    return onlyWithFeature("StricterDeviceValidation", [invalid(path, name, "must not contain more than one slash")]);
  return NAME_PARTS.flatMap(({ noun, rule }, i) =>
    parts[i] ? rule(parts[i], path) : [invalid(path, "", `the ${noun} must not be empty`)],
  );
}

/** Validates the names of requested or consumed capacities. */
export const validateCapacityNames = (amounts: object | undefined, path: string): FieldError[] =>
  onlyWithFeature(
    "StricterDeviceValidation",
    Object.keys(amounts ?? {}).flatMap((name) => validateQualifiedName(name, path)),
  );

/** Returns google/uuid's parse error, or "" if valid. Accepts UUIDs with or without hyphens, in braces, or as URNs. */
function uuidError(text: string): string {
  const standardForm = /^[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}$/;
  const formatError = (ok: boolean): string => (ok ? "" : "invalid UUID format");
  // The length selects the form: 36 is standard, 45 adds `urn:uuid:`, 38 adds braces, and 32 has no hyphens.
  switch (byteLength(text)) {
    case 36:
      return formatError(standardForm.test(text));
    case 45:
      return text.slice(0, 9).toLowerCase() === "urn:uuid:"
        ? formatError(standardForm.test(text.slice(9)))
        : `invalid urn prefix: ${quote(text.slice(0, 9))}`;
    case 38:
      return text.startsWith("{") && text.endsWith("}")
        ? formatError(standardForm.test(text.slice(1, -1)))
        : "invalid bracketed UUID format";
    case 32:
      return formatError(/^[0-9a-fA-F]{32}$/.test(text));
    default:
      return `invalid UUID length: ${byteLength(text)}`;
  }
}

const UUID_FORM =
  "uid must be in RFC 4122 normalized form, `xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with lowercase hexadecimal characters";

export function validateUID(uid: string, path: string): FieldError[] {
  const formatError = uuidError(uid);
  if (formatError) return [invalid(path, uid, `error validating uid: ${formatError}`)];
  const isNormalized = uid.length === 36 && uid === uid.toLowerCase();
  return isNormalized ? [] : [invalid(path, uid, UUID_FORM)];
}
