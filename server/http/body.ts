import type { FastifyRequest } from "fastify";
import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Release } from "../../api/kinds/releases/index.js";
import type { GroupVersionKind } from "../../api/kinds/schema/api/meta.v1.js";
import { schemaOfKind } from "../../api/kinds/schema/index.js";
import { builtInSchema, type KindSchema } from "../../api/kinds/schema/schema.js";
import { DecodeError } from "../../api/machinery/decode-error.js";
import { quote } from "../../api/machinery/field.js";
import { type ExactJson, toPlainJson } from "../../api/machinery/json.js";
import { decodeBody as decode, EMPTY_GVK, jsonSource, yamlSource } from "../codec/body.js";
import { loadOnce } from "../codec/lazy.js";
import { parsePatchBody } from "../codec/patch-body.js";
import { badRequest, unsupportedMediaType } from "../errors.js";
import type { RequestContext } from "../pipeline/contracts/types.js";
import { notePrunedFields } from "../pipeline/write/dropped-fields.js";
import { checkTypeMeta } from "../pipeline/write/type-meta.js";
import { getContentType, parseMediaType } from "../transport/content-type.js";

const loadProtobuf = loadOnce(() => import("../codec/protobuf/body.js"));
const loadYamlCodec = loadOnce(() => import("../codec/yaml.js"));

type BodyFormat = "json" | "yaml" | "protobuf";

const FORMATS: ReadonlyMap<string, BodyFormat> = new Map([
  ["application/json", "json"],
  ["application/yaml", "yaml"],
  ["application/vnd.kubernetes.protobuf", "protobuf"],
]);
const DELETE_OPTIONS = {
  group: "",
  version: "v1",
  kind: "DeleteOptions",
  schema: builtInSchema("io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions"),
} as const;

const bodyBytes = (request: FastifyRequest): Buffer => (request.body as Buffer | undefined) ?? Buffer.alloc(0);

/**
 * The format of the body, JSON by default. Throws a 415 for other types. Source: negotiation.NegotiateInputSerializer.
 */
function negotiateBodyFormat(request: FastifyRequest): BodyFormat {
  const input = getContentType(request);
  const format = input === "" ? "json" : (FORMATS.get(input) ?? FORMATS.get(parseMediaType(input) ?? ""));
  if (format) return format;
  throw unsupportedMediaType([...FORMATS.keys()]);
}

/** Runs a decoder, and turns its errors into a 400 with their text. */
async function withBadRequestErrors<T>(run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof DecodeError) throw badRequest(error.message);
    throw error;
  }
}

/**
 * Decodes the body of a create or update. `schema` defaults to that of the body's kind. `fieldValidation` determines
 * whether strict decoding errors fail, warn or are ignored.
 */
export async function decodeBody(
  request: FastifyRequest,
  schema: KindSchema | undefined,
  kind: Kind,
  ctx: RequestContext,
  { accepts = [], release }: { readonly accepts?: readonly string[]; readonly release?: Release } = {},
): Promise<ApiObject> {
  const format = negotiateBodyFormat(request);
  const { group, version } = kind;
  const expected = {
    group,
    version,
    kind: kind.kind,
    accepts,
    schema: schema ?? schemaOfKind(group, version, kind.kind) ?? kind.schema,
  };
  const { object, strictErrors } = await withBadRequestErrors(() =>
    decode(bodyBytes(request), expected, {
      yaml: format === "yaml",
      protobuf: format === "protobuf",
      strict: ctx.fieldValidation === "Strict",
      release,
    }),
  );

  object.metadata ??= {};
  if (!expected.schema.builtIn) checkTypeMeta(kind, object);
  const error = kind.conversionFault?.(object);
  if (error !== undefined)
    throw badRequest(`${kind.kind} in version ${quote(kind.version)} cannot be handled as a ${kind.kind}: ${error}`);

  notePrunedFields(ctx, expected.schema, strictErrors);
  if (ctx.fieldValidation === "Warn") {
    for (const message of strictErrors) ctx.warn(message);
  }
  return object;
}

/** Decodes the DeleteOptions in a request body. Returns undefined if the body is empty. */
export async function decodeDeleteOptions(request: FastifyRequest): Promise<Record<string, unknown> | undefined> {
  const bytes = bodyBytes(request);
  if (bytes.length === 0) return undefined;
  const format = negotiateBodyFormat(request);
  // Upstream decodes DeleteOptions with a different codec than objects, so the error messages are shorter than those of
  // `decodeBody`.
  return withBadRequestErrors(async () => {
    if (format === "protobuf") {
      const body = (await loadProtobuf()).protobufBody(bytes);
      checkDeleteOptions(body.gvk);
      return body.decode(DELETE_OPTIONS.schema, DELETE_OPTIONS);
    }
    const source = format === "yaml" ? await yamlSource(bytes) : jsonSource(bytes);
    const gvk = source.gvk(EMPTY_GVK);
    checkDeleteOptions(gvk);
    return source.decode(DELETE_OPTIONS.schema, gvk).object;
  });
}

function checkDeleteOptions({ group, version, kind }: GroupVersionKind): void {
  if (kind === "" || kind === DELETE_OPTIONS.kind) return;
  const input = quote(version ? apiVersionOf({ group, version }) : "meta.k8s.io/v1");
  throw new DecodeError(
    `no kind ${quote(kind)} is registered for version ${input} in scheme "pkg/runtime/scheme.go:111"`,
  );
}

const YAML_ERROR_PREFIX = "error converting YAML to JSON: ";

function checkObjectOrNull(value: unknown): void {
  if (typeof value === "object" && !Array.isArray(value)) return;
  const scalarType = typeof value === "boolean" ? "bool" : typeof value;
  const description = Array.isArray(value) ? "array" : scalarType;
  throw new DecodeError(
    `error unmarshaling JSON: while decoding JSON: json: cannot unmarshal ${description} into Go value of type map[string]interface {}`,
  );
}

/** Words the error for an apply patch that cannot be decoded. */
function applyErrorMessage({ message }: DecodeError, body: Buffer, { features }: Release): string {
  const isYamlError = /^(yaml: |unsupported map key|json: unsupported value)/.test(message);
  const detail = isYamlError ? YAML_ERROR_PREFIX + message : message;
  if (!features.EarlyPatchDecoding) return `error decoding YAML: ${detail}`;

  // With EarlyPatchDecoding, upstream first converts the patch to JSON (yaml.ToJSON), unless the body starts with "{".
  // That step reports YAML errors with its own message.
  if (isYamlError && !/^\s*\{/.test(body.toString())) return `error encoding patch: ${message}`;
  return `error decoding patch: ${detail}`;
}

/** Parses a YAML or JSON apply patch, and reports its duplicate keys. */
export async function decodeApply(
  request: FastifyRequest,
  release: Release,
): Promise<{ body: unknown; strictErrors: readonly string[] }> {
  const { yamlToJson } = await loadYamlCodec();
  try {
    const { value, duplicateKeyErrors } = await yamlToJson(bodyBytes(request));
    checkObjectOrNull(value);
    return { body: toPlainJson((value ?? {}) as ExactJson), strictErrors: duplicateKeyErrors };
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw badRequest(applyErrorMessage(error, bodyBytes(request), release));
  }
}

/** Throws unless the body is valid JSON. Source: handlers/patch.go validateAndTranscodePatch. */
export function checkPatchSyntax(request: FastifyRequest): void {
  try {
    parsePatchBody(bodyBytes(request));
  } catch (error) {
    throw error instanceof DecodeError ? badRequest("invalid JSON patch") : error;
  }
}
