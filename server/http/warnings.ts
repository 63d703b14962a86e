/** Sends warnings to clients in the `Warning` header. */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { FastifyReply } from "fastify";

/**
 * If all warnings together exceed TRUNCATE_TOTAL characters, each is cut to TRUNCATE_ITEM. Source:
 * filters.WithWarningRecorder.
 */
const TRUNCATE_TOTAL = 4096;
const TRUNCATE_ITEM = 256;

const CONTROL = /\p{Cc}/u;
const LONE_SURROGATE = /[\ud800-\udfff]/u;

/**
 * Formats an RFC 7234 Warning header. Returns undefined if the message has characters that a header cannot contain.
 * Source: net.NewWarningHeader.
 */
function formatWarningHeader(text: string): string | undefined {
  if (CONTROL.test(text) || LONE_SURROGATE.test(text)) return undefined;
  // Node writes header values as Latin-1. To send UTF-8, represent each byte as one Latin-1 character.
  return Buffer.from(`299 - "${text.replace(/\\/g, "\\\\").replace(/"/g, '\\"')}"`).toString("latin1");
}

/** Adds warnings to the first API response. Health checks do not count, because their clients show no warnings. */
export function warnFirstClient(server: Server, texts: readonly string[]): void {
  const headers = texts.flatMap((text) => formatWarningHeader(text) ?? []);
  const onRequest = ({ url = "" }: IncomingMessage, response: ServerResponse): void => {
    if (!/^\/apis?\b/.test(url)) return;
    response.setHeader("warning", headers);
    server.off("request", onRequest);
  };
  if (headers.length > 0) server.prependListener("request", onRequest);
}

/**
 * Collects the `Warning` headers of one response. Duplicate and invalid messages are dropped. If the total gets too
 * long, each message is truncated.
 */
export class Warnings {
  readonly #seen = new Set<string>();
  /** The code points left for whole texts. Negative once a text did not fit. */
  #roomForWhole = TRUNCATE_TOTAL;
  /** The header that replaces the whole texts when they run out of room. */
  readonly #shortened: string[] = [];
  #roomForShortened = TRUNCATE_TOTAL;

  constructor(private readonly reply: FastifyReply) {}

  add(text: string): void {
    const isFull = this.#roomForWhole < 0 && this.#roomForShortened <= 0;
    if (isFull || text === "" || this.#seen.has(text)) return;
    this.#seen.add(text);

    const codePoints = [...text];
    const shortened = formatWarningHeader(codePoints.slice(0, TRUNCATE_ITEM).join(""));
    if (shortened) {
      this.#shortened.push(shortened);
      this.#roomForShortened -= Math.min(codePoints.length, TRUNCATE_ITEM);
    }
    if (codePoints.length > this.#roomForWhole) {
      this.#roomForWhole = -1;
      this.reply.header("warning", this.#shortened);
      return;
    }

    const whole = formatWarningHeader(text);
    if (!whole) return;
    this.#roomForWhole -= codePoints.length;
    const earlier = this.reply.getHeader("warning");
    this.reply.header("warning", earlier === undefined ? whole : [earlier, whole].flat());
  }
}
