/** Asks a Redis or Valkey to save its keys. Source: the pages of SAVE and INFO on redis.io. */

import { realpathSync, statfsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { isWithin } from "../../../../api/machinery/paths.js";
import { readHead } from "../../../../host/files/read-head.js";
import type { RunContainer, SaveFailure } from "../../messages.js";
import type { LocalDescription } from "../description.js";
import { type CallServer, isLoading, type ServerReply } from "./client.js";

const DEFAULT_PORT = 6379;
const MAX_SETTINGS_BYTES = 8192;
const RETRY_MS = 100;
/** The server may be able to save, but does not let mockube ask. */
const REFUSAL = /^(?:NOAUTH|NOPERM|DENIED|ERR unknown command)/;

/** The error with which a caller destroys the socket of a server that hangs. */
export class NoAnswerError extends Error {}

/** What is known of a server before it is asked. */
export interface RedisSettings {
  readonly port: number;
  readonly password: string | undefined;
  /** Whether it was started with save points and without an append-only file. Undefined if that is unknown. */
  readonly takesSnapshots: boolean | undefined;
  /** The container's path of its RDB file, if that is known. */
  readonly dumpFile?: string | undefined;
}

/** The entry point of the machine's server has read its configuration. Of any other, only the arguments are known. */
export function findRedisSettings(
  { argv, redisSettingsFile }: Pick<LocalDescription, "argv" | "redisSettingsFile">,
  ports: readonly number[],
): RedisSettings {
  const recorded = redisSettingsFile && readHead(redisSettingsFile, MAX_SETTINGS_BYTES);
  if (recorded) {
    const [port, takesSnapshots, password, dumpFile] = recorded.split("\0");
    return { port: Number(port), password, takesSnapshots: takesSnapshots === "yes", dumpFile };
  }
  const passwordFlag = argv.lastIndexOf("--requirepass");
  return {
    port: ports.includes(DEFAULT_PORT) ? DEFAULT_PORT : Math.min(...ports),
    password: passwordFlag < 0 ? undefined : argv[passwordFlag + 1],
    takesSnapshots: undefined,
  };
}

/** The server names its folder by the mount path, or without mounts by the path on this machine. */
export function findVolume({ mounts }: RunContainer, dir: string): string | undefined {
  const volumes = mounts.flatMap((mount) => (mount.kind === "folder" && !mount.readOnly ? mount : []));
  return volumes.find(({ path, folder }) => isWithin(dir, path) || isWithin(dir, realpathSync(folder)))?.folder;
}

/** The server's reply does not say why a write has failed, and a full disk also loses its log. */
function describeFreeSpace(volume: string | undefined): string {
  if (volume === undefined) return "";
  const { bavail, bsize } = statfsSync(volume);
  return `, and its disk has ${Math.floor((bavail * bsize) / 2 ** 20)} MiB free`;
}

export async function saveSnapshot(call: CallServer, volume: string | undefined): Promise<SaveFailure | undefined> {
  let reply = await call("SAVE");
  // That save lacks the latest writes.
  while (reply.isError && reply.text.includes("Background save already in progress")) {
    await sleep(RETRY_MS);
    reply = await call("SAVE");
  }
  if (!reply.isError || isLoading(reply)) return undefined;
  const reason = `the server answered SAVE with "${reply.text}"`;
  return REFUSAL.test(reply.text)
    ? { reason, wasNotAsked: true }
    : { reason: `${reason}${describeFreeSpace(volume)}; its log may say more` };
}

/** A server keeps an acknowledged write in memory for as long as it cannot append it. */
async function checkAppendOnlyFile(call: CallServer, volume: string): Promise<SaveFailure | undefined> {
  const { text } = await call("INFO", "persistence");
  if (!text.includes("aof_last_write_status:err")) return undefined;
  return { reason: `the server cannot write its append-only file${describeFreeSpace(volume)}` };
}

async function askForFolder(call: CallServer, password: string | undefined): Promise<ServerReply> {
  // A wrong password shows in the next reply.
  if (password) await call("AUTH", password);
  return call("CONFIG", "GET", "dir");
}

/** Leaves a server alone that does not save to a volume. Rejects if the connection ends before a save is confirmed. */
export async function saveRedis(
  call: CallServer,
  { password, takesSnapshots }: RedisSettings,
  container: RunContainer,
): Promise<SaveFailure | undefined> {
  let dir: ServerReply;
  try {
    dir = await askForFolder(call, password);
  } catch (error) {
    if (takesSnapshots === false) return undefined;
    // A port that mockube has only assumed may expect TLS.
    const wasNotAsked = takesSnapshots === undefined && !(error instanceof NoAnswerError);
    return { reason: (error as Error).message, wasNotAsked };
  }
  if (isLoading(dir)) return undefined;
  if (dir.isError) {
    if (takesSnapshots !== undefined) return takesSnapshots ? saveSnapshot(call, undefined) : undefined;
    return { reason: `the server answered CONFIG with "${dir.text}"`, wasNotAsked: REFUSAL.test(dir.text) };
  }
  const volume = findVolume(container, dir.text);
  if (volume === undefined) return undefined;
  if ((await call("CONFIG", "GET", "appendonly")).text === "yes") return checkAppendOnlyFile(call, volume);
  const savePoints = await call("CONFIG", "GET", "save");
  return savePoints.text === "" ? undefined : saveSnapshot(call, volume);
}
