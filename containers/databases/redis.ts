/** Sources: the page of the redis image on Docker Hub, and its Dockerfiles in github.com/docker-library/redis. */
import { type DatabaseFacts, firstTwoNumbersOf, storedAt } from "./database.js";

export const REDIS = {
  product: "Redis",
  image: "library/redis",
  programs: ["redis-server"],
  toolNames: ["redis-sentinel"],
  toolPrefixes: ["redis-"],
  user: { name: "redis", uid: 999 },
  port: 6379,
  workingDir: "/data",
  volumes: ["/data"],
  layoutOf: () => ({
    ...storedAt("/data"),
    dataDirSettingPattern: "--dir|^[ \\t]*dir(?= )",
    isUnlocked: true,
    usesWorkingDir: true,
    datalessMode: /--sentinel(\s|$)|^[ \t]*sentinel (monitor|down-after-milliseconds|resolve-hostnames) /m,
  }),
  seriesOf: firstTwoNumbersOf,
  realFiles: [],
  isInMemory: true,
  envOf: ({ release }): Record<string, string> => ({ REDIS_VERSION: release }),
  installation: {
    packages: { debian: "redis-server", conda: "redis-server" },
    version: /^Redis server v=([\d.]+)/,
    paths: ["/etc/redis", "/var/lib/redis", "/run/redis"],
    variables: /^REDIS/,
    urlScheme: /^rediss?$/,
  },
  loadEntryPoint: () => import("./entry-points/redis.sh", { with: { type: "text" } }),
} satisfies DatabaseFacts;
