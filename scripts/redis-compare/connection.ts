/** A Redis client that keeps the type and the exact text of each reply, so it shares no parser with the simulation. */
import type { Duplex } from "node:stream";

/** A scalar with its type prefix, such as `:1` or `$text`, or an aggregate whose first item is its prefix. */
export type WireReply = string | WireReply[];
export type CommandWords = readonly string[];

export const CLOSED = "(closed)";

function parseReply(text: string, start: number): { reply: WireReply; end: number } | undefined {
  const lineEnd = text.indexOf("\r\n", start);
  if (lineEnd < 0) return undefined;
  const line = text.slice(start, lineEnd);
  const [prefix, size] = [line[0], Number(line.slice(1))];
  let end = lineEnd + 2;
  if (!"$=*%~>".includes(prefix)) return { reply: line, end };
  if (size < 0) return { reply: `(null ${prefix})`, end };
  if ("$=".includes(prefix))
    return text.length < end + size + 2
      ? undefined
      : { reply: prefix + text.slice(end, end + size), end: end + size + 2 };
  const reply: WireReply[] = [prefix];
  for (let left = prefix === "%" ? 2 * size : size; left > 0; left--) {
    const item = parseReply(text, end);
    if (!item) return undefined;
    reply.push(item.reply);
    end = item.end;
  }
  return { reply, end };
}

export class WireConnection {
  private input = "";
  private hasEnded = false;
  private onInput = (): void => {};

  constructor(private readonly stream: Duplex) {
    stream.on("data", (bytes: Buffer) => {
      this.input += bytes.toString("latin1");
      this.onInput();
    });
    for (const event of ["end", "close", "error"])
      stream.on(event, () => {
        this.hasEnded = true;
        this.onInput();
      });
  }

  get hasReply(): boolean {
    return this.input !== "";
  }

  send(...commands: CommandWords[]): void {
    const lines = commands.flatMap((words) => [
      `*${words.length}`,
      ...words.flatMap((word) => [`$${word.length}`, word]),
    ]);
    if (lines.length > 0) this.stream.write(Buffer.from(`${lines.join("\r\n")}\r\n`, "latin1"));
  }

  async read(): Promise<WireReply> {
    for (;;) {
      const item = parseReply(this.input, 0);
      if (item) {
        this.input = this.input.slice(item.end);
        return item.reply;
      }
      if (this.hasEnded) return CLOSED;
      await new Promise<void>((resolve) => (this.onInput = resolve));
    }
  }

  run(...words: string[]): Promise<WireReply> {
    this.send(words);
    return this.read();
  }

  async pipeline(commands: readonly CommandWords[]): Promise<WireReply[]> {
    this.send(...commands);
    const replies: WireReply[] = [];
    for (const _ of commands) replies.push(await this.read());
    return replies;
  }

  /** Reads up to the first reply that contains `marker`, or to the end of the connection. */
  async readUntil(marker: string): Promise<WireReply[]> {
    const replies = [await this.read()];
    while (replies.at(-1) !== CLOSED && !String(replies.at(-1)).includes(marker)) replies.push(await this.read());
    return replies;
  }

  close(): void {
    this.stream.destroy();
  }
}
