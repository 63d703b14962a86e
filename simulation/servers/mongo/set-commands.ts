/** Commands on the server and its replica set. */
import { isLoopback } from "../../kernel/loopback.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { isAtLeast } from "../versions.js";
import type { MongoCall, MongoHandler } from "./call.js";
import { readDataRecord } from "./compatibility.js";
import { type MongoSetConfig, readConfig } from "./config.js";
import { MongoError, refuse } from "./errors.js";
import { checkQuorum } from "./quorum.js";
import type { MongoServer } from "./server.js";
import { authenticate } from "./users.js";
import { date, isDocument, long, type MongoDocument, objectId } from "./values.js";

const STATES = { PRIMARY: 1, SECONDARY: 2, ARBITER: 7, DOWN: 8, REMOVED: 10 } as const;

const WIRE_VERSIONS = {
  "3.4": 5,
  "3.6": 6,
  "4.0": 7,
  "4.2": 8,
  "4.4": 9,
  "5.0": 13,
  "6.0": 17,
  "7.0": 21,
  "8.0": 25,
  "8.2": 27,
};

const timestamp = (ms: number): MongoDocument => ({ $timestamp: { t: Math.floor(ms / 1000), i: 1 } });

/** Creates the handler of `hello` or `isMaster`, which differ only in the name of one field. */
function createHelloHandler(primaryField: "isWritablePrimary" | "ismaster"): MongoHandler {
  return ({ server }) => {
    const { view, replicaSetName, process } = server;
    const { config, role, host } = view;
    const commonFields = {
      maxBsonObjectSize: 16_777_216,
      maxMessageSizeBytes: 48_000_000,
      maxWriteBatchSize: 100_000,
      localTime: date(process.now()),
      logicalSessionTimeoutMinutes: 30,
      minWireVersion: 0,
      maxWireVersion: Object.entries(WIRE_VERSIONS).findLast(([release]) => isAtLeast(server.version, release))?.[1],
      readOnly: false,
      ok: 1,
    };
    if (replicaSetName === undefined) return { [primaryField]: true, ...commonFields };
    if (!config)
      return {
        [primaryField]: false,
        secondary: false,
        info: "Does not have a valid replica set config",
        isreplicaset: true,
        ...commonFields,
      };
    const { primary } = view;
    const visible = config.members.filter(({ hidden }) => !hidden);
    const hostLists = Object.entries({
      hosts: visible.filter(({ priority }) => priority > 0),
      passives: visible.filter(({ priority, arbiterOnly }) => priority === 0 && !arbiterOnly),
      arbiters: visible.filter(({ arbiterOnly }) => arbiterOnly),
    }).filter(([, members]) => members.length > 0);
    const setFields = {
      ...Object.fromEntries(hostLists.map(([name, members]) => [name, members.map((member) => member.host)])),
      setName: replicaSetName,
      setVersion: config.version,
      [primaryField]: role === "PRIMARY",
      secondary: role === "SECONDARY",
      ...(view.me?.arbiterOnly ? { arbiterOnly: true } : {}),
      ...(view.me?.hidden ? { hidden: true } : {}),
    };
    return { ...setFields, ...(primary === undefined ? {} : { primary }), me: host, ...commonFields };
  };
}

/** Returns the replica set's configuration. Throws MongoError if there is none. */
function requireConfig({ view, replicaSetName }: MongoServer): MongoSetConfig {
  if (replicaSetName === undefined) throw new MongoError("NoReplicationEnabled", "not running with --replSet");
  if (!view.config) throw new MongoError("NotYetInitialized", "no replset config has been received");
  return view.config;
}

/** Returns how many seconds a member has been running or connected, or 0 if it is unreachable. */
function memberUptime({ view, startedAt }: MongoServer, host: string, now: number): number {
  const since = host === view.host ? startedAt : view.connectedMembers.get(host)?.connectedAt;
  return since === undefined ? 0 : Math.floor((now - since) / 1000);
}

