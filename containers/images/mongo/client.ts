/**
 * How mockube's server and clients of MongoDB talk: a line of JSON for each command, and for each answer. Programs with
 * a real driver are not understood.
 */
import type { Process } from "../../program.js";
import { takeLine } from "../../shell/streams.js";
import { type ClientConnection, connect, Unreachable } from "../../shell/system/connection.js";
import type { MongoDocument } from "./values.js";

export interface MongoRequest {
  readonly db: string;
  readonly command: MongoDocument;
}

/** The server does not answer. */
export class MongoNetworkError extends Error {}

export class MongoClient {
  private constructor(private readonly connection: ClientConnection) {}

  /** Errors: NameError, Unreachable. */
  static async connect(process: Process, host: string, port: number): Promise<MongoClient> {
    return new MongoClient(await connect(process, host, port));
  }

  /** The answer, which may be an error. Error: MongoNetworkError. */
  async ask(db: string, command: MongoDocument): Promise<MongoDocument> {
    const { input, output } = this.connection;
    await output.write(`${JSON.stringify({ db, command } satisfies MongoRequest)}\n`);
    const line = await takeLine(input, Number.POSITIVE_INFINITY);
    if (!line) throw new MongoNetworkError("connection closed");
    return JSON.parse(line.toString()) as MongoDocument;
  }

  close(): void {
    this.connection.stream.destroy();
  }
}

export const reasonOf = (error: Error): string =>
  error instanceof Unreachable ? error.message : "Host not found (authoritative)";
