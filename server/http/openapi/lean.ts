/**
 * Reduces a v3 document to what kubectl and Helm need for installing. They parse the whole document again for every
 * object, which takes far longer than the object's request.
 */
import type { OpenApiDocument } from "./model.js";
import type { RenderedDocument } from "./rendered.js";

interface PathItem {
  readonly patch?: { readonly parameters?: readonly { readonly name: string }[] };
}

const leanDocuments = new WeakMap<RenderedDocument, RenderedDocument>();

const withoutDescriptions = (key: string, value: unknown): unknown => (key === "description" ? undefined : value);

/** Clients read from a kind's PATCH operation whether the server validates fields, and which patches it accepts. */
function keepPatchOperations(paths: Record<string, PathItem>): OpenApiDocument {
  return Object.fromEntries(
    Object.entries(paths).flatMap(([path, { patch }]) => {
      const parameters = patch?.parameters?.filter(({ name }) => name === "fieldValidation");
      return patch ? [[path, { patch: { ...patch, parameters, responses: undefined } }]] : [];
    }),
  );
}

export function toLeanDocument(full: RenderedDocument): RenderedDocument {
  return leanDocuments.getOrInsertComputed(full, () => {
    const document = JSON.parse(full.json.toString());
    // For a patch, kubectl then takes the schemas from the v2 document, which it parses only once.
    const lean = { ...document, paths: keepPatchOperations(document.paths), components: {} };
    return { ...full, json: Buffer.from(JSON.stringify(lean, withoutDescriptions)) };
  });
}
