/** Builds the OpenAPI operations and schema definitions of custom resources. */

import { ALL_VERBS, type Kind } from "../../../api/kinds/kind.js";
import type { CustomSchema } from "../../../api/kinds/schema/schema.js";
import { compareValues } from "../../../api/machinery/compare.js";
import { setOwnProperty } from "../../../api/machinery/exact.js";
import { CUSTOM_PATCH_TYPES } from "../../pipeline/verbs/patch.js";
import { type OpenApiDocument, type OpenApiOperation, type Param, type Payload, STATUS_DESCRIPTIONS } from "./model.js";
import { metaParams, type ParamDescriptionLookup, pathParam, prettyParam } from "./options.js";
import type { OpenApiSchemaBuilder, SchemaDescriptions } from "./schemas.js";

const META = "io.k8s.apimachinery.pkg.apis.meta.v1";
const STATUS_PAYLOAD: Payload = { ref: `${META}.Status` };
const SCALE_PAYLOAD: Payload = { ref: "io.k8s.api.autoscaling.v1.Scale" };
const MEDIA_TYPES: readonly string[] = ["application/json", "application/yaml"];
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
export function customRoutes(kind: Kind, text: ParamDescriptionLookup): OpenApiOperation[] {
  const base = routeBaseOf(kind, text);
  const { objectPayload } = base;
  const operations = [
    ...listOperations(base),
    createOperation(base),
    deleteCollectionOperation(base),
    ...itemOperations(base, objectPayload),
    deleteOperation(base),
    ...(kind.status ? itemOperations(base, objectPayload, "status") : []),
    ...(kind.scale ? itemOperations(base, SCALE_PAYLOAD, "scale") : []),
  ];

  const gvk = { group: kind.group, version: kind.version, kind: kind.kind };
  return operations.map(({ params, response, codes, ...operation }) => ({
    ...operation,
    params: [prettyParam(text), ...params],
    consumes: operation.method === "patch" ? CUSTOM_PATCH_TYPES : MEDIA_TYPES,
    produces: MEDIA_TYPES,
    responses: codes.map((code) => ({ code, description: STATUS_DESCRIPTIONS[code] ?? "", payload: response })),
    gvk,
  }));
}

/** The parts that the operations of a custom resource have in common. */
interface CustomRouteBase {
  readonly kind: Kind;
  readonly text: ParamDescriptionLookup;
  readonly objectPayload: Payload;
  /** The end of an operation ID, such as `NamespacedWidget`. */
  readonly noun: string;
  /** The path of the collection across all namespaces. */
  readonly clusterPath: string;
  readonly collectionPath: string;
  /** The path parameters of the collection. */
  readonly scopeParams: readonly Param[];
  /** The path parameters of one object. */
  readonly itemParams: readonly Param[];
}

function routeBaseOf(kind: Kind, text: ParamDescriptionLookup): CustomRouteBase {
  const root = `/apis/${kind.group}/${kind.version}`;
  const clusterPath = `${root}/${kind.resource}`;
  const scopeParams = kind.namespaced ? [pathParam("namespace", text("request", "namespace"))] : [];
  return {
    kind,
    text,
    objectPayload: { ref: kind.schema.name },
    noun: kind.namespaced ? `Namespaced${kind.kind}` : kind.kind,
    clusterPath,
    collectionPath: kind.namespaced ? `${root}/namespaces/{namespace}/${kind.resource}` : clusterPath,
    scopeParams,
    itemParams: [...scopeParams, pathParam("name", `name of the ${kind.kind}`)],
  };
}

const withArticle = (noun: string): string => (/^[aeiou]/i.test(noun) ? `an ${noun}` : `a ${noun}`);

function listOperations({
  kind,
  text,
  noun,
  clusterPath,
  collectionPath,
  scopeParams,
}: CustomRouteBase): CustomOperation[] {
  if (!(kind.verbs ?? ALL_VERBS).includes("list")) return [];
  const listParams = metaParams("ListOptions", text);
  const list: CustomOperation = {
    method: "get",
    action: "list",
    verb: "list",
    description: `list objects of kind ${kind.kind}`,
    response: { ref: listName(kind) },
    codes: [200],
    path: collectionPath,
    noun,
    params: [...listParams, ...scopeParams],
  };
  if (!kind.namespaced) return [list];
  const listAllNamespaces = { ...list, path: clusterPath, noun: `${kind.kind}ForAllNamespaces`, params: listParams };
  return [listAllNamespaces, list];
}

