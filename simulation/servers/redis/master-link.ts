/** The connection of a replica to its master. Source: replication.c, syncWithMaster. */

import { SystemError } from "../../errors.js";
import { traceCredentials } from "../../kernel/network/logins.js";
import { closeWhenSilent } from "../../kernel/network/stalls.js";
import { serverOf } from "../../kernel/network/virtual-network.js";
import { type ClientConnection, connect, HostUnreachableError, NameResolutionError } from "../../lib/net/connection.js";
import type { MasterAddress } from "./instance.js";
import type { RedisPersistence } from "./persistence.js";
import { encode, RedisError, RedisReader, type RedisReply, StatusReply } from "./protocol.js";
import { findFormatError } from "./rdb.js";
import type { RedisReplicas } from "./replicas.js";
import { RedisSession, type SessionHost } from "./session.js";

/** What a replica's link needs of its server. */
export interface ReplicationHost extends SessionHost {
  readonly persistence: RedisPersistence;
  readonly replicas: RedisReplicas;
}

/** The states that `ROLE` reports. */
type LinkState = "connect" | "connecting" | "sync" | "connected";

const RECONNECT_MS = 1000;

/** Thrown if the connection to the master ends, or the master rejects the handshake. */
class LinkLostError extends Error {}

/** Sends a command to the master, and waits for the reply. */
type MasterCommandSender = (...args: readonly string[]) => Promise<RedisReply>;

export class ReplicationLink {
  state: LinkState = "connect";
  /** When the master last sent data, in milliseconds. */
  lastReceivedAt = 0;
  downSince: number | undefined;
  private connection: ClientConnection | undefined;
  private onMasterChanged: () => void = () => {};

  constructor(private readonly server: ReplicationHost) {
    const [, host, port] = /^(\S+)\s+(\d+)$/.exec(server.config.get("replicaof")) ?? [];
    if (host) server.master = { host, port: Number(port) };
  }

  /** Sets the master to replicate. Undefined promotes this server to master. */
  setMaster(master: MasterAddress | undefined): void {
    this.server.releaseHeldChanges();
    this.server.master = master;
    this.server.config.set("replicaof", master ? `${master.host} ${master.port}` : "");
    if (!master) this.server.replicationStream.forceSelect();
    this.state = "connect";
    this.connection?.stream.destroy();
    this.report();
    this.onMasterChanged();
  }

  /** Records the state of the link. Without an error, it works or is no longer wanted. */
  private report(error?: string): void {
    const { process, config } = this.server;
    const credentials = /NOAUTH|WRONGPASS/.test(error ?? "")
      ? traceCredentials(process.env, this.connection?.stream, {
          user: config.get("masteruser"),
          password: config.get("masterauth"),
        })
      : undefined;
    const state = this.connection ? "retries" : "unreachable";
    const by = serverOf(this.connection?.stream);
    process.reportAttempt({ kind: "replication", target: "", state, error, by, credentials });
  }

  /** Maintains the connection to the master for the server's lifetime. */
  async run(): Promise<never> {
    const { process, log } = this.server;
    for (;;) {
      const { master } = this.server;
      if (!master) {
        await process.until(new Promise<void>((resolve) => (this.onMasterChanged = resolve)));
        continue;
      }
      log("*", `Connecting to MASTER ${master.host}:${master.port}`);
      const wasConnected = await this.connectOnce(master);
      // If the master was changed in the meantime, switch to the new one immediately.
      if (this.server.master !== master) continue;
      if (wasConnected) log("*", `Reconnecting to MASTER ${master.host}:${master.port}`);
      else await process.sleep(RECONNECT_MS);
    }
  }

