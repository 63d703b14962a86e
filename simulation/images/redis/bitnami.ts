/**
 * Bitnami's Redis image, which is configured through environment variables. Bitnami's Helm chart runs `redis-server`
 * directly instead.
 */
import { folder } from "../../files/layer.js";
import type { Process, Program } from "../../program.js";

const DATA = "/bitnami/redis/data";

const EMPTY_PASSWORD_ERROR =
  "The REDIS_PASSWORD environment variable is empty or not set. Set the environment variable ALLOW_EMPTY_PASSWORD=yes to allow the container to be started with blank passwords. This is only recommended for development.";

function logLine(process: Process, level: string, text: string): Promise<void> {
  // The time of day with hundredths of a second, such as `09:30:15.25`.
  const time = new Date(process.now()).toISOString().slice(11, 22);
  return process.stdout.write(`redis ${time} ${level.padEnd(5)} ==> ${text}\n`);
}

/** Returns a flag followed by its values, or an empty list if a value is missing or empty. */
const option = (name: string, ...values: readonly (string | undefined)[]): readonly string[] =>
  values.every((value) => value) ? [name, ...(values as readonly string[])] : [];

/** Translates the environment variables into flags, and replaces the process with `redis-server`. */
export const run: Program = async (process) => {
  const { env } = process;
  if (!env.get("REDIS_PASSWORD") && env.get("ALLOW_EMPTY_PASSWORD") !== "yes") {
    await logLine(process, "ERROR", EMPTY_PASSWORD_ERROR);
    return 1;
  }
  await logLine(process, "INFO", "** Starting Redis **");
  const isReplica = /^(?:slave|replica)$/.test(env.get("REDIS_REPLICATION_MODE") ?? "");
  return process.become([
    "redis-server",
    ...option("--port", env.get("REDIS_PORT_NUMBER") ?? "6379"),
    ...option("--dir", process.files.kind(DATA) ? DATA : undefined),
    ...option("--appendonly", env.get("REDIS_AOF_ENABLED") ?? "yes"),
    ...option("--requirepass", env.get("REDIS_PASSWORD")),
    ...option("--masterauth", env.get("REDIS_MASTER_PASSWORD")),
    ...(isReplica
      ? option("--replicaof", env.get("REDIS_MASTER_HOST"), env.get("REDIS_MASTER_PORT_NUMBER") ?? "6379")
      : []),
  ]);
};

const GROUP_WRITABLE = { mode: 0o775, uid: 1001, gid: 0 };
export const folders = folder({
  opt: folder({
    bitnami: folder({
      redis: folder({
        etc: folder({}, GROUP_WRITABLE),
        "mounted-etc": folder({}, GROUP_WRITABLE),
        tmp: folder({}, GROUP_WRITABLE),
      }),
    }),
  }),
  bitnami: folder({ redis: folder({ data: folder({}, GROUP_WRITABLE) }) }),
});
