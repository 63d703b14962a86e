/**
 * Reads typed values from JSON that a user may have written by hand. As in Go's encoding/json, field names are
 * case-insensitive, null counts as absent, and a value of the wrong type is an error.
 */

import { isRecord } from "../../../machinery/exact.js";
import { canonicalQuantity } from "../../../machinery/quantity.js";
import { canonicalTime } from "../../time.js";

/** Thrown when a value does not match its field's type, which invalidates the entire document. */
class UnmarshalTypeError extends Error {}

type JsonFields = Readonly<Record<string, unknown>>;

const isInt32 = (value: unknown): value is number => typeof value === "number" && value === (value | 0);
const isStringList = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((item) => typeof item === "string");
const isStringMap = (value: unknown): boolean => isRecord(value) && isStringList(Object.values(value));

/** Reads typed fields from a JSON object. Absent and null fields both yield undefined. */
export class JsonObjectReader {
  constructor(private readonly fields: JsonFields) {}

  /** Parses a JSON array. Returns undefined if the input is not one, or has a value of the wrong type. */
  static list<T>(text: string, readItem: (reader: JsonObjectReader) => T): T[] | undefined {
    return tryParse(text, (value) => (value === null ? [] : readItems(value, readItem)));
  }

  /** Parses a JSON object. Returns undefined if the input is not one, or has a value of the wrong type. */
  static object<T>(text: string, read: (reader: JsonObjectReader) => T): T | undefined {
    return tryParse(text, (value) => read(new JsonObjectReader(value === null ? {} : expectObject(value))));
  }

  private get(name: string): unknown {
    if (Object.hasOwn(this.fields, name)) return this.fields[name] ?? undefined;
    const matchingKey = Object.keys(this.fields).find((key) => key.toLowerCase() === name.toLowerCase());
    return matchingKey === undefined ? undefined : (this.fields[matchingKey] ?? undefined);
  }

  text(name: string): string | undefined {
    const value = this.get(name);
    if (value !== undefined && typeof value !== "string") throw new UnmarshalTypeError(name);
    return value;
  }

  /** Reads an int32 field. */
  int(name: string): number | undefined {
    const value = this.get(name);
    if (value === undefined || isInt32(value)) return value;
    throw new UnmarshalTypeError(name);
  }

  quantity(name: string): string | undefined {
    const value = this.get(name);
    if (value === undefined) return undefined;
    if (typeof value !== "string" && typeof value !== "number") throw new UnmarshalTypeError(name);
    return convertOrThrow(name, () => canonicalQuantity(String(value)));
  }

  /** Reads a metav1.Time field. Returns undefined if it is absent or Go's zero time. */
  time(name: string): string | undefined {
    const value = this.text(name);
    return value === undefined ? undefined : (convertOrThrow(name, () => canonicalTime(value)) ?? undefined);
  }

  object(name: string): JsonObjectReader | undefined {
    const value = this.get(name);
    return value === undefined ? undefined : new JsonObjectReader(expectObject(value));
  }

  list<T>(name: string, readItem: (reader: JsonObjectReader) => T): T[] | undefined {
    const value = this.get(name);
    return value === undefined ? undefined : readItems(value, readItem);
  }

  /** Reads a metav1.LabelSelector field. */
  selector(name: string): object | undefined {
    const reader = this.object(name);
    if (!reader) return undefined;
    const labels = reader.get("matchLabels");
    if (labels !== undefined && !isStringMap(labels)) throw new UnmarshalTypeError(name);
    const matchExpressions = reader.list("matchExpressions", (reader) => ({
      key: reader.text("key") ?? "",
      operator: reader.text("operator") ?? "",
      values: reader.texts("values"),
    }));
    return { matchLabels: labels, matchExpressions };
  }

  private texts(name: string): string[] | undefined {
    const value = this.get(name);
    if (value === undefined || isStringList(value)) return value;
    throw new UnmarshalTypeError(name);
  }
}

function convertOrThrow<T>(name: string, read: () => T): T {
  try {
    return read();
  } catch {
    throw new UnmarshalTypeError(name);
  }
}

function expectObject(value: unknown): JsonFields {
  if (!isRecord(value)) throw new UnmarshalTypeError();
  return value;
}

function readItems<T>(value: unknown, readItem: (reader: JsonObjectReader) => T): T[] {
  if (!Array.isArray(value)) throw new UnmarshalTypeError();
  return value.map((element) => readItem(new JsonObjectReader(element === null ? {} : expectObject(element))));
}

function tryParse<T>(text: string, read: (value: unknown) => T): T | undefined {
  try {
    return read(JSON.parse(text));
  } catch (error) {
    if (error instanceof UnmarshalTypeError || error instanceof SyntaxError) return undefined;
    throw error;
  }
}
