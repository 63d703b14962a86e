/** The configuration of a replica set. Source: repl_set_config.cpp and member_config.idl. */
import { MongoError } from "./errors.js";
import { isDocument, long, type MongoDocument } from "./values.js";

export const DEFAULT_PORT = 27_017;

export interface MongoMember extends MongoDocument {
  readonly _id: number;
  /** The member's host and port, such as `mongo-0.mongo:27017`. */
  readonly host: string;
  readonly arbiterOnly: boolean;
  readonly priority: number;
  readonly votes: number;
}

export interface MongoSetConfig extends MongoDocument {
  /** The name of the replica set. */
  readonly _id: string;
  readonly version: number;
  /** The election term in which the configuration was created. */
  readonly term: number;
  readonly members: readonly MongoMember[];
  readonly settings: MongoDocument & { readonly electionTimeoutMillis: number };
}

const missingFieldError = (name: string): MongoError =>
  new MongoError("FailedToParse", `BSON field '${name}' is missing but a required field`);

export const splitHost = (host: string): [name: string, port: number] => {
  const [, name = host, port] = /^(.*):(\d+)$/.exec(host) ?? [];
  return [name, port === undefined ? DEFAULT_PORT : Number(port)];
};

function readMember(value: unknown): MongoMember {
  if (!isDocument(value) || typeof value._id !== "number") throw missingFieldError("MemberConfig._id");
  if (typeof value.host !== "string" || value.host === "") throw missingFieldError("MemberConfig.host");
  const {
    _id,
    host,
    arbiterOnly = false,
    buildIndexes = true,
    hidden = false,
    priority,
    tags = {},
    secondaryDelaySecs = long(0),
    votes = 1,
  } = value;
  return {
    _id,
    // Adds the default port if the host has none.
    host: splitHost(host).join(":"),
    arbiterOnly: arbiterOnly === true,
    buildIndexes,
    hidden,
    priority: arbiterOnly === true ? 0 : Number(priority ?? 1),
    tags,
    secondaryDelaySecs,
    votes: Number(votes),
  };
}

/** Throws MongoError if two members have the same ID or the same host. */
function checkMembersAreUnique(members: readonly MongoMember[]): void {
  for (const [i, member] of members.entries()) {
    for (const name of ["_id", "host"] as const) {
      const fieldValue = member[name];
      const firstIndex = members.findIndex((other) => other[name] === fieldValue);
      if (firstIndex === i) continue;
      const reason = `Found two member configurations with same ${name} field, members.${firstIndex}.${name} == members.${i}.${name} == ${fieldValue}`;
      throw new MongoError("InvalidReplicaSetConfig", reason);
    }
  }
}

/** Validates a client's configuration and applies defaults. Throws MongoError. */
export function readConfig(value: unknown, replicaSetName: string, replicaSetId: MongoDocument): MongoSetConfig {
  if (!isDocument(value) || typeof value._id !== "string") throw missingFieldError("ReplSetConfig._id");
  if (value._id !== replicaSetName)
    throw new MongoError(
      "InvalidReplicaSetConfig",
      `Attempting to initiate a replica set with name ${value._id}, but command line reports ${replicaSetName}; rejecting`,
    );
  if (!Array.isArray(value.members)) throw missingFieldError("ReplSetConfig.members");
  const members = value.members.map(readMember);
  checkMembersAreUnique(members);

  const { version = 1, settings } = value;
  const defaults = {
    chainingAllowed: true,
    heartbeatIntervalMillis: 2000,
    heartbeatTimeoutSecs: 10,
    electionTimeoutMillis: 10_000,
    catchUpTimeoutMillis: -1,
  };
  const userSettings = isDocument(settings) ? settings : {};
  return {
    _id: replicaSetName,
    version: Number(version),
    term: Number(value.term ?? 0),
    members,
    protocolVersion: long(1),
    writeConcernMajorityJournalDefault: true,
    settings: {
      ...defaults,
      replicaSetId,
      ...userSettings,
      electionTimeoutMillis: Number(userSettings.electionTimeoutMillis ?? defaults.electionTimeoutMillis),
    },
  };
}
