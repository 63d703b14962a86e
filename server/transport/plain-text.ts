import type { ServerResponse } from "node:http";
import type { FastifyReply } from "fastify";
import { customError } from "../errors.js";

/**
 * Sends a line of plain text, with a header that stops browsers from interpreting it as HTML. Source: Go's net/http
 * Error.
 */
export async function sendPlainText(reply: StreamReply, code: number, text: string): Promise<void> {
  reply
    .code(code)
    .header("content-type", "text/plain; charset=utf-8")
    .header("x-content-type-options", "nosniff")
    .send(`${text}\n`);
}

declare module "fastify" {
  interface FastifyRequest {
    /** Whether an unknown path gets a Status instead of net/http's plain text. */
    hasNotFoundStatus: boolean;
  }
}

const PAGE_NOT_FOUND = "404 page not found";

/** Answers a request for a path that no handler serves. Source: apiserver pkg/util/notfoundhandler. */
export async function pageNotFound(reply: FastifyReply): Promise<void> {
  if (reply.request.hasNotFoundStatus) throw customError(404, "NotFound", PAGE_NOT_FOUND);
  await sendPlainText(reply, 404, PAGE_NOT_FOUND);
}

/** The subset of FastifyReply that streams use, so that a plain Node server can provide it too. */
export interface StreamReply {
  readonly raw: ServerResponse;
  /** Takes over the connection from the framework. */
  hijack(): unknown;
  code(status: number): StreamReply;
  header(name: string, value: unknown): StreamReply;
  send(body?: unknown): unknown;
}
