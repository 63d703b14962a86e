/** Builds the OpenAPI operations and schema definitions of custom resources. */
import { ALL_VERBS, type Kind } from "../../../api/kinds/kind.js";
import type { CustomSchema } from "../../../api/kinds/schema/schema.js";
import { CODES, type OpenApiDocument, type OpenApiOperation, type Param, type Payload } from "./model.js";
import { metaParams, type ParamText, pathParam, prettyParam } from "./options.js";
import type { Schemas, SchemaText } from "./schemas.js";

const META = "io.k8s.apimachinery.pkg.apis.meta.v1";
const MEDIA_TYPES: readonly string[] = ["application/json", "application/yaml"];
const PATCH_TYPES: readonly string[] = [
  "application/json-patch+json",
  "application/merge-patch+json",
  "application/apply-patch+yaml",
];

const CONVENTIONS = "https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md";

const listKind = (kind: Kind): string => kind.listKind ?? `${kind.kind}List`;
/**
 * Returns the OpenAPI definition name of a kind's list, by replacing the last segment of the kind's own definition
 * name.
 */
const listName = (kind: Kind): string => kind.schema.name.replace(/[^.]+$/, listKind(kind));

interface CustomOperation
  extends Pick<OpenApiOperation, "path" | "method" | "action" | "verb" | "noun" | "description" | "params" | "body"> {
  readonly response: Payload;
  readonly codes: readonly number[];
}

/**
 * Returns a custom resource's published operations, which are a subset of those served. Source: apiextensions
 * pkg/controller/openapi/builder generateBuilder.
 */
export function customRoutes(kind: Kind, text: ParamText): OpenApiOperation[] {
  const result: OpenApiOperation[] = [];
  const kindPayload: Payload = { ref: kind.schema.name };
  const list: Payload = { ref: listName(kind) };
  const status: Payload = { ref: `${META}.Status` };
  const scopePrefix = kind.namespaced ? "Namespaced" : "";
  const root = `/apis/${kind.group}/${kind.version}`;
  const scopeParams = kind.namespaced ? [pathParam("namespace", text("request", "namespace"))] : [];
  const collection = kind.namespaced ? `${root}/namespaces/{namespace}/${kind.resource}` : `${root}/${kind.resource}`;
  const verbs = kind.verbs ?? ALL_VERBS;
  const itemParams = [...scopeParams, pathParam("name", `name of the ${kind.kind}`)];
  const resourceVersion: Param = {
    name: "resourceVersion",
    in: "query",
    type: "string",
    description: text("ListOptions", "resourceVersion"),
  };
  const gvk = { group: kind.group, version: kind.version, kind: kind.kind };
  const addOperation = ({ params, response, codes, ...operation }: CustomOperation): void => {
    result.push({
      ...operation,
      params: [prettyParam(text), ...params],
      consumes: operation.method === "patch" ? PATCH_TYPES : MEDIA_TYPES,
      produces: MEDIA_TYPES,
      responses: codes.map((code) => ({ code, description: CODES[code] ?? "", payload: response })),
      gvk,
    });
  };
  const listParams = metaParams("ListOptions", text);
  const article = /^[aeiou]/i.test(kind.kind) ? "an" : "a";
  const objectBody = { payload: kindPayload, required: true };
  const patchBody = { payload: { ref: `${META}.Patch` }, required: true };
  const listDescription = `list objects of kind ${kind.kind}`;
  if (verbs.includes("list")) {
    const listing = {
      method: "get",
      action: "list",
      verb: "list",
      description: listDescription,
      response: list,
      codes: [200],
    } as const;
    if (kind.namespaced)
      addOperation({
        ...listing,
        path: `${root}/${kind.resource}`,
        noun: `${kind.kind}ForAllNamespaces`,
        params: listParams,
      });
    addOperation({
      ...listing,
      path: collection,
      noun: scopePrefix + kind.kind,
      params: [...listParams, ...scopeParams],
    });
  }
  addOperation({
    path: collection,
    method: "post",
    action: "post",
    verb: "create",
    noun: scopePrefix + kind.kind,
    description: `create ${article} ${kind.kind}`,
    params: [...metaParams("CreateOptions", text), ...scopeParams],
    response: kindPayload,
    codes: [200, 201, 202],
    body: objectBody,
  });
  addOperation({
    path: collection,
    method: "delete",
    action: "deletecollection",
    verb: "delete",
    noun: `Collection${scopePrefix}${kind.kind}`,
    description: `delete collection of ${kind.kind}`,
    params: [...listParams, ...scopeParams],
    response: status,
    codes: [200],
  });
  // Adds GET, PUT and PATCH for a subresource, or for the object itself if `subresource` is empty.
  const addItemRoutes = (subresource: string, response: Payload, body: OpenApiOperation["body"]): void => {
    const path = `${collection}/{name}${subresource && `/${subresource}`}`;
    const noun = scopePrefix + kind.kind + subresource.charAt(0).toUpperCase() + subresource.slice(1);
    const subject = `${subresource ? `${subresource} of ` : ""}the specified ${kind.kind}`;
    const commonFields = { path, noun, response };
    const updateParams = [...metaParams("UpdateOptions", text), ...itemParams];
    const patchParams = [...metaParams("PatchOptions", text), ...itemParams];
    addOperation({
      ...commonFields,
      method: "get",
      action: "get",
      verb: "read",
      description: `read ${subject}`,
      params: [resourceVersion, ...itemParams],
      codes: [200],
    });
    addOperation({
      ...commonFields,
      method: "put",
      action: "put",
      verb: "replace",
      description: `replace ${subject}`,
      params: updateParams,
      codes: [200, 201],
      body,
    });
    addOperation({
      ...commonFields,
      method: "patch",
      action: "patch",
      verb: "patch",
      description: `partially update ${subject}`,
      params: patchParams,
      codes: [200],
      body: patchBody,
    });
  };
  addItemRoutes("", kindPayload, objectBody);
  addOperation({
    path: `${collection}/{name}`,
    method: "delete",
    action: "delete",
    verb: "delete",
    noun: scopePrefix + kind.kind,
    description: `delete ${article} ${kind.kind}`,
    params: [...metaParams("DeleteOptions", text), ...itemParams],
    response: status,
    codes: [200, 202],
    body: { payload: { ref: `${META}.DeleteOptions` }, required: false },
  });
  if (kind.status) addItemRoutes("status", kindPayload, objectBody);
  const scale: Payload = { ref: "io.k8s.api.autoscaling.v1.Scale" };
  if (kind.scale) addItemRoutes("scale", scale, { payload: scale, required: true });
  return result;
}

