import type { FastifyRequest } from "fastify";

/** Returns the Content-Type header as the client sent it; "" without one. */
export const getContentType = ({ headers }: FastifyRequest): string => headers["content-type"] ?? "";

const TOKEN = "[!#$%&'*+\\-.^_`|~0-9A-Za-z]+";
const TYPE = new RegExp(`^${TOKEN}(?:/${TOKEN})?$`);
const PARAMETER = new RegExp(`^\\s*;\\s*(${TOKEN})\\s*=\\s*(?:${TOKEN}|"(?:[^"\\\\]|\\\\.)*")`);

/**
 * Parses a Content-Type header into a lowercase media type. Returns undefined if the header is invalid. Source:
 * mime.ParseMediaType.
 */
export function parseMediaType(header: string): string | undefined {
  const [base = ""] = header.split(";");
  const type = base.trim().toLowerCase();
  if (!TYPE.test(type)) return undefined;
  const seen = new Set<string>();
  for (let rest = header.slice(base.length); rest.trim() !== ""; ) {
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