function createOperation({
  kind,
  text,
  noun,
  collectionPath,
  scopeParams,
  objectPayload,
}: CustomRouteBase): CustomOperation {
  return {
    path: collectionPath,
    method: "post",
    action: "post",
    verb: "create",
    noun,
    description: `create ${withArticle(kind.kind)}`,
    params: [...metaParams("CreateOptions", text), ...scopeParams],
    response: objectPayload,
    codes: [200, 201, 202],
    body: { payload: objectPayload, required: true },
  };
}

function deleteCollectionOperation({
  kind,
  text,
  noun,
  collectionPath,
  scopeParams,
}: CustomRouteBase): CustomOperation {
  return {
    path: collectionPath,
    method: "delete",
    action: "deletecollection",
    verb: "delete",
    noun: `Collection${noun}`,
    description: `delete collection of ${kind.kind}`,
    params: [...metaParams("ListOptions", text), ...scopeParams],
    response: STATUS_PAYLOAD,
    codes: [200],
  };
}

function deleteOperation({ kind, text, noun, collectionPath, itemParams }: CustomRouteBase): CustomOperation {
  return {
    path: `${collectionPath}/{name}`,
    method: "delete",
    action: "delete",
    verb: "delete",
    noun,
    description: `delete ${withArticle(kind.kind)}`,
    params: [...metaParams("DeleteOptions", text), ...itemParams],
    response: STATUS_PAYLOAD,
    codes: [200, 202],
    body: { payload: { ref: `${META}.DeleteOptions` }, required: false },
  };
}

/** Returns GET, PUT and PATCH for an object, or for one of its subresources. */
function itemOperations(base: CustomRouteBase, payload: Payload, subresource = ""): CustomOperation[] {
  const { kind, text, collectionPath, itemParams } = base;
  const path = subresource ? `${collectionPath}/{name}/${subresource}` : `${collectionPath}/{name}`;
  const noun = base.noun + subresource.charAt(0).toUpperCase() + subresource.slice(1);
  const subject = `${subresource ? `${subresource} of ` : ""}the specified ${kind.kind}`;
  const commonFields = { path, noun, response: payload };
  const resourceVersion: Param = {
    name: "resourceVersion",
    in: "query",
    type: "string",
    description: text("ListOptions", "resourceVersion"),
  };
  return [
    {
      ...commonFields,
      method: "get",
      action: "get",
      verb: "read",
      description: `read ${subject}`,
      params: [resourceVersion, ...itemParams],
      codes: [200],
    },
    {
      ...commonFields,
      method: "put",
      action: "put",
      verb: "replace",
      description: `replace ${subject}`,
      params: [...metaParams("UpdateOptions", text), ...itemParams],
      codes: [200, 201],
      body: { payload, required: true },
    },
    {
      ...commonFields,
      method: "patch",
      action: "patch",
      verb: "patch",
      description: `partially update ${subject}`,
      params: [...metaParams("PatchOptions", text), ...itemParams],
      codes: [200],
      body: { payload: { ref: `${META}.Patch` }, required: true },
    },
  ];
}

/** Returns the properties `apiVersion` and `kind`. Their descriptions are Pod's, which all built-in kinds share. */
function typeMetaProperties(text: SchemaDescriptions): OpenApiDocument {
  const property = (field: string): OpenApiDocument => ({
    ...optionalDescription(text.field("io.k8s.api.core.v1.Pod", field)),
    type: "string",
  });
  return { apiVersion: property("apiVersion"), kind: property("kind") };
}

