import { byEntryKey } from "../../../api/machinery/compare.js";
import { buildPaths, type OpenApiDocument, type OpenApiOperation, operationId, type Param } from "./model.js";
import type { OpenApiSchemaBuilder } from "./schemas.js";
import { buildInfo } from "./v3.js";

/**
 * Builds a path or query parameter. Key order matters, because a shared parameter's name contains a hash of its JSON.
 */
function buildParameter(param: Param): OpenApiDocument {
  return {
    uniqueItems: true,
    type: param.type,
    ...(param.description ? { description: param.description } : {}),
    name: param.name,
    in: param.in,
    ...(param.in === "path" ? { required: true } : {}),
  };
}

function bodyParameter(body: NonNullable<OpenApiOperation["body"]>, schemas: OpenApiSchemaBuilder): OpenApiDocument {
  return {
    name: "body",
    in: "body",
    ...(body.required ? { required: true } : {}),
    schema: schemas.schemaFor(body.payload),
  };
}

const FNV_OFFSET_BASIS = 0xcbf29ce484222325n;
const FNV_PRIME = 0x100000001b3n;

/**
 * Hashes text with 64-bit FNV-1, and returns the first six bytes in URL-safe base64. Source: parameters.go base64Hash.
 */
function shortHash(text: string): string {
  let hash = FNV_OFFSET_BASIS;
  for (const byte of Buffer.from(text, "utf8")) hash = BigInt.asUintN(64, hash * FNV_PRIME) ^ BigInt(byte);
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(hash);
  return bytes.subarray(0, 6).toString("base64").replaceAll("+", "-").replaceAll("/", "_");
}

/** Deduplicates common parameters into references. Source: kube-openapi pkg/builder collectSharedParameters. */
class SharedParameters {
  private readonly keysByJson = new Map<string, string>();
  private readonly parametersByKey = new Map<string, OpenApiDocument>();

  /** Registers a parameter and returns a reference to it. A parameter that must stay inline is returned unchanged. */
  toReference(param: OpenApiDocument): OpenApiDocument {
    const { name, in: location } = param as { name: string; in: string };
    const ref = (param.schema as { $ref?: string } | undefined)?.$ref;
    const isKindSpecific = location === "body" && !ref?.startsWith("#/definitions/io.k8s.apimachinery");
    // Older kubectl versions detect features by looking for these parameters inline.
    const isUsedForDetection = location === "query" && (name === "fieldValidation" || name === "dryRun");
    if (isKindSpecific || name === "name" || isUsedForDetection) return param;

    const text = JSON.stringify(param);
    let key = this.keysByJson.get(text);
    if (key === undefined) {
      key = `${name}-${shortHash(text)}`;
      this.keysByJson.set(text, key);
      this.parametersByKey.set(key, param);
    }
    return { $ref: `#/parameters/${key}` };
  }

  toDocument(): OpenApiDocument {
    return Object.fromEntries([...this.parametersByKey].sort(byEntryKey));
  }
}

/**
 * Orders the keys `group`, `version` and `kind` as upstream does. They are normally alphabetical, because upstream's
 * aggregator decodes each document into Go maps. The aggregator's own API group is the exception, and keeps the order
 * of the Go struct.
 */
const orderGvkKeys = ({ group, version, kind }: NonNullable<OpenApiOperation["gvk"]>): OpenApiDocument =>
  group === "apiregistration.k8s.io" ? { group, version, kind } : { group, kind, version };

function buildOperation(
  route: OpenApiOperation,
  ownParams: readonly Param[],
  schemas: OpenApiSchemaBuilder,
  shared: SharedParameters,
): OpenApiDocument {
  const { id, tag } = operationId(route);
  const responses: OpenApiDocument = {};
  for (const { code, description, payload } of route.responses)
    responses[code] = { description, schema: schemas.schemaFor(payload) };
  responses["401"] = { description: "Unauthorized" };

  const parameters = ownParams.map(buildParameter);
  // Insert the body parameter at its alphabetical position.
  if (route.body) {
    const index = ownParams.findIndex((param) => param.name > "body");
    parameters.splice(index < 0 ? parameters.length : index, 0, bodyParameter(route.body, schemas));
  }

  return {
    description: route.description,
    ...(route.consumes.length ? { consumes: route.consumes } : {}),
    produces: route.produces,
    schemes: ["https"],
    tags: [tag],
    operationId: id,
    ...(parameters.length ? { parameters: parameters.map((document) => shared.toReference(document)) } : {}),
    responses,
    ...(route.action ? { "x-kubernetes-action": route.action } : {}),
    ...(route.gvk ? { "x-kubernetes-group-version-kind": orderGvkKeys(route.gvk) } : {}),
  };
}

/** Builds the OpenAPI v2 (Swagger 2.0) document for the given routes. Source: kube-openapi pkg/builder. */
export function buildDocumentV2(routes: readonly OpenApiOperation[], schemas: OpenApiSchemaBuilder): OpenApiDocument {
  const shared = new SharedParameters();
  const paths = buildPaths(
    routes,
    (route, ownParams) => buildOperation(route, ownParams, schemas, shared),
    (param) => shared.toReference(buildParameter(param)),
  );
  return {
    swagger: "2.0",
    info: buildInfo(schemas),
    paths,
    definitions: schemas.toDocument(),
    parameters: shared.toDocument(),
    securityDefinitions: {
      BearerToken: { description: "Bearer Token authentication", type: "apiKey", name: "authorization", in: "header" },
    },
    security: [{ BearerToken: [] }],
  };
}
