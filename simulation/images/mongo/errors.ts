const CODES = {
  BadValue: 2,
  FailedToParse: 9,
  AlreadyInitialized: 23,
  CommandNotFound: 59,
  NodeNotFound: 74,
  NoReplicationEnabled: 76,
  InvalidReplicaSetConfig: 93,
  NotYetInitialized: 94,
  NewReplicaSetConfigurationIncompatible: 103,
  ConfigurationInProgress: 109,
  DuplicateKey: 11_000,
  NotWritablePrimary: 10_107,
  NotPrimaryOrSecondary: 13_436,
} as const;

/** The reply to a command that fails. Source: error_codes.yml. */
export class MongoError extends Error {
  readonly code: number;

  constructor(
    readonly codeName: keyof typeof CODES,
    message: string,
  ) {
    super(message);
    this.code = CODES[codeName];
  }
}
