import { posix } from "node:path";
import { REDIS } from "../../../containers/databases/redis.js";
import { folder, link, nested } from "../../files/layer.js";
import type { Program } from "../../kernel/program.js";
import { assignDataOwner } from "../../servers/database/data-owner.js";
import { folders as bitnamiFolders, run as bitnamiRunScript } from "../../servers/redis/bitnami.js";
import { redisCli } from "../../servers/redis/cli.js";
import { frontend, hostOf } from "../../servers/redis/guestbook.js";
import { redisServer } from "../../servers/redis/main.js";
import { resolveVersion } from "../../servers/versions.js";
import { alpineSystem } from "../base/alpine.js";
import { debianSystem } from "../base/debian.js";
import { createProgramLayer, mergeLayers } from "../base/system.js";
import type { Image, ImageCatalogue } from "../image.js";
import { createStubLayer, REDIS_TOOLS } from "./present.js";

export const RELEASES =
  "8.12.2 8.10.5 8.8.6 8.6.10 8.4.10 8.2.13 8.0.5 7.4.12 7.2.17 7.0.15 6.2.24 6.0.20 5.0.14 4.0.14 3.2.12".split(" ");

/** Source: running the images' entry points. Those of Redis 8 read variables, and know the server by any path. */
function entrypointOf(version: string): Program {
  const isFromRedis8 = Number.parseInt(version, 10) >= 8;
  return (process) => {
    const { args, env, files } = process;
    const [, first = ""] = args;
    const command = first.startsWith("-") || first.endsWith(".conf") ? args.with(0, "redis-server") : args.slice(1);
    const isServer = (isFromRedis8 ? posix.basename(command[0] ?? "") : command[0]) === "redis-server";
    if (isServer && !(isFromRedis8 && env.get("SKIP_DROP_PRIVS"))) assignDataOwner(files, "/data", "redis");
    if (files.umask === 0o022 && Number.parseFloat(version) >= 6.2) files.umask = 0o077;
    return process.become(command);
  };
}

function redisImage(tag: string, hasDigest = false): Image {
  const version = resolveVersion(tag, RELEASES);
  const isVersionKnown = /^\d/.test(tag) || (!hasDigest && /^(?:latest|alpine)$/.test(tag));
  const programs = {
    "docker-entrypoint.sh": entrypointOf(version),
    "redis-cli": redisCli(version),
    "redis-server": redisServer(version, isVersionKnown, hasDigest),
  };
  const { uid } = REDIS.user;
  const layer = folder({ data: folder({}, { uid, gid: uid }) });
  const user = { users: [`redis:x:${uid}:${uid}::/data:/bin/sh`], groups: [`redis:x:${uid}:`] };
  return {
    entrypoint: ["docker-entrypoint.sh"],
    command: ["redis-server"],
    env: { REDIS_VERSION: version },
    workingDir: REDIS.workingDir,
    idleServer: { ports: [REDIS.port], reads: ["/data"], writes: ["/data"] },
    layer: mergeLayers(
      tag.includes("alpine") ? alpineSystem("", user) : debianSystem(tag, user),
      createProgramLayer(programs),
      layer,
    ),
  };
}

/**
 * Returns the image factory for the Redis follower in Kubernetes' guestbook tutorial. `leader` is the name of the
 * leader's Service.
 */
const followerImage = (leader: string) => (): Image => {
  const follow: Program = (process) => process.become(["redis-server", "--slaveof", hostOf(process, leader), "6379"]);
  const base = redisImage("6.0.5");
  return {
    ...base,
    command: ["run.sh"],
    idleServer: undefined,
    layer: mergeLayers(base.layer, createProgramLayer({ "run.sh": follow })),
  };
};

const guestbookFrontend = (): Image => ({
  command: ["apache2-foreground"],
  idleServer: { ports: [80], isWeb: true },
  layer: mergeLayers(debianSystem(""), createProgramLayer({ "apache2-foreground": frontend })),
});

const bitnamiImage = (tag: string, hasDigest: boolean): Image => {
  const base = redisImage(tag.replace("alpine", ""), hasDigest);
  const bin = folder({
    "redis-cli": link("/usr/local/bin/redis-cli"),
    "redis-server": link("/usr/local/bin/redis-server"),
  });
  return {
    ...base,
    entrypoint: [],
    command: ["run.sh"],
    idleServer: undefined,
    uid: 1001,
    workingDir: "/",
    layer: mergeLayers(
      base.layer,
      createProgramLayer({ "run.sh": bitnamiRunScript }),
      bitnamiFolders,
      createStubLayer("opt/bitnami/redis/bin", REDIS_TOOLS),
      nested("opt/bitnami/redis/bin", bin),
    ),
  };
};

export const REDIS_IMAGES: ImageCatalogue = {
  [REDIS.image]: (tag, hasDigest) => ({
    ...redisImage(tag, hasDigest),
    // Source: the Dockerfiles in github.com/docker-library/redis.
    omittedEnv: ["GOSU_VERSION", "REDIS_DOWNLOAD_SHA", "REDIS_DOWNLOAD_SHA1", "REDIS_DOWNLOAD_URL"],
  }),
  "bitnami/redis": bitnamiImage,
  "bitnamilegacy/redis": bitnamiImage,
  "gb-redis-follower": followerImage("redis-leader"),
  "gb-redisslave": followerImage("redis-master"),
  "gb-frontend": guestbookFrontend,
};
