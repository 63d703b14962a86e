/**
 * Encodes an OpenAPI document in the protobuf format of Google's gnostic library. The tables in v2.ts and v3.ts map
 * JSON keys to protobuf fields.
 */
import { emitYaml } from "../../../codec/yaml-out.js";
import type { OpenApiDocument } from "../model.js";
import { OpenApiWriter } from "./wire.js";

/**
 * How a JSON value is encoded, if it is not a scalar:
 * - `any`: a message with the value as YAML
 * - `message`: the named message
 * - `list`: a repeated field
 * - `pick`: a oneof, whose field depends on the value
 * - `nothing`: omitted
 */
export type FieldType =
  | "string"
  | "bool"
  | "int"
  | "double"
  | "any"
  | "nothing"
  | { readonly message: string }
  | { readonly list: FieldType }
  | { readonly pick: (value: unknown) => { readonly field: number; readonly type: FieldType } };

/** Maps the keys of a JSON object to the fields of a gnostic message. */
export interface MessageType {
  readonly fields: Readonly<Record<string, readonly [fieldNumber: number, type: FieldType]>>;
  /** The number of the field that stores the keys that start with "x-". */
  readonly extensions?: number;
  /** For a message that represents a map: the field that stores all other keys, as map entries. */
  readonly rest?: readonly [fieldNumber: number, valueType: FieldType];
}

export type Messages = Readonly<Record<string, MessageType>>;

/** Encodes a document as the named message. Throws on an unknown key, which is a bug in mockube. */
export function encode(messages: Messages, name: string, value: unknown): Buffer {
  const writer = new OpenApiWriter();
  writeMessage(messages, writer, name, value);
  return writer.finish();
}

function writeMessage(messages: Messages, writer: OpenApiWriter, name: string, value: unknown): void {
  const type = messages[name];
  if (!type) throw new Error(`no message ${name}`);

  const fields: { readonly fieldNumber: number; write(): void }[] = [];
  for (const [key, entry] of Object.entries(value as OpenApiDocument)) {
    if (entry === undefined) continue;
    const known = Object.hasOwn(type.fields, key) ? type.fields[key] : undefined;
    const { extensions, rest } = type;
    if (known) {
      const [fieldNumber, fieldType] = known;
      fields.push({ fieldNumber, write: () => writeField(messages, writer, fieldNumber, fieldType, entry) });
    } else if (extensions !== undefined && key.startsWith("x-")) {
      const writeEntry = (): void => writeMapEntry(messages, writer, key, "any", entry);
      fields.push({ fieldNumber: extensions, write: () => writer.nested(extensions, writeEntry) });
    } else if (rest) {
      const [fieldNumber, valueType] = rest;
      const writeEntry = (): void => writeMapEntry(messages, writer, key, valueType, entry);
      fields.push({ fieldNumber, write: () => writer.nested(fieldNumber, writeEntry) });
    } else throw new Error(`${name} has no field ${key}`);
  }

  // Write the fields in order of field number, as Go does.
  fields.sort((a, b) => a.fieldNumber - b.fieldNumber);
  for (const field of fields) field.write();
}

/** Writes a map entry, with the key in field 1 and the value in field 2. */
function writeMapEntry(messages: Messages, writer: OpenApiWriter, key: string, type: FieldType, value: unknown): void {
  writer.string(1, key);
  writeField(messages, writer, 2, type, value);
}

/** The number of the `yaml` field in gnostic's `Any` message. */
const ANY_YAML_FIELD = 2;

function writeField(messages: Messages, writer: OpenApiWriter, field: number, type: FieldType, value: unknown): void {
  if (type === "nothing") return;
  if (type === "string") writer.string(field, String(value));
  else if (type === "bool") writer.bool(field, value === true);
  else if (type === "int") writer.int(field, Number(value));
  else if (type === "double") writer.double(field, Number(value));
  else if (type === "any") writer.nested(field, () => writer.string(ANY_YAML_FIELD, formatYaml(value)));
  else if ("message" in type) writer.nested(field, () => writeMessage(messages, writer, type.message, value));
  else if ("list" in type) for (const item of value as unknown[]) writeField(messages, writer, field, type.list, item);
  else {
    const picked = type.pick(value);
    writer.nested(field, () => writeField(messages, writer, picked.field, picked.type, value));
  }
}

/** Strings that YAML reads as a boolean or null unless they are quoted. */
const AMBIGUOUS = /^(y|n|yes|no|on|off|true|false|null|~)$/i;

/** Formats a value as block-style YAML with a trailing newline. This is how gnostic stores untyped values. */
export function formatYaml(value: unknown, indent = ""): string {
  if (Array.isArray(value)) {
    if (value.length === 0) return `${indent}[]\n`;
    // Render each item one level deeper, then replace the extra indentation of its first line with "- ".
    return value.map((item) => `${indent}- ${formatYaml(item, `${indent}  `).slice(indent.length + 2)}`).join("");
  }
  if (typeof value === "object" && value !== null) {
    const entries = Object.entries(value).filter(([, value]) => value !== undefined);
    if (entries.length === 0) return `${indent}{}\n`;
    return entries
      .map(([key, value]) => {
        const isNonEmptyCollection = typeof value === "object" && value !== null && Object.keys(value).length > 0;
        const label = `${indent}${formatYamlScalar(key)}:`;
        return label + (isNonEmptyCollection ? `\n${formatYaml(value, `${indent}  `)}` : ` ${formatYaml(value)}`);
      })
      .join("");
  }
  return `${indent}${formatYamlScalar(value)}\n`;
}

function formatYamlScalar(value: unknown): string {
  if (typeof value !== "string") return JSON.stringify(value);
  const isSafeUnquoted = /^[A-Za-z_/$][\w./$+,-]*$/.test(value) && !AMBIGUOUS.test(value);
  return isSafeUnquoted ? value : emitYaml(value).trimEnd();
}
