import type { CommandGroup, RedisCall } from "../command.js";
import { parseInteger } from "../numbers.js";
import { OK, RedisError, type RedisReply, StatusReply } from "../protocol.js";
import { describeClient } from "./connection.js";

/** Implements `REPLICAOF NO ONE`. */
function promoteToMaster({ masterLink, replicationStream, log }: RedisCall["server"], requesterNote: string): void {
  masterLink.setMaster(undefined);
  replicationStream.rotateId();
  log(
    "*",
    `Setting secondary replication ID to ${replicationStream.formerId}, valid up to offset: ${replicationStream.formerEndOffset}. New replication ID is ${replicationStream.id}`,
  );
  log("*", `MASTER MODE enabled ${requesterNote}`);
}

function replicaOf(call: RedisCall, host: string, port: string): RedisReply {
  const { server, session } = call;
  const { masterLink, replicationStream, log } = server;
  if (server.cluster) throw new RedisError("ERR REPLICAOF not allowed in cluster mode.");
  const requesterNote = `(user request from '${describeClient(session, call)}')`;
  if (host.toUpperCase() === "NO" && port.toUpperCase() === "ONE") {
    if (server.master) promoteToMaster(server, requesterNote);
    return OK;
  }

  const portNumber = parseInteger(port, "ERR Invalid master port");
  if (portNumber < 0 || portNumber > 65_535) throw new RedisError("ERR Invalid master port");
  if (server.master?.host === host && server.master.port === portNumber) {
    log(
      "*",
      "REPLICAOF would result into synchronization with the master we are already connected with. No operation performed.",
    );
    return new StatusReply("OK Already connected to specified master");
  }

  if (!server.master) {
    replicationStream.hasBacklog = true;
    const reason = "I may be able to synchronize with the new master with just a partial transfer.";
    log("*", `Before turning into a replica, using my own master parameters to synthesize a cached master: ${reason}`);
  }
  masterLink.setMaster({ host, port: portNumber });
  log("*", `REPLICAOF ${host}:${portNumber} enabled ${requesterNote}`);
  return OK;
}

/**
 * Implements REPLCONF, with which a replica reports its listening port or acknowledges a replication offset.
 * Acknowledgements get no reply.
 */
function replconf({ server, session }: RedisCall, ...args: string[]): RedisReply | undefined {
  for (let i = 0; i + 1 < args.length; i += 2) {
    const name = args[i].toLowerCase();
    if (name === "ack") {
      server.replicas.acknowledge(session, parseInteger(args[i + 1]));
      return undefined;
    }
    if (name === "ip-address") session.replicaHost = args[i + 1];
    if (name === "listening-port") session.replicaPort = parseInteger(args[i + 1]);
  }
  return OK;
}

export const REPLICATION: CommandGroup = {
  reads: {
    "PSYNC replicationid offset": ({ server, session }, id, offset) => {
      if (server.master && server.masterLink.state !== "connected")
        throw new RedisError("NOMASTERLINK Can't SYNC while not connected with my master");
      server.replicas.handlePsync(session, id, parseInteger(offset));
      return undefined;
    },
    "REPLCONF ...": replconf,
    "REPLICAOF host port": replicaOf,
    ROLE: ({ server }) => {
      const { masterLink, replicationStream, replicas } = server;
      if (server.master)
        return [
          "slave",
          server.master.host,
          server.master.port,
          masterLink.state,
          masterLink.state === "connected" ? replicationStream.offset : -1,
        ];
      return [
        "master",
        replicationStream.offset,
        replicas.list().map(({ session, port, ackOffset }) => [session.replicaHost, String(port), String(ackOffset)]),
      ];
    },
    "SLAVEOF host port": replicaOf,
    "WAIT numreplicas timeout": ({ server, session }, count, ms) => {
      if (server.master)
        throw new RedisError(
          "ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica is configured to be writable (which is not the default) writes to replicas are just local and are not propagated.",
        );
      const timeoutMs = parseInteger(ms, "ERR timeout is not an integer or out of range");
      if (timeoutMs < 0) throw new RedisError("ERR timeout is negative");
      return server.replicas.waitForAcks(session, parseInteger(count), timeoutMs);
    },
  },
};
