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
  private readonly texts = new Set<string>();
  private writtenCharacters = 0;
  private truncating = false;
  constructor(private readonly reply: FastifyReply) {}

  add(text: string): void {
    const isFull = this.truncating && this.writtenCharacters >= TRUNCATE_TOTAL;
    if (text === "" || this.texts.has(text) || isFull) return;
    this.texts.add(text);
    const runes = [...text].length;
    if (!this.truncating && this.writtenCharacters + runes > TRUNCATE_TOTAL) {
      // Replace the warnings added so far with truncated versions.
      this.truncating = true;
      this.writtenCharacters = 0;
      this.reply.removeHeader("warning");
      for (const earlier of this.texts) this.write(earlier);
    } else this.write(text);
  }

  private write(text: string): void {
    const runes = [...text];
    const truncated = this.truncating && runes.length > TRUNCATE_ITEM ? runes.slice(0, TRUNCATE_ITEM) : runes;
    const header = formatWarningHeader(truncated.join(""));
    if (header === undefined) return;
    this.writtenCharacters += truncated.length;
    const existingHeaders = this.reply.getHeader("warning");
    this.reply.header("warning", existingHeaders === undefined ? header : [existingHeaders, header].flat());
  }
}