  /** Connects to the master and replicates until the connection ends. Returns whether the initial sync completed. */
  private async connectOnce(master: MasterAddress): Promise<boolean> {
    const { process, log } = this.server;
    this.state = "connecting";
    const startedAt = process.now();
    const isWanted = (): boolean =>
      this.server.master === master && process.now() - startedAt < this.server.replicationTimeoutMs();
    try {
      // Resolve the host name on every attempt, because the master's IP address changes if its pod is replaced.
      this.connection = await connect(process, master.host, master.port, undefined, isWanted);
      closeWhenSilent(process, this.connection.stream, this.server.replicationTimeoutMs, () =>
        log("#", "MASTER timeout: no data nor PING received..."),
      );
      log("*", "MASTER <-> REPLICA sync started");
      log("*", "Non blocking connect for SYNC fired the event.");
      await this.replicate(this.connection);
    } catch (error) {
      this.logFailure(error);
      if (this.server.master === master && error instanceof Error && error.message) this.report(error.message);
    } finally {
      this.connection?.stream.destroy();
      this.connection = undefined;
    }

    // The compiler does not know that `replicate` changes the state.
    const wasConnected = (this.state as LinkState) === "connected";
    if (wasConnected) {
      log("*", "Connection with master lost.");
      log("*", "Caching the disconnected master state.");
    }
    this.state = "connect";
    this.downSince ??= process.now();
    return wasConnected;
  }

  /** Logs why the link failed. Rethrows an unexpected error. */
  private logFailure(error: unknown): void {
    const { log } = this.server;
    if (error instanceof NameResolutionError) {
      const reason = error.code === "EAI_AGAIN" ? "Resource temporarily unavailable" : "Invalid argument";
      log("#", `Unable to connect to MASTER: ${reason}`);
    } else if (error instanceof HostUnreachableError) {
      log("*", "MASTER <-> REPLICA sync started");
      log("#", `Error condition on socket for SYNC: ${error.message}`);
    } else if (error instanceof LinkLostError || error instanceof RedisError || error instanceof SystemError) {
      if (error.message !== "") log("#", error.message);
    } else {
      throw error;
    }
  }

  /** Synchronizes with the master, and then applies the master's commands until the link is lost. */
  private async replicate({ input, output }: ClientConnection): Promise<never> {
    const { replicationStream, process } = this.server;
    const reader = new RedisReader();
    const nextReply = async (): Promise<RedisReply> => {
      const reply = await reader.next(input);
      if (reply === undefined) throw new LinkLostError();
      this.lastReceivedAt = process.now();
      return reply;
    };
    const sendCommand: MasterCommandSender = async (...args) => {
      await output.write(Buffer.from(encode(args), "latin1"));
      return nextReply();
    };

    await this.handshake(sendCommand);
    await this.synchronize(sendCommand, nextReply);

    const masterSession = new RedisSession(this.server, 0);
    const unapplied: string[] = [];
    masterSession.isMaster = true;
    masterSession.seesExpiredKeys = true;
    masterSession.db = replicationStream.db ?? 0;
    for (;;) {
      // Acknowledge before reading, because the master waits for a first acknowledgement.
      await output.write(encode(["REPLCONF", "ACK", String(replicationStream.offset)]));
      do this.apply(masterSession, await nextReply(), unapplied);
      while (reader.pendingReplies.length > 0);
      await process.turn();
    }
  }

  private async handshake(sendCommand: MasterCommandSender): Promise<void> {
    const { config, log } = this.server;
    const pong = await sendCommand("PING");
    if (pong instanceof RedisError && !/^(?:NOAUTH|NOPERM)/.test(pong.message))
      throw new LinkLostError(`Error reply to PING from master: '-${pong.message}'`);
    log("*", "Master replied to PING, replication can continue...");

    const user = config.get("masteruser");
    const password = config.get("masterauth");
    if (password !== "") {
      const credentials = user === "" ? [password] : [user, password];
      const authReply = await sendCommand("AUTH", ...credentials);
      if (authReply instanceof RedisError) throw new LinkLostError(`Unable to AUTH to MASTER: -${authReply.message}`);
    }

    const portReply = await sendCommand("REPLCONF", "listening-port", config.get("port"));
    if (portReply instanceof RedisError)
      log("*", `(Non critical) Master does not understand REPLCONF listening-port: -${portReply.message}`);
    const announcedHost = config.get("replica-announce-ip");
    if (announcedHost) await sendCommand("REPLCONF", "ip-address", announcedHost);
    await sendCommand("REPLCONF", "capa", "eof", "capa", "psync2");
  }

