import { quote } from "../../api/machinery/field.js";
import { badRequest } from "../errors.js";

/**
 * Parses the parameters of a URL. Pairs with a malformed escape or a semicolon are dropped, as in Go's url.ParseQuery
 * when its error is ignored.
 */
export function parseQuery(text: string): URLSearchParams {
  if (!text.includes("%") && !text.includes(";")) return new URLSearchParams(text);
  const pairs = text.split("&").filter((pair) => !pair.includes(";") && !/%(?![0-9a-fA-F]{2})/.test(pair));
  return new URLSearchParams(pairs.join("&"));
}

/**
 * Parses a boolean parameter, as Go converts it: true if it is present and not "false" or "0". Source:
 * runtime.Convert_Slice_string_To_bool.
 */
export function booleanParameter(query: URLSearchParams, name: string): boolean | undefined {
  const value = query.get(name);
  if (value === null) return undefined;
  return value.toLowerCase() !== "false" && value !== "0";
}

/** Parses an integer parameter. Throws a 400 with Go's message when it is invalid. Source: strconv.ParseInt. */
export function integerParameter(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (text === null) return undefined;
  const parseError = (reason: string) => badRequest(`strconv.ParseInt: parsing ${quote(text)}: ${reason}`);
  if (!/^[+-]?\d+$/.test(text)) throw parseError("invalid syntax");
  // Up to 18 digits always fit an int64.
  if (text.length > 18 && BigInt.asIntN(64, BigInt(text)) !== BigInt(text)) throw parseError("value out of range");
  return Number(text);
}
