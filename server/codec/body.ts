/**
 * Decodes a request body into an object of the kind in the path: it selects the serializer, detects the kind, and
 * throws upstream's errors.
 */

import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { DEFAULT_RELEASE, type Release } from "../../api/kinds/releases/index.js";
import { withoutUnknownFields } from "../../api/kinds/releases/rules.js";
import { internalPackage, isRetiredVersion } from "../../api/kinds/retired.js";
import type { GroupVersionKind } from "../../api/kinds/schema/api/meta.v1.js";
import { findDefinitionName, schemaOfKind } from "../../api/kinds/schema/index.js";
import type { KindSchema } from "../../api/kinds/schema/schema.js";
import { DecodeError } from "../../api/machinery/decode-error.js";
import { isRecord } from "../../api/machinery/exact.js";
import { quote } from "../../api/machinery/field.js";
import { type ExactJson, NumberText } from "../../api/machinery/json.js";
import { decodeValue, JsonText } from "./decode.js";
import { loadOnce } from "./lazy.js";
import { decodeForRelease } from "./run.js";
import { jsonTypeName } from "./specials.js";

// These modules are loaded only when a client uses their format.
const loadProtobuf = loadOnce(() => import("./protobuf/body.js"));
const loadYaml = loadOnce(() => import("./yaml.js"));

/** A decoded body. `strictErrors` are handled according to `fieldValidation`. */
interface DecodedBody {
  readonly object: ApiObject;
  readonly strictErrors: readonly string[];
  readonly gvk: GroupVersionKind;
}

/** The type that the body must have. */
export interface ExpectedType extends GroupVersionKind {
  readonly schema: KindSchema;
  /** Other apiVersions that are accepted without conversion. */
  readonly accepts?: readonly string[];
}

interface BodyOptions {
  /** The body is YAML rather than JSON. */
  readonly yaml?: boolean;
  /** The body is protobuf rather than JSON. */
  readonly protobuf?: boolean;
  /** Whether strict decoding errors are thrown, as for `fieldValidation=Strict`. */
  readonly strict?: boolean;
  /** The cluster's Kubernetes version. Fields that exist only in other versions count as unknown. */
  readonly release?: Release;
}

/** The expected type for a kind's own resource. */
export const expectedTypeOf = (kind: Kind): ExpectedType => ({
  group: kind.group,
  version: kind.version,
  kind: kind.kind,
  schema: kind.schema,
});

/** The Go type into which upstream reads apiVersion and kind, as its error messages print it. */
const GO_TYPE_META_STRUCT =
  'struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }';

/** A parsed JSON or YAML document of any type. */
interface UntypedBodyDocument {
  /** The top-level fields, or undefined if the document is not an object. */
  entries(): readonly (readonly [string, ExactJson])[] | undefined;
  readonly value: ExactJson;
}

/** Matches a key against `kind` and `apiVersion`, ignoring case. The length check avoids lowercasing other keys. */
function typeMetaFieldOf(key: string): "apiVersion" | "kind" | undefined {
  if (key.length === "kind".length && key.toLowerCase() === "kind") return "kind";
  if (key.length === "apiversion".length && key.toLowerCase() === "apiversion") return "apiVersion";
  return undefined;
}

/**
 * Reads apiVersion and kind before the rest of the body. Field names are case-insensitive. Source: serializer/json
 * SimpleMetaFactory.
 */
function interpretTypeMeta(text: UntypedBodyDocument): GroupVersionKind {
  const fail = (cause: string): DecodeError => new DecodeError(`couldn't get version/kind; json parse error: ${cause}`);
  const entries = text.entries();
  if (!entries && text.value !== null)
    throw fail(
      `json: cannot unmarshal ${jsonTypeName(text.value, false)} into Go value of type ${GO_TYPE_META_STRUCT}`,
    );

  const typeMeta = { apiVersion: "", kind: "" };
  for (const [key, value] of entries ?? []) {
    const field = typeMetaFieldOf(key);
    if (!field || value === null || value === undefined) continue;
    if (typeof value !== "string")
      throw fail(`json: cannot unmarshal ${jsonTypeName(value)} into Go struct field .${field} of type string`);
    typeMeta[field] = value;
  }
  const { group, version } = groupVersion(typeMeta.apiVersion);
  return { group, version, kind: typeMeta.kind };
}

function groupVersion(apiVersion: string): { group: string; version: string } {
  if (apiVersion === "" || apiVersion === "/") return { group: "", version: "" };
  const parts = apiVersion.split("/");
  if (parts.length > 2) throw new DecodeError(`unexpected GroupVersion string: ${apiVersion}`);
  return parts.length === 1 ? { group: "", version: parts[0] } : { group: parts[0], version: parts[1] };
}

