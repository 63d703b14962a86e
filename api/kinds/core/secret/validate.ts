/** Validates new and updated Secrets. Source: pkg/apis/core/validation ValidateSecret, ValidateSecretUpdate. */

import { type FieldError, invalid, required, tooLong } from "../../../machinery/field.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import type { Secret } from "../../schema/api/core.v1.js";
import { FieldReport } from "../../validation/field-report.js";
import { goJSONError } from "../../validation/go-json-text.js";
import {
  validateImmutableType,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
} from "../../validation/metadata.js";
import { checkDataKeys, dataBytes, MAX_DATA_BYTES, validateImmutableData } from "../configmap/index.js";

const ACCOUNT_NAME = "kubernetes.io/service-account.name";

type SecretTypeRule = (secret: Secret) => FieldError[];

const hasKey = ({ data }: Secret, key: string): boolean => Object.hasOwn(data ?? {}, key);
const missingKey = (key: string): FieldError => required(`data[${key}]`);

const needsAll =
  (keys: string[]): SecretTypeRule =>
  (secret) =>
    keys.filter((key) => !hasKey(secret, key)).map(missingKey);

const needsAny =
  (keys: string[]): SecretTypeRule =>
  (secret) =>
    keys.some((key) => hasKey(secret, key)) ? [] : keys.map(missingKey);

const needsJSON =
  (key: string): SecretTypeRule =>
  (secret) => {
    if (!hasKey(secret, key)) return [missingKey(key)];
    const message = goJSONError(Buffer.from(secret.data?.[key] ?? "", "base64").toString());
    return message ? [invalid(`data[${key}]`, "<secret contents redacted>", message)] : [];
  };

/** What the built-in types of Secret must contain. */
const RULES_BY_TYPE = new Map<string, SecretTypeRule>([
  ["kubernetes.io/basic-auth", needsAny(["username", "password"])],
  ["kubernetes.io/dockercfg", needsJSON(".dockercfg")],
  ["kubernetes.io/dockerconfigjson", needsJSON(".dockerconfigjson")],
  [
    "kubernetes.io/service-account-token",
    ({ metadata }) => (metadata.annotations?.[ACCOUNT_NAME] ? [] : [required(`metadata.annotations[${ACCOUNT_NAME}]`)]),
  ],
  ["kubernetes.io/ssh-auth", ({ data }) => (data?.["ssh-privatekey"] ? [] : [missingKey("ssh-privatekey")])],
  ["kubernetes.io/tls", needsAll(["tls.crt", "tls.key"])],
]);

export function validateSecret(object: Secret): FieldError[] {
  const data = object.data ?? {};
  const report = new FieldReport("");
  checkDataKeys("data", data, report);
  if (dataBytes(data, "base64") > MAX_DATA_BYTES) report.add(tooLong("data", MAX_DATA_BYTES));
  report.add(RULES_BY_TYPE.get(object.type ?? "")?.(object) ?? []);
  return report.errors;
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
