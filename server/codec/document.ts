import { apiVersionOf } from "../../api/kinds/kind.js";
import type { GroupVersionKind } from "../../api/kinds/schema/api/meta.v1.js";
import type { BuiltInSchema } from "../../api/kinds/schema/schema.js";
import { DecodeError } from "../../api/machinery/decode-error.js";
import { quote } from "../../api/machinery/field.js";
import { EMPTY_GVK, jsonSource, yamlSource } from "./body.js";
import type { Decoded } from "./run.js";

/** An object in a file of JSON or YAML, such as the configuration of a Kubernetes program. */
interface ConfigDocument {
  /** The document's apiVersion and kind. Missing values are empty strings. */
  readonly gvk: GroupVersionKind;
  /** Decodes the document, reporting unknown and duplicate fields in `strictErrors`. Throws DecodeError. */
  decode(schema: BuiltInSchema): Decoded;
}

/** Parses a JSON or YAML configuration file. Throws DecodeError. */
export async function readDocument(text: string): Promise<ConfigDocument> {
  const source = text.trimStart().startsWith("{") ? jsonSource(Buffer.from(text)) : await yamlSource(Buffer.from(text));
  const gvk = source.gvk(EMPTY_GVK);
  return {
    gvk,
    decode(schema) {
      const { object, strictErrors } = source.decode(schema, gvk);
      return { object, strictErrors: [...source.strictErrors, ...strictErrors] };
    },
  };
}

/** Builds the error for an unknown type. Source: apimachinery runtime notRegisteredErr. */
export const createNotRegisteredError = (gvk: GroupVersionKind): DecodeError =>
  new DecodeError(
    `no kind ${quote(gvk.kind)} is registered for version ${quote(apiVersionOf(gvk))} in scheme "pkg/runtime/scheme.go:111"`,
  );
