/**
 * The protobuf messages of openapi.v2 that mockube's documents contain. `fields` maps each JSON key to a field number
 * and a type. `extensions` is the field for keys that start with "x-", and `rest` is the field for all other keys.
 * `pick` chooses the field of a oneof. Source: gnostic-models openapiv2/OpenAPIv2.proto.
 */
import type { FieldType, Messages, MessageType } from "./encode.js";
import { messageType, operationFields, orBool, orReference, repeated, validationFields } from "./fields.js";

const schema = messageType("Schema");

/**
 * Defines the message for a query parameter or a path parameter. The two messages have the same fields, but the field
 * numbers after `name` differ by `shift`.
 */
const nonBodyParameterMessage = (shift: number): MessageType => ({
  fields: {
    required: [1, "bool"],
    in: [2, "string"],
    description: [3, "string"],
    name: [4, "string"],
    type: [5 + shift, "string"],
    format: [6 + shift, "string"],
    uniqueItems: [19 + shift, "bool"],
  },
  extensions: 22 + shift,
});

const nonBodyParameter: FieldType = {
  pick: (value) =>
    (value as { in?: string }).in === "path"
      ? { field: 4, type: messageType("PathParameter") }
      : { field: 3, type: messageType("QueryParameter") },
};
const parameter: FieldType = {
  pick: (value) =>
    (value as { in?: string }).in === "body"
      ? { field: 1, type: messageType("BodyParameter") }
      : { field: 2, type: nonBodyParameter },
};
const parameters = repeated(orReference(parameter, "JsonReference"));
const schemaItem: FieldType = { pick: () => ({ field: 1, type: schema }) };
/** A wrapper message with one repeated field. The JSON value may be a single item or an array. */
const oneOrMore = (type: FieldType): FieldType => ({
  pick: (value) => ({ field: 1, type: Array.isArray(value) ? repeated(type) : type }),
});
const apiKey: FieldType = { pick: () => ({ field: 2, type: messageType("ApiKeySecurity") }) };

export const V2_MESSAGES: Messages = {
  Document: {
    fields: {
      swagger: [1, "string"],
      info: [2, messageType("Info")],
      paths: [8, messageType("Paths")],
      definitions: [9, messageType("Definitions")],
      parameters: [10, messageType("ParameterDefinitions")],
      security: [12, repeated(messageType("SecurityRequirement"))],
      securityDefinitions: [13, messageType("SecurityDefinitions")],
    },
    extensions: 16,
  },
  Info: { fields: { title: [1, "string"], version: [2, "string"] }, extensions: 7 },
  Paths: { fields: {}, extensions: 1, rest: [2, messageType("PathItem")] },
  PathItem: {
    fields: {
      ...operationFields(2),
      parameters: [9, parameters],
    },
    extensions: 10,
  },
  Operation: {
    fields: {
      tags: [1, repeated("string")],
      description: [3, "string"],
      operationId: [5, "string"],
      produces: [6, repeated("string")],
      consumes: [7, repeated("string")],
      parameters: [8, parameters],
      responses: [9, messageType("Responses")],
      schemes: [10, repeated("string")],
    },
    extensions: 13,
  },
  Responses: { fields: {}, extensions: 2, rest: [1, orReference(messageType("Response"), "JsonReference")] },
  Response: { fields: { description: [1, "string"], schema: [2, schemaItem] }, extensions: 5 },
  JsonReference: { fields: { $ref: [1, "string"], description: [2, "string"] } },
  BodyParameter: {
    fields: {
      description: [1, "string"],
      name: [2, "string"],
      in: [3, "string"],
      required: [4, "bool"],
      schema: [5, schema],
    },
    extensions: 6,
  },
  QueryParameter: nonBodyParameterMessage(1),
  PathParameter: nonBodyParameterMessage(0),
  ParameterDefinitions: { fields: {}, rest: [1, parameter] },
  Definitions: { fields: {}, rest: [1, schema] },
  Properties: { fields: {}, rest: [1, schema] },
  Schema: {
    fields: {
      $ref: [1, "string"],
      format: [2, "string"],
      title: [3, "string"],
      description: [4, "string"],
      default: [5, "any"],
      ...validationFields(6),
      additionalProperties: [21, orBool(schema)],
      type: [22, oneOrMore("string")],
      items: [23, oneOrMore(schema)],
      allOf: [24, repeated(schema)],
      properties: [25, messageType("Properties")],
      example: [30, "any"],
    },
    extensions: 31,
  },
  SecurityDefinitions: { fields: {}, rest: [1, apiKey] },
  ApiKeySecurity: {
    fields: { type: [1, "string"], name: [2, "string"], in: [3, "string"], description: [4, "string"] },
    extensions: 5,
  },
  SecurityRequirement: { fields: {}, rest: [1, oneOrMore("string")] },
};
