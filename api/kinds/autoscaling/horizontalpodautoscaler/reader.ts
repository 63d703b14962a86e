/**
 * Reads JSON that a user may have written by hand into typed values, as Go's encoding/json does: field names in any
 * case, null counts as absent, wrong types fail.
 */
import { canonicalQuantity } from "../../../machinery/quantity.js";
import { canonicalTime } from "../../time.js";

/** Thrown when a value does not match its field's type, which invalidates the entire document. */
class UnmarshalTypeError extends Error {}

type JsonFields = Readonly<Record<string, unknown>>;

const isFields = (v: unknown): v is JsonFields => typeof v === "object" && v !== null && !Array.isArray(v);

/** Reads typed fields from a JSON object. Absent and null fields both yield undefined. */
export class JsonObjectReader {
  constructor(private readonly fields: JsonFields) {}

  /** Parses a JSON array, or returns undefined if the input is not one. */
  static list<T>(text: string, item: (r: JsonObjectReader) => T): T[] | undefined {
    return attempt(text, (value) => (value === null ? [] : items(value, item)));
  }

  /** Parses a JSON object, or returns undefined if the input is not one. */
  static object<T>(text: string, read: (r: JsonObjectReader) => T): T | undefined {
    return attempt(text, (value) => read(new JsonObjectReader(value === null ? {} : fieldsOf(value))));
  }

  private get(name: string): unknown {
    if (Object.hasOwn(this.fields, name)) return this.fields[name] ?? undefined;
    const other = Object.keys(this.fields).find((key) => key.toLowerCase() === name.toLowerCase());
    return other === undefined ? undefined : (this.fields[other] ?? undefined);
  }

  text(name: string): string | undefined {
    const v = this.get(name);
    if (v !== undefined && typeof v !== "string") throw new UnmarshalTypeError(name);
    return v;
  }

  /** Reads an int32 field. */
  int(name: string): number | undefined {
    const v = this.get(name);
    if (v !== undefined && (typeof v !== "number" || v !== (v | 0))) throw new UnmarshalTypeError(name);
    return v;
  }

  quantity(name: string): string | undefined {
    const v = this.get(name);
    if (v === undefined) return undefined;
    if (typeof v !== "string" && typeof v !== "number") throw new UnmarshalTypeError(name);
    return readable(name, () => canonicalQuantity(String(v)));
  }

  /** Reads a metav1.Time field. Returns undefined if it is absent or Go's zero time. */
  time(name: string): string | undefined {
    const v = this.text(name);
    return v === undefined ? undefined : (readable(name, () => canonicalTime(v)) ?? undefined);
  }

  object(name: string): JsonObjectReader | undefined {
    const v = this.get(name);
    return v === undefined ? undefined : new JsonObjectReader(fieldsOf(v));
  }

  list<T>(name: string, item: (r: JsonObjectReader) => T): T[] | undefined {
    const v = this.get(name);
    return v === undefined ? undefined : items(v, item);
  }

  /** Reads a metav1.LabelSelector field. */
  selector(name: string): object | undefined {
    const s = this.object(name);
    if (!s) return undefined;
    const labels = s.get("matchLabels");
    if (labels !== undefined && (!isFields(labels) || Object.values(labels).some((v) => typeof v !== "string")))
      throw new UnmarshalTypeError(name);
    const matchExpressions = s.list("matchExpressions", (e) => ({
      key: e.text("key") ?? "",
      operator: e.text("operator") ?? "",
      values: e.texts("values"),
    }));
    return { matchLabels: labels, matchExpressions };
  }

  private texts(name: string): string[] | undefined {
    const v = this.get(name);
    if (v !== undefined && (!Array.isArray(v) || v.some((t) => typeof t !== "string")))
      throw new UnmarshalTypeError(name);
    return v as string[] | undefined;
  }
}

function readable<T>(name: string, read: () => T): T {
  try {
    return read();
  } catch {
    throw new UnmarshalTypeError(name);
  }
}

function fieldsOf(v: unknown): JsonFields {
  if (!isFields(v)) throw new UnmarshalTypeError();
  return v;
}

function items<T>(v: unknown, item: (r: JsonObjectReader) => T): T[] {
  if (!Array.isArray(v)) throw new UnmarshalTypeError();
  return v.map((element) => item(new JsonObjectReader(element === null ? {} : fieldsOf(element))));
}

function attempt<T>(text: string, read: (value: unknown) => T): T | undefined {
  try {
    return read(JSON.parse(text));
  } catch (error) {
    if (error instanceof UnmarshalTypeError || error instanceof SyntaxError) return undefined;
    throw error;
  }
}
