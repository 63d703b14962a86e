/** A client for the few commands that mockube sends to a Redis or Valkey. Source: the page of RESP on redis.io. */
import type { Socket } from "node:net";

export interface ServerReply {
  readonly isError: boolean;
  /** The strings of an array, or else the only one. */
  readonly items: readonly string[];
  /** The last string, which for `CONFIG GET` of one name is its value. */
  readonly text: string;
}

export type CallServer = (...words: string[]) => Promise<ServerReply>;

/** Adds the reply's strings to `items`, and returns its end. Returns undefined if it is incomplete. */
function parseReply(bytes: Buffer, start: number, items: string[]): number | undefined {
  const lineEnd = bytes.indexOf("\r\n", start);
  if (lineEnd < 0) return undefined;
  const type = bytes.toString("latin1", start, start + 1);
  const line = bytes.toString("utf8", start + 1, lineEnd);
  let end: number | undefined = lineEnd + 2;
  if (type === "*") {
    for (let left = Number(line); left > 0 && end !== undefined; left--) end = parseReply(bytes, end, items);
    return end;
  }
  if (type !== "$" || Number(line) < 0) {
    items.push(line.trim());
    return end;
  }
  const bodyEnd = end + Number(line);
  items.push(bytes.toString("utf8", end, bodyEnd));
  return bodyEnd + 2 > bytes.length ? undefined : bodyEnd + 2;
}

/** Such a server has taken no writes. */
export const isLoading = ({ isError, text }: ServerReply): boolean => isError && text.startsWith("LOADING");

/** Calls must not overlap. They reject if the connection ends. */
export function createRedisClient(socket: Socket): CallServer {
  const chunks: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
  return async (...words) => {
    const strings = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
    socket.write(`*${words.length}\r\n${strings.join("")}`);
    let bytes = Buffer.alloc(0);
    for (;;) {
      const items: string[] = [];
      const isComplete = parseReply(bytes, 0, items) !== undefined;
      if (isComplete) return { isError: bytes.toString("latin1", 0, 1) === "-", items, text: items.at(-1) ?? "" };
      const { done, value } = await chunks.next();
      if (done) throw new Error("the server closed the connection");
      bytes = Buffer.concat([bytes, value]);
    }
  };
}
