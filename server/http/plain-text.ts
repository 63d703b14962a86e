import type { StreamReply } from "../streams/call.js";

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

/** Sends net/http's default 404 response. */
export const plainNotFound = (reply: StreamReply): Promise<void> => sendPlainText(reply, 404, "404 page not found");
