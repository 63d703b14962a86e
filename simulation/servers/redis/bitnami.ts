/**
 * Bitnami's Redis image, which is configured through environment variables. Bitnami's Helm chart runs `redis-server`
 * directly instead.
 */

import { tryCall } from "../../errors.js";
import { folder } from "../../files/layer.js";
import type { Process, Program } from "../../kernel/program.js";
import { notSimulatedMessage, REAL_SERVER_ADVICE } from "../../kernel/unsimulated.js";
import { writeAndReturn } from "../../lib/io/write.js";

const DATA = "/bitnami/redis/data";
const MOUNTED_FOLDER = "/opt/bitnami/redis/mounted-etc";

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

/** Returns a variable's value, or "". A readable file in `NAME_FILE` takes precedence. */
type VariableReader = (name: string) => string;

function readVariable({ env, files }: Process, name: string): string {
  const path = env.get(`${name}_FILE`);
  const content = path ? tryCall(() => Buffer.from(files.read(path)).toString()) : undefined;
  return content?.replace(/\n+$/, "") ?? env.get(name) ?? "";
}

const isYes = (value: string): boolean => /^(?:1|yes|true)$/i.test(value);
const wordsOf = (list: string, separator = /\s+/): string[] => list.split(separator).filter(Boolean);

function tlsOptions(read: VariableReader, port: string): string[] {
  const tlsPort = read("REDIS_TLS_PORT_NUMBER") || read("REDIS_TLS_PORT") || "6379";
  return [
    ...option("--port", tlsPort === port ? "0" : port),
    ...option("--tls-port", tlsPort),
    ...option("--tls-cert-file", read("REDIS_TLS_CERT_FILE")),
    ...option("--tls-key-file", read("REDIS_TLS_KEY_FILE")),
    ...option("--tls-ca-cert-file", read("REDIS_TLS_CA_FILE")),
    ...option("--tls-ca-cert-dir", read("REDIS_TLS_CA_DIR")),
    ...option("--tls-replication", read("REDIS_REPLICATION_MODE") && "yes"),
  ];
}

/** The settings that the real image writes to its redis.conf, unless the user has mounted one. */
function generatedOptions({ files }: Process, read: VariableReader): string[] {
  const port = read("REDIS_PORT_NUMBER") || "6379";
  const isReplica = /^(?:slave|replica)$/.test(read("REDIS_REPLICATION_MODE"));
  const overrides = read("REDIS_OVERRIDES_FILE") || `${MOUNTED_FOLDER}/overrides.conf`;
  const saveRules = read("REDIS_RDB_POLICY").replaceAll("#", " ");
  return [
    ...(isYes(read("REDIS_TLS_ENABLED")) ? tlsOptions(read, port) : ["--port", port]),
    ...(isYes(read("REDIS_ALLOW_REMOTE_CONNECTIONS") || "yes") ? [] : ["--bind", "127.0.0.1"]),
    ...option("--appendonly", read("REDIS_AOF_ENABLED") || "yes"),
    ...(saveRules || isYes(read("REDIS_RDB_POLICY_DISABLED")) ? ["--save", saveRules] : []),
    ...option("--requirepass", read("REDIS_PASSWORD")),
    ...option("--masterauth", read("REDIS_MASTER_PASSWORD")),
    ...option("--aclfile", read("REDIS_ACLFILE")),
    ...wordsOf(read("REDIS_DISABLE_COMMANDS"), /[\s,]+/).flatMap((name) => ["--rename-command", name, ""]),
    ...(isReplica ? option("--replicaof", read("REDIS_MASTER_HOST"), read("REDIS_MASTER_PORT_NUMBER") || "6379") : []),
    ...option("--include", files.kind(overrides) === "file" ? overrides : undefined),
  ];
}

/** Translates the environment variables into flags, and replaces the process with `redis-server`. */
export const run: Program = async (process) => {
  const read: VariableReader = (name) => readVariable(process, name);
  if (!read("REDIS_PASSWORD") && !isYes(read("ALLOW_EMPTY_PASSWORD"))) {
    await logLine(process, "ERROR", EMPTY_PASSWORD_ERROR);
    return 1;
  }
  // Only Sentinel knows which server such a replica follows.
  if (read("REDIS_SENTINEL_HOST") && /^(?:slave|replica)$/.test(read("REDIS_REPLICATION_MODE")))
    return writeAndReturn(process.stderr, `${notSimulatedMessage("REDIS_SENTINEL_HOST")}: ${REAL_SERVER_ADVICE}\n`, 1);
  await logLine(process, "INFO", "** Starting Redis **");
  const mounted = `${MOUNTED_FOLDER}/redis.conf`;
  return process.become([
    "redis-server",
    ...option("--dir", process.files.kind(DATA) ? DATA : undefined),
    ...(process.files.kind(mounted) ? ["--include", mounted] : generatedOptions(process, read)),
    ...option("--daemonize", "no"),
    ...wordsOf(read("REDIS_EXTRA_FLAGS")),
  ]);
};

const GROUP_WRITABLE = { mode: 0o775, uid: 1001, gid: 0 };
export const folders = folder({
  opt: folder({
    bitnami: folder({
      redis: folder({
        etc: folder({}, GROUP_WRITABLE),
        logs: folder({}, GROUP_WRITABLE),
        "mounted-etc": folder({}, GROUP_WRITABLE),
        tmp: folder({}, GROUP_WRITABLE),
      }),
    }),
  }),
  bitnami: folder({ redis: folder({ data: folder({}, GROUP_WRITABLE) }) }),
});
