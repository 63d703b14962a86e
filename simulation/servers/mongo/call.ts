/** What the handler of a command gets. */
import type { Duplex } from "node:stream";
import type { MongoServer } from "./server.js";
import type { MongoDocument, MongoValue } from "./values.js";

/** A client's connection. */
export interface MongoSession {
  readonly connection: Duplex;
  userId?: string;
}

export interface MongoCall {
  readonly server: MongoServer;
  readonly session: MongoSession;
  readonly db: string;
  /** The command's first value, such as the collection in `insert: "users"`. */
  readonly target: MongoValue;
  readonly command: MongoDocument;
}
export type MongoHandler = (call: MongoCall) => MongoDocument | Promise<MongoDocument>;
