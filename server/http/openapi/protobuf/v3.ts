import type { FieldType, Messages } from "./encode.js";
import { messageType, operationFields, orBool, orReference, repeated, validationFields } from "./fields.js";

const orRef = (name: string): FieldType => orReference(messageType(name), "Reference");

const schema = orRef("Schema");
/** The encoding of a schema's `items`: an ItemsItem message, which holds the schema in field 1. */
const itemsItem: FieldType = { pick: () => ({ field: 1, type: schema }) };
/**
 * The encoding of a schema's `default`. Only scalars are supported: an object becomes an empty message, as upstream.
 */
const defaultType: FieldType = {
  pick: (value) => {
    if (typeof value === "number") return { field: 1, type: "double" };
    if (typeof value === "boolean") return { field: 2, type: "bool" };
    return typeof value === "string" ? { field: 3, type: "string" } : { field: 3, type: "nothing" };
  },
};

/**
 * The messages of openapi.v3 that mockube's documents contain. Each field is `[field number, type]`. Source:
 * gnostic-models openapiv3/OpenAPIv3.proto.
 */
export const V3_MESSAGES: Messages = {
  Document: {
    fields: {
      openapi: [1, "string"],
      info: [2, messageType("Info")],
      paths: [4, messageType("Paths")],
      components: [5, messageType("Components")],
    },
    extensions: 9,
  },
  Info: { fields: { title: [1, "string"], version: [6, "string"] }, extensions: 7 },
  Paths: { fields: {}, extensions: 2, rest: [1, messageType("PathItem")] },
  PathItem: {
    fields: {
      ...operationFields(4),
      parameters: [13, repeated(orRef("Parameter"))],
    },
    extensions: 14,
  },
  Operation: {
    fields: {
      tags: [1, repeated("string")],
      description: [3, "string"],
      operationId: [5, "string"],
      parameters: [6, repeated(orRef("Parameter"))],
      requestBody: [7, orRef("RequestBody")],
      responses: [8, messageType("Responses")],
    },
    extensions: 13,
  },
  Parameter: {
    fields: {
      name: [1, "string"],
      in: [2, "string"],
      description: [3, "string"],
      required: [4, "bool"],
      schema: [10, schema],
    },
    extensions: 14,
  },
  RequestBody: {
    fields: { description: [1, "string"], content: [2, messageType("MediaTypes")], required: [3, "bool"] },
    extensions: 4,
  },
  MediaTypes: { fields: {}, rest: [1, messageType("MediaType")] },
  MediaType: { fields: { schema: [1, schema] }, extensions: 5 },
  Responses: { fields: { default: [1, orRef("Response")] }, extensions: 3, rest: [2, orRef("Response")] },
  Response: { fields: { description: [1, "string"], content: [3, messageType("MediaTypes")] }, extensions: 5 },
  Reference: { fields: { $ref: [1, "string"] } },
  Components: {
    fields: { schemas: [1, messageType("Schemas")], securitySchemes: [7, messageType("SecuritySchemes")] },
    extensions: 10,
  },
  Schemas: { fields: {}, rest: [1, schema] },
  Properties: { fields: {}, rest: [1, schema] },
  SecuritySchemes: { fields: {}, rest: [1, orRef("SecurityScheme")] },
  SecurityScheme: {
    fields: { type: [1, "string"], description: [2, "string"], name: [3, "string"], in: [4, "string"] },
    extensions: 9,
  },
  Schema: {
    fields: {
      nullable: [1, "bool"],
      example: [7, "any"],
      title: [9, "string"],
      ...validationFields(10),
      type: [25, "string"],
      allOf: [26, repeated(schema)],
      oneOf: [27, repeated(schema)],
      anyOf: [28, repeated(schema)],
      not: [29, messageType("Schema")],
      items: [30, itemsItem],
      properties: [31, messageType("Properties")],
      additionalProperties: [32, orBool(schema)],
      default: [33, defaultType],
      description: [34, "string"],
      format: [35, "string"],
    },
    extensions: 36,
  },
};