function withDefaults(actual: GroupVersionKind, expected: GroupVersionKind): GroupVersionKind {
  const kind = actual.kind || expected.kind;
  if (!actual.version && (!actual.group || actual.group === expected.group))
    return { group: expected.group, version: expected.version, kind };
  return { group: actual.group, version: actual.version, kind };
}

/** The names of upstream's schemes in error messages, by API group. A name is a Go source location. */
const SCHEMES: Readonly<Record<string, string>> = {
  "apiextensions.k8s.io": "pkg/apiserver/apiserver.go:55",
  "apiregistration.k8s.io": "pkg/apiserver/scheme/scheme.go:28",
};

export const EMPTY_GVK: GroupVersionKind = { group: "", version: "", kind: "" };

/** The first bytes of a body, for errors. Source: handlers summarizeData. */
function summarizeBody(body: Buffer): string {
  if (body.length === 0) return "<empty>";
  const max = 30;
  const encoding = body[0] === "{".charCodeAt(0) ? "utf8" : "hex";
  return body.length > max ? `${body.subarray(0, max).toString(encoding)} ...` : body.toString(encoding);
}

/**
 * Decodes the body of a create or update request. Throws a DecodeError with the complete message for the 400 response
 * if the body is unreadable, or has a wrong field type, kind or API version. With `strict`, strict decoding errors are
 * thrown too.
 */
export async function decodeBody(
  body: Buffer,
  expected: ExpectedType,
  options: BodyOptions = {},
): Promise<DecodedBody> {
  const { release = DEFAULT_RELEASE } = options;
  let source: BodySource;
  let gvk: GroupVersionKind;
  try {
    if (options.protobuf) source = await protobufSource(body);
    else if (options.yaml) source = await yamlSource(body);
    else source = jsonSource(body);
    gvk = expected.schema.builtIn ? source.gvk(expected) : declaredCustomType(source, body);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new DecodeError(
      `the object provided is unrecognized (must be of type ${expected.kind}): ${error.message} (${summarizeBody(body)})`,
    );
  }

  let decoded: DecodedBody;
  try {
    if (expected.schema.builtIn && gvk.version === "") throw missingFieldError("apiVersion", body);
    decoded = decodeSource(source, gvk, expected, options);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new DecodeError(
      `${gvk.kind} in version ${quote(gvk.version)} cannot be handled as a ${expected.kind}: ${error.message}`,
    );
  }

  checkApiVersion(gvk, expected);
  if (!options.protobuf) return decoded;
  return { ...decoded, object: withoutUnknownFields(release, expected.schema, decoded.object) };
}

const missingFieldError = (field: string, body: Buffer): DecodeError =>
  new DecodeError(`Object '${field}' is missing in '${body.toString("utf8")}'`);

/** Returns the type that a custom object declares. Its kind and apiVersion have no defaults. */
function declaredCustomType(source: BodySource, body: Buffer): GroupVersionKind {
  const gvk = source.gvk(EMPTY_GVK);
  if (gvk.kind === "") throw missingFieldError("Kind", body);
  return gvk;
}

function decodeSource(
  source: BodySource,
  gvk: GroupVersionKind,
  expected: ExpectedType,
  options: BodyOptions,
): DecodedBody {
  const { release = DEFAULT_RELEASE } = options;
  let decoded: ReturnType<BodySource["decode"]>;
  if (expected.schema.builtIn) {
    decoded = decodeForRelease(release, () => source.decode(resolveSchema(gvk, expected), gvk));
    checkConvertible(gvk, expected);
  } else {
    decoded = source.decode(expected.schema, gvk);
  }

  const strictErrors = [...source.strictErrors, ...decoded.strictErrors];
  if (options.strict && strictErrors.length > 0)
    throw new DecodeError(`strict decoding error: ${strictErrors.join(", ")}`);
  return { object: decoded.object, strictErrors, gvk };
}

function checkApiVersion(gvk: GroupVersionKind, expected: ExpectedType): void {
  if (gvk.group === expected.group && gvk.version === expected.version) return;
  if (expected.accepts?.includes(apiVersionOf(gvk))) return;
  throw new DecodeError(
    `the API version in the data (${apiVersionOf(gvk)}) does not match the expected API version (${apiVersionOf(expected)})`,
  );
}

/** A parsed JSON, YAML or protobuf body that has not been decoded with a schema yet. */
interface BodySource {
  /** Returns the group, version and kind that the body declares. Missing values are taken from `expected`. */
  gvk(expected: GroupVersionKind): GroupVersionKind;
  readonly strictErrors: readonly string[];
  decode(schema: KindSchema, gvk: GroupVersionKind): { object: ApiObject; strictErrors: readonly string[] };
}

