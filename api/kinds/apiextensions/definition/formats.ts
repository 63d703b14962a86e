/**
 * Finds schema formats that validation does not support. Sources: apiextensions-apiserver
 * pkg/apiserver/validation/formats.go, strategy.go getUnrecognizedFormatsInCRD.
 */
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import { type DefinitionSpec, schemasOf } from "./spec.js";
import { someSchema } from "./walk.js";

const STRING_FORMATS = new Set(
  `bsonobjectid uri email hostname ipv4 ipv6 cidr mac uuid uuid3 uuid4 uuid5 isbn isbn10 isbn13 creditcard ssn hexcolor rgbcolor byte password date duration
  datetime k8sshortname k8slongname`.split(/\s+/),
);

function isKnown({ type = "", format = "" }: JSONSchemaProps): boolean {
  if (type === "" || type === "string") return STRING_FORMATS.has(format.replaceAll("-", ""));
  if (type === "integer") return format === "int32" || format === "int64";
  return type === "number" && (format === "float" || format === "double");
}

/** Lists every occurrence of an unknown format in a CRD's schemas. */
export function unknownFormats(spec: DefinitionSpec): string[] {
  const result: string[] = [];
  // The callback always returns false, so that every schema is visited.
  someSchema(schemasOf(spec), (schema) => {
    if (schema.format && !isKnown(schema)) result.push(schema.format);
    return false;
  });
  return result;
}
