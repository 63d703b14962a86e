/** Sources: the page of valkey/valkey on Docker Hub, and its Dockerfiles in github.com/valkey-io/valkey-container. */
import type { DatabaseFacts } from "./database.js";
import { REDIS } from "./redis.js";

export const VALKEY = {
  ...REDIS,
  product: "Valkey",
  image: "valkey/valkey",
  programs: ["valkey-server", "redis-server"],
  toolNames: [
    "valkey-sentinel",
    "redis-sentinel",
    "redis-cli",
    "redis-benchmark",
    "redis-check-aof",
    "redis-check-rdb",
  ],
  toolPrefixes: ["valkey-"],
  envOf: ({ release }) => ({ VALKEY_VERSION: release }),
  filesOf: () => [{ path: "/run/valkey" }],
  installation: {
    packages: { debian: "valkey-server", conda: "valkey-server" },
    version: /^(?:Valkey s|S)erver v=([\d.]+)/,
    paths: ["/etc/valkey", "/var/lib/valkey", "/run/valkey"],
    variables: /^VALKEY/,
    urlScheme: /^valkeys?$/,
  },
} satisfies DatabaseFacts;
