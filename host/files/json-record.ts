import { isRecord } from "../../api/machinery/exact.js";

/** Parses a file that should hold a JSON object, and may have a byte order mark. Returns undefined if it is damaged. */
export function parseJsonRecord<T = Record<string, unknown>>(
  text: string,
  reviver?: (key: string, value: unknown) => unknown,
): Partial<T> | undefined {
  try {
    const value: unknown = JSON.parse(text.trimStart(), reviver);
    return isRecord(value) ? (value as Partial<T>) : undefined;
  } catch {
    return undefined;
  }
}
