/** The replicas of this server. Source: replication.c, masterTryPartialResynchronization and syncCommand. */

import { closeWhenSilent } from "../../kernel/network/stalls.js";
import type { BlockedClients } from "./blocked-clients.js";
import type { RedisInstance } from "./instance.js";
import type { RedisPersistence } from "./persistence.js";
import { encode, type RedisReply } from "./protocol.js";
import type { RedisSession } from "./session.js";

type ReplicasHost = RedisInstance & { readonly persistence: RedisPersistence; readonly blockedClients: BlockedClients };

interface RedisReplica {
  readonly session: RedisSession;
  /** The port on which the replica listens. */
  port: number;
  /** The replica's last reported position. */
  ackOffset: number;
}

const nameOf = ({ session, port }: RedisReplica): string => `${session.replicaHost}:${port}`;

export class RedisReplicas {
  private readonly bySession = new Map<RedisSession, RedisReplica>();

  constructor(private readonly server: ReplicasHost) {}

  /** The replicas that have completed their sync. */
  list(): readonly RedisReplica[] {
    return [...this.bySession.values()];
  }

  /**
   * `PSYNC`: does a partial resync if possible, and a full resync otherwise. `id` is the replica's replication ID, or
   * "?" if it has none. `position` is the offset of the first byte that the replica needs.
   */
  handlePsync(session: RedisSession, id: string, position: number): void {
    const { replicationStream, log } = this.server;
    const replica: RedisReplica = { session, port: session.replicaPort, ackOffset: position - 1 };
    const name = nameOf(replica);
    log("*", `Replica ${name} asks for synchronization`);

    const missed = replicationStream.backlogSince(id, position);
    if (missed !== undefined) {
      session.send(`+CONTINUE ${replicationStream.id}\r\n${missed}`);
      log(
        "*",
        `Partial resynchronization request from ${name} accepted. Sending ${missed.length} bytes of backlog starting from offset ${position}.`,
      );
    } else {
      log("*", this.explainFullResync(name, id, position));
      this.startFullResync(replica);
    }

    this.bySession.set(session, replica);
    const onTimeout = (): void => log("#", `Disconnecting timedout replica (streaming sync): ${name}`);
    if (session.connection)
      closeWhenSilent(this.server.process, session.connection, this.server.replicationTimeoutMs, onTimeout);
    session.onClose(() => {
      this.bySession.delete(session);
      log("*", `Connection with replica ${name} lost.`);
    });
  }

  private explainFullResync(replicaName: string, id: string, position: number): string {
    const { replicationStream } = this.server;
    if (id === "?") return `Full resync requested by replica ${replicaName}`;
    if (id === replicationStream.id)
      return `Unable to partial resync with replica ${replicaName} for lack of backlog (Replica request was: ${position}).`;
    const ours = `'${replicationStream.id}' and '${replicationStream.formerId}'`;
    return `Partial resynchronization not accepted: Replication ID mismatch (Replica asked for '${id}', my replication IDs are ${ours})`;
  }

  private startFullResync(replica: RedisReplica): void {
    const { replicationStream, log, persistence } = this.server;
    if (!replicationStream.hasBacklog) {
      replicationStream.rotateId();
      // A new backlog has no previous replication ID.
      replicationStream.formerId = "0".repeat(40);
      replicationStream.formerEndOffset = -1;
      replicationStream.hasBacklog = true;
      log(
        "*",
        `Replication backlog created, my new replication IDs are '${replicationStream.id}' and '${replicationStream.formerId}'`,
      );
    }

    // A replica only forwards its master's stream, so the snapshot must name the selected database.
    if (!this.server.master) replicationStream.forceSelect();
    replica.ackOffset = replicationStream.offset;
    replica.session.send(
      `+FULLRESYNC ${replicationStream.id} ${replicationStream.offset}\r\n${encode(persistence.snapshot())}`,
    );

    // The snapshot is already sent. The child process only imitates the pid and log messages of a real transfer.
    log("*", "Starting BGSAVE for SYNC with target: replicas sockets");
    const pid = persistence.runInChildProcess(
      "redis-rdb-to-slaves",
      () => {},
      () => {
        log("*", "Background RDB transfer terminated with success");
        const name = nameOf(replica);
        log(
          "*",
          `Streamed RDB transfer with replica ${name} succeeded (socket). Waiting for REPLCONF ACK from replica to enable streaming`,
        );
        log("*", `Synchronization with replica ${name} succeeded`);
      },
    );
    log("*", `Background RDB transfer started by pid ${pid}`);
  }

  /** `REPLCONF ACK`: the replica has reached this position. */
  acknowledge(session: RedisSession, offset: number): void {
    const replica = this.bySession.get(session);
    if (!replica) return;
    replica.ackOffset = offset;
    this.server.blockedClients.retryAll();
  }

  /** Appends to the replication stream, and sends it to the replicas. */
  propagate(text: string): void {
    this.server.replicationStream.append(text);
    for (const session of this.bySession.keys()) session.send(text);
  }

  /** Disconnects all replicas, which makes them reconnect and resynchronize. */
  disconnectAll(): void {
    for (const session of this.bySession.keys()) session.close();
  }

  /** `WAIT`: blocks until `count` replicas have acknowledged the current offset, and returns how many have. */
  waitForAcks(session: RedisSession, count: number, ms: number): RedisReply | Promise<RedisReply> {
    const { offset } = this.server.replicationStream;
    const countAcks = (): number => this.list().filter(({ ackOffset }) => ackOffset >= offset).length;
    return this.server.blockedClients.block(
      session,
      ms,
      () => (countAcks() >= count ? countAcks() : undefined),
      countAcks,
    );
  }
}
