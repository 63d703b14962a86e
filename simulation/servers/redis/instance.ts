/** The part of a server that all its components use: its settings, log, data and role. */

import type { Process } from "../../kernel/program.js";
import { isAtLeast } from "../versions.js";
import type { RedisConfig } from "./config.js";
import { type ExpiryPolicy, RedisKeyspace } from "./keyspace.js";
import { createLogger, type RedisLog, type RedisLogLevel } from "./log.js";
import type { RedisResult } from "./protocol.js";
import { rdbFormatOf } from "./releases.js";
import { newId, ReplicationStream } from "./stream.js";

/** The memory of a server without data. */
const BASE_MEMORY_BYTES = 1_000_000;

export interface MasterAddress {
  readonly host: string;
  readonly port: number;
}

export abstract class RedisInstance {
  readonly runId: string;
  readonly startedAt: number;
  readonly log: RedisLog;
  readonly databases: readonly RedisKeyspace[];
  readonly replicationStream: ReplicationStream;
  /** Set only on a replica. */
  master: MasterAddress | undefined;
  /** Set while a command runs. Its time stands still, so that no key expires halfway through it. */
  protected running: { readonly now: number; readonly expiryPolicy: ExpiryPolicy } | undefined;
  hasStopped = false;
  /** Undefined if the image's tag does not tell the release. */
  readonly rdbFormat: number | undefined;
  /** Set while the server listens, but is still loading a long AOF. Resolves only if that succeeds. */
  loading: Promise<undefined> | undefined;
  lastHttpWarningAt = Number.NEGATIVE_INFINITY;
  /** Is called with the exit code when the server stops itself. */
  onStop: (code: number) => void = () => {};

  constructor(
    readonly process: Process,
    readonly config: RedisConfig,
    readonly version: string,
    isVersionKnown: boolean,
  ) {
    this.rdbFormat = isVersionKnown ? rdbFormatOf(this.isVersionAtLeast) : undefined;
    this.runId = newId(process.random);
    this.replicationStream = new ReplicationStream(process.random, () => Number(config.get("repl-backlog-size")));
    this.startedAt = process.now();
    // The log shows the role as S for a replica and M for a master.
    this.log = createLogger(process, () => (this.master ? "S" : "M"), config);
    this.databases = Array.from(
      { length: Math.min(1024, Number(config.get("databases")) || 16) },
      (_, db) =>
        new RedisKeyspace({
          now: () => this.running?.now ?? process.now(),
          expiryPolicy: () => this.running?.expiryPolicy ?? this.readersExpiryPolicy,
          // The record can wait for the next write, because the key would also expire again after a restart.
          onExpired: (key) => this.recordChange(db, ["DEL", key]),
        }),
    );
  }

  /** Hands a change to the replicas and the AOF, which is written at the next commit. */
  abstract recordChange(db: number, words: readonly string[]): void;
  abstract releaseHeldChanges(): void;

  /** How long either side of a replication link may be silent. */
  readonly replicationTimeoutMs = (): number => Number(this.config.get("repl-timeout")) * 1000;

  /** Versions up to 7.0 log the startup and shutdown messages as warnings (`#`), and later ones as notices (`*`). */
  get lifecycleLogLevel(): RedisLogLevel {
    return this.isVersionAtLeast(7, 2) ? "*" : "#";
  }

  /** No command gets a reply from now on, because its changes would not be saved. */
  stop(code: number): void {
    this.hasStopped = true;
    this.onStop(code);
  }

  /** Whether the server's version is at least `major.minor`. */
  isVersionAtLeast = (major: number, minor = 0): boolean => isAtLeast(this.version, `${major}.${minor}`);

  /** The total number of changes to the data. */
  get changeCount(): number {
    return this.databases.reduce((sum, db) => sum + db.changeCount, 0);
  }

  /** The size of the data in bytes. */
  get dataSize(): number {
    return this.databases.reduce((sum, db) => sum + db.usedBytes, 0);
  }

  /** The data size plus the server's base memory. */
  get totalMemory(): number {
    return BASE_MEMORY_BYTES + this.dataSize;
  }

  protected get readersExpiryPolicy(): ExpiryPolicy {
    return this.master ? "hide" : "remove";
  }

  /** Discards the reply to a replayed or replicated command. */
  discardReply(reply: RedisResult): void {
    if (reply instanceof Promise) this.process.background(reply);
  }

  removeExpiredKeys(): void {
    for (const db of this.databases) db.removeExpired();
  }
}
