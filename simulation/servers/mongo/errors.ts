import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import type { MongoDocument } from "./values.js";

const CODES = {
  BadValue: 2,
  FailedToParse: 9,
  UserNotFound: 11,
  Unauthorized: 13,
  TypeMismatch: 14,
  AuthenticationFailed: 18,
  AlreadyInitialized: 23,
  PathNotViable: 28,
  RoleNotFound: 31,
  ConflictingUpdateOperators: 40,
  NamespaceExists: 48,
  InvalidIdField: 53,
  CommandNotFound: 59,
  ImmutableField: 66,
  NodeNotFound: 74,
  NoReplicationEnabled: 76,
  InvalidReplicaSetConfig: 93,
  NotYetInitialized: 94,
  NewReplicaSetConfigurationIncompatible: 103,
  ConfigurationInProgress: 109,
  ExceededTimeLimit: 262,
  DuplicateKey: 11_000,
  NotWritablePrimary: 10_107,
  NotPrimaryOrSecondary: 13_436,
  Location51003: 51_003,
  Location4926900: 4_926_900,
  Location7369100: 7_369_100,
} as const;

/** The reply to a command that fails. Source: error_codes.yml. */
export class MongoError extends Error {
  readonly code: number;

  constructor(
    readonly codeName: keyof typeof CODES,
    message: string,
    /** More fields of a write error. */
    readonly details: MongoDocument = {},
  ) {
    super(message);
    this.code = CODES[codeName];
  }
}

/** The command needs something that is not simulated, and has changed nothing. */
export class MongoRefusal extends MongoError {}

export function refuse(what: string): never {
  throw new MongoRefusal("BadValue", notSimulatedMessage(what));
}