/** Adds the definitions of a custom kind and its list to `schemas`. */
export function defineCustom(
  kind: Kind,
  { name, structural }: CustomSchema,
  schemas: Schemas,
  version: 2 | 3,
  text: SchemaText,
): void {
  const selectable = Object.keys(kind.selectable ?? {});
  const extensions = (name: string): OpenApiDocument => ({
    "x-kubernetes-group-version-kind": [{ group: kind.group, kind: name, version: kind.version }],
    ...(selectable.length > 0
      ? { "x-kubernetes-selectable-fields": selectable.map((fieldPath) => ({ fieldPath })) }
      : {}),
  });
  const reference = (name: string, description: string): OpenApiDocument =>
    version === 2 ? { description, ...schemas.ref(name) } : { description, allOf: [schemas.ref(name)] };
  // Borrow the descriptions of `apiVersion` and `kind` from Pod. They are the same for all built-in kinds.
  const typeMeta = (): OpenApiDocument =>
    Object.fromEntries(
      ["apiVersion", "kind"].map((f) => [
        f,
        { ...optionalDescription(text.field("io.k8s.api.core.v1.Pod", f)), type: "string" },
      ]),
    );
  const metadata = {
    metadata: reference(`${META}.ObjectMeta`, `Standard object's metadata. More info: ${CONVENTIONS}#metadata`),
  };
  // The properties that are added to every schema marked x-kubernetes-embedded-resource.
  const embeddedProperties = (): OpenApiDocument => ({
    apiVersion: {
      description: `apiVersion defines the versioned schema of this representation of an object. More info: ${CONVENTIONS}#resources`,
      type: "string",
    },
    kind: {
      description: `kind is a string value representing the type of this object. In CamelCase. More info: ${CONVENTIONS}#types-kinds`,
      type: "string",
    },
    ...metadata,
  });

  const schema = structural?.props as OpenApiDocument | undefined;
  // If the schema accepts unknown fields, publish no properties, or kubectl would reject all unlisted fields.
  const acceptsUnknownFields = schema === undefined || (version === 2 && schema[PRESERVE_UNKNOWN_FIELDS] === true);
  const published = acceptsUnknownFields ? { type: "object" } : toPublishedSchema(schema, version, embeddedProperties);
  if (!acceptsUnknownFields)
    published.properties = sortKeys({
      ...(published.properties as OpenApiDocument | undefined),
      ...typeMeta(),
      ...metadata,
    });
  const kindRef = schemas.put(name, sortKeywords({ ...published, ...extensions(kind.kind) }));
  const items = { description: `List of ${kind.resource}. More info: ${CONVENTIONS}`, type: "array", items: kindRef };
  schemas.put(listName(kind), {
    description: `${listKind(kind)} is a list of ${kind.kind}`,
    type: "object",
    required: ["items"],
    properties: sortKeys({
      ...typeMeta(),
      items,
      metadata: reference(`${META}.ListMeta`, `Standard list metadata. More info: ${CONVENTIONS}#types-kinds`),
    }),
    ...extensions(listKind(kind)),
  });
}

