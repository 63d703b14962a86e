/** How nginx and httpd read a request's target, and write text into a page. */
import { fromHeaderBytes } from "../../../api/http/headers.js";

export function splitTarget(target: string): { path: string; query: string | undefined } {
  const [path, query] = target.split(/\?(.*)/s, 2);
  return { path, query };
}

/** Decodes a path, and resolves `.`, `..` and repeated slashes. Returns undefined if it is malformed or leaves the root. */
function normalizePath(path: string): string | undefined {
  if (!path.startsWith("/") || /%(?![\da-f]{2})|%00/i.test(path)) return undefined;
  const bytes = path.replace(/%(..)/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  const names: string[] = [];
  for (const name of fromHeaderBytes(bytes).split("/")) {
    if (name === ".." && names.pop() === undefined) return undefined;
    if (!/^\.{0,2}$/.test(name)) names.push(name);
  }
  if (/\/\.{0,2}$/.test(bytes)) names.push("");
  return `/${names.join("/")}`;
}

/** The target may be an absolute URL. The path is undefined for a bad request. */
export function parseTarget(target: string): { path: string | undefined; query: string | undefined } {
  const { path, query } = splitTarget(target.replace(/^\w+:\/\/[^/?]*\/?/, "/"));
  return { path: normalizePath(path), query };
}

export const escapeHtml = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");