/** Adds the definitions of a custom kind and its list to `schemas`. */
export function defineCustom(
  kind: Kind,
  { name, structural }: CustomSchema,
  schemas: OpenApiSchemaBuilder,
  version: 2 | 3,
  text: SchemaDescriptions,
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
  const acceptsUnknownFields = schema === undefined || hidesProperties(schema, version);
  const published = acceptsUnknownFields ? { type: "object" } : toPublishedSchema(schema, version, embeddedProperties);
  if (!acceptsUnknownFields)
    published.properties = sortKeys({
      ...(published.properties as OpenApiDocument | undefined),
      ...typeMetaProperties(text),
      ...metadata,
    });
  const kindRef = schemas.addCustomDefinition(name, sortKeywords({ ...published, ...extensions(kind.kind) }));

  const items = { description: `List of ${kind.resource}. More info: ${CONVENTIONS}`, type: "array", items: kindRef };
  schemas.addCustomDefinition(listName(kind), {
    description: `${listKind(kind)} is a list of ${kind.kind}`,
    type: "object",
    required: ["items"],
    properties: sortKeys({
      ...typeMetaProperties(text),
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
const KEYWORD_ORDER = new Map([...KEYWORDS].map((keyword, i) => [keyword, i]));
/** Extensions come after all keywords. */
const positionOf = (key: string): number => KEYWORD_ORDER.get(key) ?? KEYWORDS.size;
const byKeyword = (a: string, b: string): number => positionOf(a) - positionOf(b) || compareValues(a, b);

/** Sorts the keys of a map, as Go writes them. */
function sortKeys(map: OpenApiDocument, compare: typeof byKeyword = compareValues): OpenApiDocument {
  const sorted: OpenApiDocument = {};
  for (const key of Object.keys(map).sort(compare)) setOwnProperty(sorted, key, map[key]);
  return sorted;
}
const sortKeywords = (schema: OpenApiDocument): OpenApiDocument => sortKeys(schema, byKeyword);
const ONLY_V3 = new Set(["allOf", "oneOf", "anyOf", "not", "nullable", "default"]);

function isPublishedKeyword(key: string, version: 2 | 3): boolean {
  if (version === 2 && ONLY_V3.has(key)) return false;
  return KEYWORDS.has(key) || key.startsWith("x-kubernetes-");
}

/** Whether a schema is published without properties, which in v2 is the case if it preserves unknown fields. */
const hidesProperties = (schema: OpenApiDocument, version: 2 | 3): boolean =>
  version === 2 && schema[PRESERVE_UNKNOWN_FIELDS] === true;

const isSubschema = (key: string, value: unknown): value is OpenApiDocument =>
  (key === "items" || key === "additionalProperties") && typeof value === "object" && value !== null;

/** Leaves out the constraints that would make kubectl reject null or unknown fields, which v2 cannot express. */
function readableInV2(schema: OpenApiDocument): OpenApiDocument {
  const { type, items, properties, required, ...others } = schema;
  const isNullable = schema.nullable === true;
  const showsContents = !isNullable && !hidesProperties(schema, 2);
  const isDescribed = type === "array" ? showsContents && items !== undefined : showsContents || type !== "object";
  const fields = properties as Record<string, OpenApiDocument | undefined> | undefined;
  const neverNull = (required as string[] | undefined)?.filter((name) => fields?.[name]?.nullable !== true) ?? [];
  return {
    ...others,
    ...(isDescribed && !isNullable && type !== undefined && { type }),
    ...(showsContents && items !== undefined && { items }),
    ...(showsContents && properties !== undefined && { properties }),
    ...(neverNull.length > 0 && { required: neverNull }),
  };
}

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
  const publishAll = (schemas: Record<string, OpenApiDocument>): OpenApiDocument => {
    const published: OpenApiDocument = {};
    for (const name in schemas)
      setOwnProperty(published, name, toPublishedSchema(schemas[name], version, embeddedProperties));
    return published;
  };
  const source = version === 2 ? readableInV2(schema) : schema;
  for (const key in source) {
    const value = source[key];
    if (!isPublishedKeyword(key, version)) continue;
    if (key === "properties") result[key] = publishAll(value as Record<string, OpenApiDocument>);
    else if (isSubschema(key, value)) result[key] = toPublishedSchema(value, version, embeddedProperties);
    else result[key] = value;
  }

  if (version === 3 && schema["x-kubernetes-int-or-string"] === true && !schema.anyOf && !schema.allOf)
    result.anyOf = [{ type: "integer" }, { type: "string" }];

  if (schema[EMBEDDED_RESOURCE] === true && !hidesProperties(schema, version)) {
    result.properties = sortKeys({ ...(result.properties as OpenApiDocument | undefined), ...embeddedProperties() });
    result.required = [...new Set([...((result.required as string[] | undefined) ?? []), "kind", "apiVersion"])];
  }
  return sortKeywords(result);
}
