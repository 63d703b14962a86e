/** Validates new and updated Secrets. Source: pkg/apis/core/validation ValidateSecret, ValidateSecretUpdate. */
import { type FieldError, invalid, required, tooLong } from "../../../machinery/field.js";
import { isConfigMapKey, nameIsDNSSubdomain } from "../../../machinery/names.js";
import type { Secret } from "../../schema/api/core.v1.js";
import { goJSONError } from "../../validation/go-json-text.js";
import {
  validateImmutableType,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
} from "../../validation/metadata.js";
import { MAX_DATA_BYTES, validateImmutableData } from "../configmap/index.js";

const SERVICE_ACCOUNT_NAME = "kubernetes.io/service-account.name";

/** Validates the keys that each built-in type requires. */
function validateType(object: Secret): FieldError[] {
  const data: Record<string, string> = object.data ?? {};
  const has = (key: string): boolean => Object.hasOwn(data, key);
  const requiredKeys = (...keys: string[]): FieldError[] => keys.map((key) => required(`data[${key}]`));
  const validateJsonKey = (key: string): FieldError[] => {
    if (!has(key)) return requiredKeys(key);
    const error = goJSONError(Buffer.from(data[key], "base64").toString("utf8"));
    return error ? [invalid(`data[${key}]`, "<secret contents redacted>", error)] : [];
  };
  switch (object.type) {
    case "kubernetes.io/service-account-token":
      return object.metadata.annotations?.[SERVICE_ACCOUNT_NAME]
        ? []
        : [required(`metadata.annotations[${SERVICE_ACCOUNT_NAME}]`)];
    case "kubernetes.io/dockercfg":
      return validateJsonKey(".dockercfg");
    case "kubernetes.io/dockerconfigjson":
      return validateJsonKey(".dockerconfigjson");
    case "kubernetes.io/basic-auth":
      return has("username") || has("password") ? [] : requiredKeys("username", "password");
    case "kubernetes.io/ssh-auth":
      return data["ssh-privatekey"] ? [] : requiredKeys("ssh-privatekey");
    case "kubernetes.io/tls":
      return ["tls.crt", "tls.key"].filter((key) => !has(key)).map((key) => required(`data[${key}]`));
    default:
      return [];
  }
}

export function validateSecret(object: Secret): FieldError[] {
  const errors: FieldError[] = [];
  let size = 0;
  const data: Readonly<Record<string, string>> = object.data ?? {};
  for (const key of Object.keys(data)) {
    for (const text of isConfigMapKey(key)) errors.push(invalid(`data[${key}]`, key, text));
    size += Buffer.byteLength(data[key] ?? "", "base64");
  }
  if (size > MAX_DATA_BYTES) errors.push(tooLong("data", MAX_DATA_BYTES));
  return [...errors, ...validateType(object)];
}

export function validateSecretUpdate(object: Secret, old: Secret): FieldError[] {
  return [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateImmutableType(object.type ?? "", old.type ?? "", "type"),
    ...validateImmutableData(object, old, ["data"]),
    ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain),
    ...validateSecret(object),
  ];
}
