/** HTTP responses in the format of Go's net/http. */
import type { WebResponse } from "../../lib/net/http-server.js";

const PLAIN_TEXT_TYPE = "text/plain; charset=utf-8";

/** The subset of Go's http.DetectContentType that simulated programs need. */
function detectContentType(body: string): string {
  if (/^\s*<(?:!doctype html|html|head|body|h1|div|p|a|br|table|script|style|title|!--)[\s>]/i.test(body))
    return "text/html; charset=utf-8";
  return /^\s*<\?xml/.test(body) ? "text/xml; charset=utf-8" : PLAIN_TEXT_TYPE;
}

export const createTextResponse = (
  body: string,
  status = 200,
  headers: Readonly<Record<string, string>> = {},
): WebResponse => ({
  status,
  headers: body === "" ? headers : { "Content-Type": detectContentType(body), ...headers },
  body,
});

/** Like Go's http.Error. */
export const httpError = (text: string, status: number): WebResponse =>
  createTextResponse(`${text}\n`, status, { "Content-Type": PLAIN_TEXT_TYPE, "X-Content-Type-Options": "nosniff" });

export const notFound = (): WebResponse => httpError("404 page not found", 404);

const escapeAttribute = (text: string): string =>
  text.replace(/&/g, "&amp;").replace(/"/g, "&#34;").replace(/</g, "&lt;");

/** Like Go's http.Redirect. */
export const httpRedirect = (location: string, status: number): WebResponse => ({
  status,
  headers: { "Content-Type": "text/html; charset=utf-8", Location: location },
  body: `<a href="${escapeAttribute(location)}">${REDIRECT_STATUS_TEXTS[status] ?? ""}</a>.\n\n`,
});

const REDIRECT_STATUS_TEXTS: Readonly<Record<number, string>> = {
  301: "Moved Permanently",
  302: "Found",
  303: "See Other",
  307: "Temporary Redirect",
  308: "Permanent Redirect",
};
