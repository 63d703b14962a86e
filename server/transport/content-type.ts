/** Reads the Content-Type header of a request. */
import type { FastifyRequest } from "fastify";

/** Returns the Content-Type header as the client sent it; "" without one. */
export const getContentType = ({ headers }: FastifyRequest): string => headers["content-type"] ?? "";

/** An HTTP token: a word without spaces or separators. */
const TOKEN = "[!#$%&'*+\\-.^_`|~0-9A-Za-z]+";

const QUOTED_STRING = String.raw`"(?:[^"\\]|\\.)*"`;
/** Captures the parameter's name. */
const PARAMETER = String.raw`;\s*(${TOKEN})\s*=\s*(?:${TOKEN}|${QUOTED_STRING})\s*`;
const EACH_PARAMETER = new RegExp(PARAMETER, "g");
/** The whole header. Captures the media type, and then all parameters as one text. */
const CONTENT_TYPE = new RegExp(String.raw`^\s*(${TOKEN}(?:/${TOKEN})?)\s*((?:${PARAMETER})*)(?:;\s*)?$`);

function repeatsName(parameters: string): boolean {
  // Fast path for a single parameter, such as a charset.
  if (!parameters.includes(";", 1)) return false;
  const names = Array.from(parameters.matchAll(EACH_PARAMETER), ([, name]) => name.toLowerCase());
  return new Set(names).size < names.length;
}

/**
 * Parses a Content-Type header into a lowercase media type. Returns undefined if the header is invalid. Source:
 * mime.ParseMediaType.
 */
export function parseMediaType(header: string): string | undefined {
  const match = CONTENT_TYPE.exec(header);
  if (!match) return undefined;
  const [, mediaType, parameters] = match;
  return parameters && repeatsName(parameters) ? undefined : mediaType.toLowerCase();
}