/** Returns the fields that name the member from which another replicates. Only a secondary has such a source. */
function syncSourceFields(config: MongoSetConfig, role: keyof typeof STATES, primary: string): MongoDocument {
  if (role !== "SECONDARY") return { syncSourceHost: "", syncSourceId: -1 };
  return { syncSourceHost: primary, syncSourceId: config.members.find(({ host }) => host === primary)?._id ?? -1 };
}

/** Builds one entry of `members` in the reply to `replSetGetStatus`. */
function memberStatus(
  server: MongoServer,
  config: MongoSetConfig,
  { _id, host }: MongoSetConfig["members"][number],
  now: number,
): MongoDocument {
  const { view } = server;
  const isMe = host === view.host;
  const peer = view.connectedMembers.get(host);
  const role = isMe ? view.role : (peer?.heartbeat.role ?? "DOWN");
  const isUp = isMe || peer !== undefined;
  const writtenAt = isUp ? server.writtenAt : 0;
  const optime = { ts: timestamp(writtenAt), t: long(isUp ? view.term : -1) };
  return {
    _id,
    name: host,
    health: Number(isUp),
    state: STATES[role],
    stateStr: isUp ? role : "(not reachable/healthy)",
    uptime: memberUptime(server, host, now),
    ...(role === "ARBITER" ? {} : { optime, optimeDate: date(writtenAt) }),
    ...syncSourceFields(config, role, view.primary ?? ""),
    infoMessage: "",
    ...(isMe && role === "PRIMARY"
      ? { electionTime: timestamp(view.electedAt), electionDate: date(view.electedAt) }
      : {}),
    configVersion: isUp ? config.version : -1,
    configTerm: isUp ? config.term : -1,
    ...(isMe ? { self: true } : {}),
    lastHeartbeatMessage: "",
  };
}

function replicaSetStatus({ server }: MongoCall): MongoDocument {
  const { view, process, store } = server;
  const config = requireConfig(server);
  const now = process.now();
  const primary = view.primary ?? "";
  const members = config.members.map((member) => memberStatus(server, config, member, now));
  const voting = config.members.filter(({ votes }) => votes > 0);
  const writableVoting = voting.filter(({ arbiterOnly }) => !arbiterOnly);
  return {
    set: config._id,
    date: date(now),
    myState: STATES[view.role],
    term: long(view.term),
    syncSourceHost: view.role === "SECONDARY" ? primary : "",
    syncSourceId: members.find(({ name }) => name === view.host)?.syncSourceId ?? -1,
    heartbeatIntervalMillis: long(2000),
    majorityVoteCount: view.majority,
    writeMajorityCount: Math.min(view.majority, writableVoting.length),
    votingMembersCount: voting.length,
    writableVotingMembersCount: writableVoting.length,
    members,
    ok: 1,
    ...(store.oplogLength > 0 ? { operationTime: timestamp(server.writtenAt) } : {}),
  };
}

async function initiate({ server, target }: MongoCall): Promise<MongoDocument> {
  const { replicaSetName, view, process } = server;
  if (replicaSetName === undefined)
    throw new MongoError("NoReplicationEnabled", "This node was not started with replication enabled.");
  if (view.config) throw new MongoError("AlreadyInitialized", "already initialized");
  const isDefault = !isDocument(target) || Object.keys(target).length === 0;
  // A server that is bound only to loopback cannot reach itself under its host name.
  const me = `${server.hosts.every(isLoopback) ? server.hosts[0] : process.machine.hostname}:${server.port}`;
  const config = readConfig(
    isDefault ? { _id: replicaSetName, members: [{ _id: 0, host: me }] } : target,
    replicaSetName,
    objectId(process),
  );
  const host = await checkQuorum(server, config, "initial");
  server.configure({ ...config, version: 1, term: 1 }, host);
  return isDefault
    ? { info2: "no configuration specified. Using a default configuration for the set", me, ok: 1 }
    : { ok: 1 };
}

