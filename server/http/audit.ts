/** Records HTTP requests in the audit log. */
import { randomUUID } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { isIP, type Socket } from "node:net";
import type { FastifyReply, FastifyRequest } from "fastify";
import type { Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Release } from "../../api/kinds/releases/types.js";
import { schemaOfKind } from "../../api/kinds/schema/index.js";
import { compactJson } from "../../api/machinery/exact.js";
import { escapeGoJson, goJson } from "../../api/machinery/go-json.js";
import { withSortedKeys } from "../../api/machinery/sorted-keys.js";
import type { AuditBroadcaster, RequestAudit } from "../audit/broadcaster.js";
import type { AuditRequest } from "../audit/recorder.js";
import { getAuthorizerAttributes } from "../auth/attributes.js";
import type { UserInfo } from "../auth/user.js";
import { canonicalize, copyToEdit } from "../objects/normalize.js";
import { parseQuery } from "../transport/query-parameters.js";
import { parsePath } from "../transport/request-info.js";

declare module "fastify" {
  interface FastifyRequest {
    /** The request's audit recorder. Undefined if nothing is recorded. */
    audit: RequestAudit | undefined;
  }
}

/** Returns the client-supplied audit ID, or generates one. Source: endpoints/filters audit_init.go. */
export const auditId = ({ headers }: FastifyRequest): string =>
  (headers["audit-id"] as string | undefined) || randomUUID();

/** Re-decodes a header as UTF-8, because Node decodes headers as Latin-1. */
const utf8 = (header: string): string =>
  /[\x80-\xff]/.test(header) ? Buffer.from(header, "latin1").toString("utf8") : header;

/** Source: audit.LogRequestMetadata. */
const MAX_USER_AGENT_LENGTH = 1024;
const SWITCHING_PROTOCOLS = 101;

export function startAudit(
  auditLog: Pick<AuditBroadcaster, "record">,
  auditID: string,
  request: FastifyRequest,
  reply: FastifyReply,
): RequestAudit {
  const { url, method, headers, raw } = request;
  const agent = utf8(headers["user-agent"] ?? "");
  const auditRequest: AuditRequest = {
    auditID,
    requestURI: url,
    userAgent: agent.length > MAX_USER_AGENT_LENGTH ? `${agent.slice(0, MAX_USER_AGENT_LENGTH)}...TRUNCATED` : agent,
    sourceIPs: sourceIPs(raw),
    getAttributes: (user) => getAuditAttributes(user, method, url),
  };
  const audit = auditLog.record(auditRequest);
  auditResponse(reply.raw, audit);
  return audit;
}

function getAuditAttributes(
  user: UserInfo | undefined,
  method: string,
  url: string,
): ReturnType<AuditRequest["getAttributes"]> {
  const queryStart = url.indexOf("?");
  const pathname = queryStart < 0 ? url : url.slice(0, queryStart);
  const query = queryStart < 0 ? "" : url.slice(queryStart + 1);
  const parsed = parsePath(pathname);
  const attributes = getAuthorizerAttributes(user as UserInfo, method, pathname, parsed, parseQuery(query));
  return { attributes, version: parsed.type === "resource" ? parsed.path.version : "" };
}

/** Records when the response starts and ends, whichever handler writes it. */
function auditResponse(response: ServerResponse, audit: RequestAudit): void {
  const { writeHead, detachSocket, end } = response;
  const ended = (): void => audit.onResponseComplete();
  response.writeHead = (code: number, ...rest: never[]) => {
    audit.onResponseStarted(code);
    return writeHead.call(response, code, ...rest);
  };
  response.end = ((...rest: Parameters<typeof end>) => {
    end.apply(response, rest);
    ended();
    return response;
  }) as typeof end;
  response.once("close", ended);

  // `detachSocket` is called for a protocol upgrade, and also by Node after a normal response. Only in an upgrade have
  // no headers been sent yet.
  response.detachSocket = (socket: Socket) => {
    if (!response.headersSent) {
      audit.onResponseStarted(SWITCHING_PROTOCOLS);
      socket.once("close", ended);
    }
    detachSocket.call(response, socket);
  };
}

/**
 * Lists the client's addresses: X-Forwarded-For, then X-Real-IP, then the socket's peer. Source: apimachinery
 * pkg/util/net SourceIPs.
 */
function sourceIPs({ headers, socket }: IncomingMessage): string[] {
  const forwarded = headers["x-forwarded-for"];
  const real = headers["x-real-ip"] as string | undefined;
  const ips = forwarded
    ? String(forwarded)
        .split(",")
        .map((part) => part.trim())
        .filter(isIP)
    : [];
  if (real && isIP(real) && !ips.includes(real)) ips.push(real);
  // Unwrap an IPv4-mapped IPv6 address.
  const remote = socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/, "");
  if (remote && remote !== ips.at(-1)) ips.push(remote);
  return ips;
}

/**
 * Records the object from a request's body in the audit log, with defaults applied. Returns `object` unchanged. Source:
 * audit.LogRequestObject.
 */
export function auditObject(request: FastifyRequest, kind: Kind, object: ApiObject, release: Release): ApiObject {
  request.audit?.logRequestObject(object.metadata, () => {
    const input = copyToEdit(object);
    kind.defaults?.(input, release);
    const schema = schemaOfKind(kind.group, kind.version, kind.kind) ?? kind.schema;
    const canonicalObject = canonicalize({ ...kind, schema }, input);
    return goJson(kind.schema.builtIn ? canonicalObject : withSortedKeys(canonicalObject));
  });
  return object;
}

const INTERNAL_OPTIONS = { kind: "DeleteOptions", apiVersion: "meta.k8s.io/__internal" };

/** Records the options in the body of a DELETE, which upstream reads into its internal type. */
export function auditOptions<T extends object | undefined>(request: FastifyRequest, options: T): T {
  // The first spread puts `kind` and `apiVersion` first, and the last one overrides the client's values.
  if (options)
    request.audit?.logRequestObject(undefined, () => goJson({ ...INTERNAL_OPTIONS, ...options, ...INTERNAL_OPTIONS }));
  return options;
}

/**
 * Records a patch in the audit log. A YAML patch is converted to JSON, whereas upstream loses the whole audit event in
 * that case.
 */
export function auditPatch(request: FastifyRequest, decoded: unknown): void {
  request.audit?.logRequestObject(undefined, () => {
    const text = (request.body as Buffer | undefined)?.toString("utf8") ?? "";
    try {
      // Parse the text only to find out whether it is JSON.
      JSON.parse(text);
      return escapeGoJson(compactJson(text));
    } catch {
      return Buffer.isBuffer(decoded) ? undefined : goJson(decoded);
    }
  });
}