  /** Sends PSYNC, and performs the full or partial synchronization that the master chooses. */
  private async synchronize(sendCommand: MasterCommandSender, nextReply: () => Promise<RedisReply>): Promise<void> {
    const { log, replicationStream } = this.server;
    const position = replicationStream.offset + 1;
    if (replicationStream.hasBacklog)
      log("*", `Trying a partial resynchronization (request ${replicationStream.id}:${position}).`);
    else log("*", "Partial resynchronization not possible (no cached master)");
    const psyncReply = await sendCommand(
      "PSYNC",
      ...(replicationStream.hasBacklog ? [replicationStream.id, String(position)] : ["?", "-1"]),
    );

    const [syncType, id, offset] = psyncReply instanceof StatusReply ? psyncReply.text.split(" ") : [];
    if (syncType === "FULLRESYNC") this.fullSync(id, Number(offset), await this.receiveSnapshot(nextReply));
    else if (syncType === "CONTINUE") this.partialSync(id);
    else {
      const text = psyncReply instanceof RedisError ? psyncReply.message : "";
      log("#", `Unexpected reply to PSYNC from master: -${text}`);
      log("*", "Retrying with SYNC...");
      throw new LinkLostError(`MASTER aborted replication with an error: ${text}`);
    }
    this.state = "connected";
    this.downSince = undefined;
    this.report();
  }

  private async receiveSnapshot(nextReply: () => Promise<RedisReply>): Promise<string> {
    this.state = "sync";
    const data = await nextReply();
    if (typeof data !== "string") throw new LinkLostError("Bad protocol from MASTER, the first byte is not '$'");
    return data;
  }

  private fullSync(id: string, offset: number, data: string): void {
    const { log, replicationStream, persistence, replicas, config } = this.server;
    log("*", `Full resync from master: ${id}:${offset}`);
    const formatError = findFormatError(data, this.server.rdbFormat);
    if (formatError) throw new LinkLostError(formatError);
    if (replicationStream.hasBacklog) log("*", "Discarding previously cached master state.");
    log("*", "MASTER <-> REPLICA sync: receiving streamed RDB from master with EOF to disk");
    log("*", "MASTER <-> REPLICA sync: Flushing old data");
    log("*", "MASTER <-> REPLICA sync: Loading DB in memory");
    replicas.disconnectAll();
    const { auxFields } = persistence.loadSnapshot(data);
    replicationStream.adopt(id, offset, Number(auxFields.get("repl-stream-db") ?? 0));
    persistence.keepMasterSnapshot(data);
    log("*", "MASTER <-> REPLICA sync: Finished with success");
    if (config.get("appendonly") === "yes") persistence.startAof();
  }

  private partialSync(id: string): void {
    const { log, replicationStream } = this.server;
    log("*", "Successful partial resynchronization with master.");
    if (id !== replicationStream.id) {
      log("*", `Master replication ID changed to ${id}`);
      replicationStream.rotateId();
      replicationStream.id = id;
    }
    log("*", "MASTER <-> REPLICA sync: Master accepted a Partial Resynchronization.");
  }

  private apply(master: RedisSession, args: RedisReply, unapplied: string[]): void {
    if (!Array.isArray(args)) return;
    this.server.discardReply(this.server.handleCommand(master, args.map(String)));
    unapplied.push(encode(args));
    // The offset stays before an open transaction, so that a new connection receives all of it again.
    if (master.queuedCommands) return;
    this.server.replicationStream.db = master.db;
    this.server.replicas.propagate(unapplied.splice(0).join(""));
  }
}