async function protobufSource(body: Buffer): Promise<BodySource> {
  const { protobufBody } = await loadProtobuf();
  const opened = protobufBody(body);
  return {
    gvk: (expected) => {
      const { gvk } = opened;
      const kind = gvk.kind || expected.kind;
      return gvk.version ? { ...gvk, kind } : { group: expected.group, version: expected.version, kind };
    },
    strictErrors: [],
    decode: (schema, gvk) => ({ object: opened.decode(schema, gvk), strictErrors: [] }),
  };
}

export function jsonSource(body: Buffer): BodySource {
  let text: JsonText;
  try {
    text = new JsonText(body.toString("utf8"));
  } catch (error) {
    // Upstream first parses the body to find its apiVersion and kind, so a syntax error gets that step's message.
    throw error instanceof DecodeError
      ? new DecodeError(`couldn't get version/kind; json parse error: ${error.message}`)
      : error;
  }
  return {
    gvk: (expected) => withDefaults(interpretTypeMeta(text), expected),
    strictErrors: [],
    decode: (schema) => text.decode(schema),
  };
}

export async function yamlSource(body: Buffer): Promise<BodySource> {
  const { yamlToJson, duplicatesMessage } = await loadYaml();
  const { value, duplicateKeyErrors } = await yamlToJson(body);
  const isObject = isRecord(value) && !(value instanceof NumberText);
  const text = {
    value: value as ExactJson,
    entries: () => (isObject ? Object.entries(value as Record<string, ExactJson>) : undefined),
  };
  return {
    gvk: (expected) => withDefaults(interpretTypeMeta(text), expected),
    strictErrors: duplicateKeyErrors.length > 0 ? [duplicatesMessage(duplicateKeyErrors)] : [],
    decode: (schema) => decodeValue(schema, value),
  };
}

function resolveSchema(gvk: GroupVersionKind, expected: ExpectedType): KindSchema {
  if (gvk.group === expected.group && gvk.version === expected.version && gvk.kind === expected.kind)
    return expected.schema;
  const bodySchema = schemaOfKind(gvk.group, gvk.version, gvk.kind);
  if (bodySchema) return bodySchema;
  if (isRetiredVersion(apiVersionOf(gvk)) && expected.schema.builtIn) return expected.schema;
  const scheme = SCHEMES[expected.group] ?? "pkg/api/legacyscheme/scheme.go:30";
  throw new DecodeError(
    `no kind ${quote(gvk.kind)} is registered for version ${quote(apiVersionOf(gvk))} in scheme ${quote(scheme)}`,
  );
}

/**
 * Throws unless the body's kind can be converted to the expected kind. They must share an internal type, which means
 * the same name in the same group or its successor.
 */
function checkConvertible(gvk: GroupVersionKind, expected: ExpectedType): void {
  const bodyPackage = internalPackage(gvk.group);
  // A Scale from the `apps` group is accepted too, because each API group once had its own Scale kind.
  const isOldScale = gvk.kind === "Scale" && bodyPackage === "apps";
  const isCompatibleGroup =
    bodyPackage === internalPackage(expected.group) || bodyPackage === "extensions" || isOldScale;
  if (gvk.kind !== expected.kind || !isCompatibleGroup)
    throw new DecodeError(
      `converting (${gvk.version}.${gvk.kind}) to (${internalPackage(expected.group)}.${expected.kind}): unknown conversion`,
    );
}

/**
 * Throws a DecodeError if a patch has changed a document's kind or apiVersion to an incompatible one. Returns
 * "internal" if the patched document has no apiVersion. Upstream decodes such a document into its internal Go type,
 * whose fields have no JSON names. Source: handlers patcher, runtime.DecodeInto.
 */
export function checkPatchedGvk(value: unknown, expected: ExpectedType): "versioned" | "internal" {
  // A custom object is accepted with any type here, because its validation checks the type.
  if (!expected.schema.builtIn) return "versioned";
  const isObject = isRecord(value);
  const gvk = interpretTypeMeta({
    value: value as ExactJson,
    entries: () => (isObject ? (Object.entries(value) as [string, ExactJson][]) : undefined),
  });
  if (!gvk.version) return "internal";
  const kind = gvk.kind || expected.kind;
  if (gvk.group === expected.group && gvk.version === expected.version && kind === expected.kind) return "versioned";
  if (!findDefinitionName(gvk.group, gvk.version, kind) && !isRetiredVersion(apiVersionOf(gvk)))
    throw new DecodeError(
      `no kind ${quote(kind)} is registered for version ${quote(apiVersionOf(gvk))} in scheme "pkg/runtime/scheme.go:111"`,
    );
  // Another version of the same group is decoded into the same type.
  checkConvertible({ ...gvk, kind }, expected);
  return "versioned";
}
