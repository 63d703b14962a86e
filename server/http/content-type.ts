import type { FastifyRequest } from "fastify";

/** Returns the Content-Type header as the client sent it; "" without one. */
export const getContentType = ({ headers }: FastifyRequest): string => headers["content-type"] ?? "";

/** An HTTP token: a word without spaces or separators. */
const TOKEN = "[!#$%&'*+\\-.^_`|~0-9A-Za-z]+";
/** Matches `type` or `type/subtype`. */
const TYPE = new RegExp(`^${TOKEN}(?:/${TOKEN})?$`);
/** Matches `; name=value` or `; name="value"`, and captures the name. */
const PARAMETER = new RegExp(`^\\s*;\\s*(${TOKEN})\\s*=\\s*(?:${TOKEN}|"(?:[^"\\\\]|\\\\.)*")`);

/**
 * Parses a Content-Type header into a lowercase media type. Returns undefined if the header is invalid. Source:
 * mime.ParseMediaType.
 */
export function parseMediaType(header: string): string | undefined {
  const [base = ""] = header.split(";");
  const type = base.trim().toLowerCase();
  if (!TYPE.test(type)) return undefined;

  // The parameters are only validated: each must be well-formed, and have a unique name.
  const seen = new Set<string>();
  let rest = header.slice(base.length);
  while (rest.trim() !== "") {
    const match = PARAMETER.exec(rest);
    // a semicolon at the end is ignored
    if (!match) return rest.trim() === ";" ? type : undefined;
    const name = match[1].toLowerCase();
    if (seen.has(name)) return undefined;
    seen.add(name);
    rest = rest.slice(match[0].length);
  }
  return type;
}
