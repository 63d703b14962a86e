/**
 * Builds a v3 document with only what kubectl and Helm need for installing. They parse the whole document again for every
 * object, which takes far longer than the object's request.
 */
import type { OpenApiDocument, OpenApiOperation } from "./model.js";

/** Clients read from a kind's PATCH operation whether the server validates fields, and which patches it accepts. */
function buildPatchOperation({ params, consumes, gvk }: OpenApiOperation): OpenApiDocument {
  const validation = params.filter(({ name }) => name === "fieldValidation");
  return {
    parameters: validation.map((param) => ({ name: param.name, in: param.in })),
    requestBody: { content: Object.fromEntries(consumes.map((type) => [type, {}])) },
    "x-kubernetes-group-version-kind": { group: gvk?.group, version: gvk?.version, kind: gvk?.kind },
  };
}

export function buildLeanDocument(routes: readonly OpenApiOperation[]): OpenApiDocument {
  const patches = routes.filter(({ method, path }) => method === "patch" && path.endsWith("/{name}"));
  const paths = Object.fromEntries(patches.map((route) => [route.path, { patch: buildPatchOperation(route) }]));
  // For a patch, kubectl then takes the schemas from the v2 document, which it parses only once.
  return { openapi: "3.0.0", paths, components: {} };
}
