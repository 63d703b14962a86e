import { buildPaths, type OpenApiDocument, type OpenApiOperation, operationId, type Param } from "./model.js";
import type { OpenApiSchemaBuilder } from "./schemas.js";

export const buildInfo = ({ release }: OpenApiSchemaBuilder): OpenApiDocument => ({
  title: "Kubernetes",
  version: release.version,
});
const CUSTOM_INFO: OpenApiDocument = { title: "Kubernetes CRD Swagger", version: "v0.1.0" };
const SECURITY: OpenApiDocument = {
  BearerToken: { type: "apiKey", description: "Bearer Token authentication", name: "authorization", in: "header" },
};

const buildContent = (types: readonly string[], schema: OpenApiDocument): OpenApiDocument =>
  Object.fromEntries([...types].sort().map((type) => [type, { schema }]));

function buildParameter(param: Param): OpenApiDocument {
  return {
    name: param.name,
    in: param.in,
    ...(param.description ? { description: param.description } : {}),
    ...(param.in === "path" ? { required: true } : {}),
    schema: { type: param.type, uniqueItems: true },
  };
}

function buildOperation(
  route: OpenApiOperation,
  ownParams: readonly Param[],
  schemas: OpenApiSchemaBuilder,
): OpenApiDocument {
  const { id, tag } = operationId(route);
  const responses: OpenApiDocument = {};
  for (const { code, description, payload } of route.responses)
    responses[code] = { description, content: buildContent(route.produces, schemas.schemaFor(payload)) };
  responses["401"] = { description: "Unauthorized" };
  const { body, action, gvk } = route;
  const operation: OpenApiDocument = { tags: [tag], description: route.description, operationId: id };
  if (ownParams.length > 0) operation.parameters = ownParams.map(buildParameter);
  if (body) {
    operation.requestBody = {
      content: buildContent(route.consumes, schemas.schemaFor(body.payload)),
      ...(body.required ? { required: true } : {}),
    };
  }
  operation.responses = responses;
  if (action) operation["x-kubernetes-action"] = action;
  if (gvk) operation["x-kubernetes-group-version-kind"] = { group: gvk.group, version: gvk.version, kind: gvk.kind };
  return operation;
}

/**
 * Builds a group version's OpenAPI 3.0 document. Documents for custom resources have a different title and no security
 * section. Source: kube-openapi pkg/builder3.
 */
export function buildDocumentV3(
  routes: readonly OpenApiOperation[],
  schemas: OpenApiSchemaBuilder,
  isCustomResource = false,
): OpenApiDocument {
  const paths = buildPaths(routes, (route, ownParams) => buildOperation(route, ownParams, schemas), buildParameter);
  const definitions = schemas.toDocument();
  return {
    openapi: "3.0.0",
    info: isCustomResource ? CUSTOM_INFO : buildInfo(schemas),
    paths,
    components: {
      ...(Object.keys(definitions).length ? { schemas: definitions } : {}),
      ...(isCustomResource ? {} : { securitySchemes: SECURITY }),
    },
  };
}