const optionalDescription = (description: string | undefined): OpenApiDocument => (description ? { description } : {});
const PRESERVE_UNKNOWN_FIELDS = "x-kubernetes-preserve-unknown-fields";
const EMBEDDED_RESOURCE = "x-kubernetes-embedded-resource";

/** Keywords of a structural schema that are published, in the order of kube-openapi's struct. */
const KEYWORDS = new Set(
  `description type nullable format title default maximum exclusiveMaximum minimum exclusiveMinimum maxLength minLength pattern maxItems minItems uniqueItems
  multipleOf enum maxProperties minProperties required items allOf oneOf anyOf not properties additionalProperties example`.split(
    /\s+/,
  ),
);
/** The sort key of each keyword: its zero-padded position, which sorts before the name of any extension. */
const KEYWORD_ORDER = new Map([...KEYWORDS].map((keyword, i) => [keyword, String(i).padStart(2, "0")]));

/** Sorts the keys of a map, as Go writes them. */
const sortKeys = (map: OpenApiDocument, sortKey = (key: string): string => key): OpenApiDocument =>
  Object.fromEntries(Object.entries(map).sort(([a], [b]) => (sortKey(a) < sortKey(b) ? -1 : 1)));
const sortKeywords = (schema: OpenApiDocument): OpenApiDocument =>
  sortKeys(schema, (key) => KEYWORD_ORDER.get(key) ?? key);
const ONLY_V3 = new Set(["allOf", "oneOf", "anyOf", "not", "nullable", "default"]);

/**
 * Converts a structural schema for publishing. For v2, it drops what OpenAPI 2 or kubectl does not support. Source:
 * apiextensions pkg/controller/openapi/v2 ToStructuralOpenAPIV2.
 */
function toPublishedSchema(
  schema: OpenApiDocument,
  version: 2 | 3,
  embeddedProperties: () => OpenApiDocument,
): OpenApiDocument {
  const result: OpenApiDocument = {};
  const publishAll = (map: unknown): OpenApiDocument =>
    Object.fromEntries(
      Object.entries(map as Record<string, OpenApiDocument>).map(([key, document]) => [
        key,
        toPublishedSchema(document, version, embeddedProperties),
      ]),
    );
  for (const [key, value] of Object.entries(schema)) {
    if (!(KEYWORDS.has(key) || key.startsWith("x-kubernetes-")) || (version === 2 && ONLY_V3.has(key))) continue;
    if (key === "properties") result[key] = publishAll(value);
    else if ((key === "items" || key === "additionalProperties") && typeof value === "object" && value !== null)
      result[key] = toPublishedSchema(value as OpenApiDocument, version, embeddedProperties);
    else result[key] = value;
  }
  if (version === 3 && schema["x-kubernetes-int-or-string"] === true && !schema.anyOf && !schema.allOf)
    result.anyOf = [{ type: "integer" }, { type: "string" }];
  if (version === 2) restrictForV2(schema, result);
  if (schema[EMBEDDED_RESOURCE] === true && !(version === 2 && schema[PRESERVE_UNKNOWN_FIELDS] === true)) {
    result.properties = sortKeys({ ...(result.properties as OpenApiDocument | undefined), ...embeddedProperties() });
    result.required = [...new Set([...((result.required as string[] | undefined) ?? []), "kind", "apiVersion"])];
  }
  return sortKeywords(result);
}

/** Removes the parts of `result` that v2 cannot express for nullable values and values that preserve unknown fields. */
function restrictForV2(schema: OpenApiDocument, result: OpenApiDocument): void {
  if (schema.nullable === true || schema[PRESERVE_UNKNOWN_FIELDS] === true) {
    delete result.items;
    delete result.properties;
  }
  // Omit the type: kubectl cannot read an array without `items`, or an object that preserves unknown fields.
  if (
    schema.nullable === true ||
    (result.items === undefined && schema.type === "array") ||
    (schema[PRESERVE_UNKNOWN_FIELDS] === true && schema.type === "object")
  )
    delete result.type;
  // v2 cannot express null, so nullable properties are not listed as required.
  const nullableProperties = Object.entries(
    (schema.properties as Record<string, OpenApiDocument> | undefined) ?? {},
  ).filter(([, document]) => document.nullable === true);
  const required = ((schema.required as string[] | undefined) ?? []).filter(
    (name) => !nullableProperties.some(([n]) => n === name),
  );
  if (required.length) result.required = required;
  else delete result.required;
}
