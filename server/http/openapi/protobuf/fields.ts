/** Protobuf field definitions that the messages of OpenAPI v2 and v3 share. */
import { METHODS } from "../model.js";
import type { FieldType, MessageType } from "./encode.js";

type Fields = MessageType["fields"];

export const repeated = (type: FieldType): FieldType => ({ list: type });
export const messageType = (name: string): FieldType => ({ message: name });

const hasKey = (value: unknown, key: string): boolean => typeof value === "object" && value !== null && key in value;

/**
 * Defines a oneof that holds either a value of `type` in field 1, or a `$ref` in field 2. `reference` names the message
 * type of the `$ref`.
 */
export const orReference = (type: FieldType, reference: string): FieldType => ({
  pick: (value) => (hasKey(value, "$ref") ? { field: 2, type: messageType(reference) } : { field: 1, type }),
});

/** Defines a oneof that holds either a value of `type` in field 1, or a boolean in field 2. */
export const orBool = (type: FieldType): FieldType => ({
  pick: (value) => (typeof value === "boolean" ? { field: 2, type: "bool" } : { field: 1, type }),
});

/** Assigns consecutive field numbers. */
const numbered = (firstNumber: number, fields: readonly (readonly [key: string, type: FieldType])[]): Fields =>
  Object.fromEntries(fields.map(([key, type], i) => [key, [firstNumber + i, type]]));

/** Defines a path item's fields for its operations, one per HTTP method. */
export const operationFields = (firstNumber: number): Fields =>
  numbered(
    firstNumber,
    METHODS.map((method) => [method, messageType("Operation")]),
  );

/** Defines a schema's fields for its validation keywords, such as `maximum` and `pattern`. */
export const validationFields = (firstNumber: number): Fields =>
  numbered(firstNumber, [
    ["multipleOf", "double"],
    ["maximum", "double"],
    ["exclusiveMaximum", "bool"],
    ["minimum", "double"],
    ["exclusiveMinimum", "bool"],
    ["maxLength", "int"],
    ["minLength", "int"],
    ["pattern", "string"],
    ["maxItems", "int"],
    ["minItems", "int"],
    ["uniqueItems", "bool"],
    ["maxProperties", "int"],
    ["minProperties", "int"],
    ["required", repeated("string")],
    ["enum", repeated("any")],
  ]);
