import { describeEntryPoint, type EntryPointCase } from "./cases.js";

const setting = (name: string, value: string) => ({
  command: ["redis-cli", "config", "get", name],
  stdout: `${name}\n${value}`,
});
const dumpMode = (mode: string) => ({ command: "redis-cli save >/dev/null; stat -c %a /data/dump.rdb", stdout: mode });
const startScript = (text: string) => ({ command: ["sh", "-c", text] });

const sentinelCase = (program: string): EntryPointCase => ({
  title: `runs ${program}`,
  ...startScript(`echo port 6379 >/tmp/s.conf; exec ${program} /tmp/s.conf`),
  checks: [{ command: "redis-cli -h $POD_IP role", stdout: "sentinel" }],
  isNotSimulated: true,
});

describeEntryPoint("redis", [
  {
    title: "passes flags to a server that keeps its files private, and takes other pods without a password",
    args: ["--maxmemory 2mb"],
    env: { VALKEY_EXTRA_FLAGS: "--maxmemory 1mb" },
    checks: [
      setting("maxmemory", "2097152"),
      dumpMode("600"),
      { command: "redis-cli -h $POD_IP ping", stdout: "PONG" },
      { command: "echo $REDIS_VERSION; /usr/local/bin/redis-server -v", stdout: /^([\d.]+)\nRedis server v=\1 / },
    ],
  },
  {
    title: "keeps protected mode that a file sets, which a pattern includes from the server's folder",
    args: ["/conf/redis.conf"],
    files: { "/conf": { "redis.conf": "dir /conf\r\ninclude *.inc\r\ndir /data", "a.inc": '"protected-mode" yes' } },
    checks: [setting("protected-mode", "yes")],
  },
  {
    title: "finds the entry point at its path from a script on a volume, and keeps that script's umask",
    command: ["sh", "/scripts/start.sh"],
    files: { "/scripts": { "start.sh": "umask 027\nexec /usr/local/bin/docker-entrypoint.sh redis-server\n" } },
    checks: [dumpMode("640")],
  },
  {
    title: "reads directives from standard input",
    ...startScript("echo maxmemory 5mb | redis-server --appendonly yes -"),
    checks: [setting("maxmemory", "5242880"), setting("protected-mode", "no"), dumpMode("644")],
    isNotSimulated: true,
  },
  sentinelCase("/usr/local/bin/redis-sentinel"),
]);

describeEntryPoint(
  "valkey/valkey",
  [
    {
      title: "appends VALKEY_EXTRA_FLAGS to any command, and has a folder for a socket",
      args: ["sh", "-c", 'exec redis-server --maxmemory 1mb "$@"', "sh"],
      env: { VALKEY_EXTRA_FLAGS: "--maxmemory 2mb --unixsocket /run/valkey/v.sock" },
      checks: [
        setting("maxmemory", "2097152"),
        dumpMode("600"),
        { command: "valkey-cli -s /run/valkey/v.sock ping", stdout: "PONG" },
        { command: "echo $VALKEY_VERSION; redis-cli --version", stdout: /^([\d.]+)\nvalkey-cli \1/ },
      ],
    },
    sentinelCase("redis-sentinel"),
  ],
  { hasSimulation: false },
);
