/** Secret. Sources: pkg/registry/core/secret, pkg/apis/core/v1 conversion (stringData) and defaults. */
import { setOwnProperty } from "../../../machinery/exact.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { Secret } from "../../schema/api/core.v1.js";
import { validateSecret, validateSecretUpdate } from "./validate.js";
import { tlsKeyPairWarnings } from "./warnings.js";

const COLUMNS = [
  column(
    "Type",
    "string",
    "Used to facilitate programmatic handling of secret data. More info: https://kubernetes.io/docs/concepts/configuration/secret/#secret-types",
  ),
  column(
    "Data",
    "string",
    "Data contains the secret data. Each key must consist of alphanumeric characters, '-', '_' or '.'. The serialized form of the secret data is a base64 encoded string, representing the arbitrary (possibly non-string) data value here. Described in https://tools.ietf.org/html/rfc4648#section-4",
  ),
  AGE_COLUMN,
];

/**
 * Defaults the type to Opaque, and moves the entries of `stringData` into `data`, overwriting entries with the same
 * key. `stringData` itself is never stored.
 */
function defaults(object: Secret): void {
  if (!object.type) object.type = "Opaque";
  const stringData: Record<string, string> | undefined = object.stringData;
  if (stringData && Object.keys(stringData).length > 0) {
    object.data ??= {};
    for (const [key, value] of Object.entries(stringData))
      setOwnProperty(object.data, key, Buffer.from(value, "utf8").toString("base64"));
  }
  delete object.stringData;
}

export const secret: Kind<Secret> = {
  ...builtInKind("v1", "Secret"),
  namespaced: true,
  defaults,
  prepareForUpdate(object, old) {
    if (!object.type) object.type = old.type;
  },
  validate: validateSecret,
  validateUpdate: validateSecretUpdate,
  warnings: (object) =>
    object.type === "kubernetes.io/tls" ? tlsKeyPairWarnings(object.data?.["tls.crt"], object.data?.["tls.key"]) : [],
  selectable: { type: (secret) => secret.type ?? "" },
  printer: objectPrinter(COLUMNS, (secret) => [secret.type ?? "", Object.keys(secret.data ?? {}).length]),
};
