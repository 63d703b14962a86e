/** The configuration of a replica set. Source: repl_set_config.cpp and member_config.idl. */
import { MongoError } from "./errors.js";
import { checkFields, isAnything, isCount, isOneOf, type MongoFieldRules } from "./fields.js";
import { describeBson, isDocument, long, type MongoDocument } from "./values.js";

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

const isFlag = isOneOf(true, false, 1, 0);

const MEMBER_FIELDS: MongoFieldRules = {
  _id: isCount,
  host: isAnything,
  arbiterOnly: isFlag,
  buildIndexes: isFlag,
  hidden: isFlag,
  priority: (value) => typeof value === "number" && value >= 0 && value <= 1000,
  tags: (value) => isDocument(value) && Object.values(value).every((tag) => typeof tag === "string"),
  secondaryDelaySecs: isOneOf(0),
  slaveDelay: isOneOf(0),
  votes: (value) => value === 0 || value === 1,
};
const CONFIG_FIELDS: MongoFieldRules = {
  _id: isAnything,
  version: isCount,
  term: Number.isInteger,
  members: isAnything,
  configsvr: isFlag,
  protocolVersion: isOneOf(1),
  writeConcernMajorityJournalDefault: isFlag,
  settings: isDocument,
};
const SETTINGS_FIELDS: MongoFieldRules = {
  chainingAllowed: isFlag,
  heartbeatIntervalMillis: isCount,
  heartbeatTimeoutSecs: isCount,
  electionTimeoutMillis: (value) => isCount(value) && value !== 0,
  catchUpTimeoutMillis: Number.isInteger,
  catchUpTakeoverDelayMillis: Number.isInteger,
  getLastErrorModes: isDocument,
  getLastErrorDefaults: isOneOf({ w: 1, wtimeout: 0 }),
  replicaSetId: isAnything,
};
const MAX_VOTING_MEMBERS = 7;

function readMember(value: unknown): MongoMember {
  if (!isDocument(value) || typeof value._id !== "number") throw missingFieldError("MemberConfig._id");
  if (typeof value.host !== "string" || value.host === "") throw missingFieldError("MemberConfig.host");
  checkFields("a member", value, MEMBER_FIELDS);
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
  if (!arbiterOnly && priority !== 0) {
    const reason =
      (votes === 0 && "non-voting (votes:0)") || (hidden && "hidden=true") || (!buildIndexes && "buildIndexes=false");
    if (reason)
      throw new MongoError(
        "InvalidReplicaSetConfig",
        `member: ${describeBson(value)} :: caused by :: priority must be 0 when ${reason}`,
      );
  }
  return {
    _id,
    // Adds the default port if the host has none.
    host: splitHost(host).join(":"),
    arbiterOnly: Boolean(arbiterOnly),
    buildIndexes,
    hidden,
    priority: arbiterOnly ? 0 : Number(priority ?? 1),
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
  checkFields("a replica set", value, CONFIG_FIELDS);
  if (!members.some(({ priority }) => priority > 0))
    throw new MongoError(
      "InvalidReplicaSetConfig",
      "Replica set configuration must contain at least one non-arbiter member with priority > 0",
    );
  const voters = members.filter(({ votes }) => votes > 0).length;
  if (voters > MAX_VOTING_MEMBERS)
    throw new MongoError(
      "InvalidReplicaSetConfig",
      `Replica set configuration contains ${voters} voting members, but must be at least 1 and no more than ${MAX_VOTING_MEMBERS}`,
    );

  const { version = 1, settings } = value;
  const defaults = {
    chainingAllowed: true,
    heartbeatIntervalMillis: 2000,
    heartbeatTimeoutSecs: 10,
    electionTimeoutMillis: 10_000,
    catchUpTimeoutMillis: -1,
    catchUpTakeoverDelayMillis: 30_000,
    getLastErrorModes: {},
    getLastErrorDefaults: { w: 1, wtimeout: 0 },
  };
  const userSettings = isDocument(settings) ? settings : {};
  checkFields("a replica set", userSettings, SETTINGS_FIELDS);
  return {
    _id: replicaSetName,
    version: Number(version),
    term: Number(value.term ?? 0),
    members,
    ...(value.configsvr ? { configsvr: true } : {}),
    protocolVersion: long(1),
    writeConcernMajorityJournalDefault: Boolean(value.writeConcernMajorityJournalDefault ?? true),
    settings: {
      ...defaults,
      replicaSetId,
      ...userSettings,
      electionTimeoutMillis: Number(userSettings.electionTimeoutMillis ?? defaults.electionTimeoutMillis),
    },
  };
}
