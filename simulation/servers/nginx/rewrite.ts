/** Runs `set`, `return`, `rewrite`, `break` and `if`. Source: nginx.org/en/docs/http/ngx_http_rewrite_module.html. */
import { fromHeaderBytes, toHeaderBytes } from "../../../api/http/headers.js";
import { refuseRequest } from "../web/refusal.js";
import { splitTarget } from "../web/text.js";
import { escapeCapture } from "./captures.js";
import { parseCondition } from "./conditions.js";
import type { NginxBlock, NginxDirective } from "./config.js";
import { checkStep } from "./governing.js";
import { createBranch } from "./locations.js";
import { logFailure, type NginxRequest, type NginxResponse, REDIRECT_STATUSES } from "./request.js";
import { contentTypeHeader } from "./static.js";
import { expandToBytes, expandVariables, limitLength, matchPattern } from "./variables.js";

/** A response, "stop" to skip the remaining directives, or undefined to go on. */
type RewriteOutcome = NginxResponse | "stop" | undefined;

/** Handles `return 200 "text"`, `return 301 URL` or `return URL`. */
function handleReturn(context: NginxRequest, args: readonly string[]): NginxResponse {
  const [code, text = ""] = /^\d+$/.test(args[0]) ? args : ["302", ...args];
  const status = Number(code);
  if (status < 200 || (status >= 494 && status <= 496)) refuseRequest("return (status)");
  context.variables.set("status", code);
  const bytes = expandToBytes(text, context);
  if (REDIRECT_STATUSES.includes(status)) return { status, headers: { Location: bytes } };
  if (status >= 400 && text === "") return { status };
  return { status, headers: contentTypeHeader(context), body: Buffer.from(bytes, "latin1") };
}

function expandEscaped(text: string, context: NginxRequest): string {
  const captures = context.captures.map((capture = "") => escapeCapture(capture, context.request.target));
  return limitLength(expandToBytes(text, { ...context, captures }));
}

function assign(context: NginxRequest, [variable, template]: readonly string[]): undefined {
  const value = expandEscaped(template, context);
  if (variable !== "$args") return void context.variables.set(variable.slice(1).toLowerCase(), value);
  context.query = fromHeaderBytes(value);
  context.isRedirected = true;
}

/** In the path of a redirect, nginx decodes the escapes of most printable characters. */
function decodeRedirect(url: string): string {
  const { path } = splitTarget(url);
  if (/%(?:3f|(?![\da-f]{2}))/i.test(path)) refuseRequest("rewrite (this escape in a redirect)");
  const decoded = path.replace(/%(2[6-9a-f]|[3-6][\da-f]|7[\da-e])/gi, decodeURIComponent);
  return decoded + url.slice(path.length);
}

function stopRewriting(context: NginxRequest): "stop" {
  if (context.rewriting === "search") context.rewriting = "stay";
  return "stop";
}

function rewrite(context: NginxRequest, directive: NginxDirective): RewriteOutcome {
  const [pattern, replacement, flag] = directive.args;
  if (!matchPattern(context, directive, pattern, context.uri)) return undefined;
  // A final question mark drops the request's own query.
  const template = replacement.replace(/\?$/, "");
  const keptQuery = template === replacement ? context.query : undefined;
  if (flag === "redirect" || flag === "permanent" || /^(?:https?:\/\/|\$scheme)/.test(template)) {
    const url = decodeRedirect(expandEscaped(template, context));
    const suffix = keptQuery ? (template.includes("?") ? "&" : "?") + toHeaderBytes(keptQuery) : "";
    return { status: flag === "permanent" ? 301 : 302, headers: { Location: url + suffix } };
  }
  const { path, query } = splitTarget(template);
  const uri = limitLength(expandVariables(path, context));
  const ownQuery = query === undefined ? [] : [fromHeaderBytes(expandEscaped(query, context))];
  context.query = limitLength([...ownQuery, ...(keptQuery ? [keptQuery] : [])].join("&"));
  if (uri === "") return logFailure(context, 500, "the rewritten URI has a zero length");
  context.uri = uri;
  context.isRedirected = true;
  context.isInternal = true;
  context.rewriting = "search";
  if (flag === "break") return stopRewriting(context);
  return flag ? "stop" : undefined;
}

function isTrue(context: NginxRequest, directive: NginxDirective): boolean {
  const { subject, operator, operand, isNegated } = parseCondition(directive.args) ?? refuseRequest("if (condition)");
  const value = expandVariables(subject, context);
  if (operator === "") return value !== "" && value !== "0";
  if (operator === "=") return (value === expandVariables(operand, context)) !== isNegated;
  if (operator.startsWith("~"))
    return matchPattern(context, directive, operand, value, operator === "~*") !== isNegated;
  const kind = context.files.kind(value);
  return (
    (kind !== undefined && (operator === "-e" || kind === (operator === "-d" ? "directory" : "file"))) !== isNegated
  );
}

function runDirective(context: NginxRequest, directive: NginxDirective, owner: NginxRequest["scope"]): RewriteOutcome {
  const { name, args, block = [] } = directive;
  if (name === "set") return assign(context, args);
  if (name === "return") return handleReturn(context, args);
  if (name === "rewrite") return rewrite(context, directive);
  if (name === "break") return stopRewriting(context);
  if (name !== "if" || !isTrue(context, directive)) return undefined;
  const branch = createBranch(owner, block, "if");
  checkStep(branch, "entry");
  if (owner !== context.site) context.scope = branch;
  return runBlock(context, block, owner);
}

function runBlock(context: NginxRequest, block: NginxBlock, owner: NginxRequest["scope"]): RewriteOutcome {
  for (const directive of block) {
    const outcome = runDirective(context, directive, owner);
    if (outcome) return outcome;
  }
  return undefined;
}

/** Runs the current block's directives in order. Inner blocks inherit none of them. */
export function runRewrites(context: NginxRequest): NginxResponse | undefined {
  const outcome = runBlock(context, context.scope.directives, context.scope);
  return outcome === "stop" ? undefined : outcome;
}