async function reconfigure({ server, target, command }: MongoCall): Promise<MongoDocument> {
  const { view, process } = server;
  const old = requireConfig(server);
  const isForced = Boolean(command.force);
  if (view.role !== "PRIMARY" && !isForced) {
    const reason = `replSetReconfig should only be run on a writable PRIMARY. Current state ${view.role};`;
    throw new MongoError("NotWritablePrimary", `New config is rejected :: caused by :: ${reason}`);
  }
  const config = readConfig(target, old._id, objectId(process));
  if (config.version <= old.version && !isForced)
    throw new MongoError(
      "NewReplicaSetConfigurationIncompatible",
      `New config is rejected :: caused by :: Version of new configuration must be greater than old, but ${config.version} is not greater than ${old.version} for replica set ${old._id}`,
    );
  const keepsName = config.members.some((member) => member.host === view.host);
  const host = isForced && keepsName ? view.host : await checkQuorum(server, config, isForced ? "forced" : "normal");
  if (requireConfig(server).version !== old.version)
    throw new MongoError(
      "ConfigurationInProgress",
      "Cannot run replSetReconfig because the node is currently updating its configuration",
    );
  server.configure({ ...config, version: Math.max(config.version, old.version + 1), term: view.term }, host);
  return { ok: 1 };
}

function stepDown({ server, target, command }: MongoCall): MongoDocument {
  const { view, process } = server;
  const { members } = requireConfig(server);
  const seconds = Number(target) || 60;
  const { force, secondaryCatchUpPeriodSecs = force ? 0 : 10 } = command;
  if (seconds < Number(secondaryCatchUpPeriodSecs))
    throw new MongoError("BadValue", "stepdown period must be longer than secondaryCatchUpPeriodSecs");
  if (view.role !== "PRIMARY") throw new MongoError("NotWritablePrimary", "not primary so can't step down");
  if (process.machine.isClusterStopping) refuse("stepping down while the whole cluster stops");
  if (!force && !members.some(({ host, priority }) => priority > 0 && view.connectedMembers.has(host))) {
    const time = new Date(process.now()).toISOString().replace("Z", "+00:00");
    throw new MongoError(
      "ExceededTimeLimit",
      `No electable secondaries caught up as of ${time}. Please use the replSetStepDown command with the argument {force: true} to force node to step down.`,
    );
  }
  view.stepDown(process.now(), seconds);
  server.onChange();
  return { ok: 1 };
}

const getParameter: MongoHandler = ({ server, command }) => {
  if (!command.featureCompatibilityVersion) refuse("getParameter without featureCompatibilityVersion");
  const version = readDataRecord(server.store)?.version ?? refuse("the version of an image without a tag");
  return { featureCompatibilityVersion: { version }, ok: 1 };
};

export const REPLICA_SET_COMMANDS: Readonly<Record<string, MongoHandler>> = {
  authenticate,
  buildInfo: ({ server }) => ({
    version: server.version,
    gitVersion: "0".repeat(40),
    bits: 64,
    note: notSimulatedMessage("the rest"),
    ok: 1,
  }),
  getParameter,
  hello: createHelloHandler("isWritablePrimary"),
  isMaster: createHelloHandler("ismaster"),
  ping: () => ({ ok: 1 }),
  replSetGetConfig: ({ server }) => ({ config: requireConfig(server), ok: 1 }),
  replSetGetStatus: replicaSetStatus,
  replSetInitiate: initiate,
  replSetReconfig: reconfigure,
  replSetStepDown: stepDown,
  replSetTest: ({ server }) => ({ id: server.id, set: server.replicaSetName ?? "", key: server.settings.key, ok: 1 }),
  serverStatus: ({ server }) => ({
    host: server.process.machine.hostname,
    version: server.version,
    process: "mongod",
    pid: long(server.process.pid),
    uptime: Math.floor((server.process.now() - server.startedAt) / 1000),
    localTime: date(server.process.now()),
    note: notSimulatedMessage("the rest"),
    ok: 1,
  }),
};
