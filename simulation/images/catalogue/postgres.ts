import { defaultDataFolderOf, POSTGRES, POSTGRES_HOME } from "../../../containers/databases/postgres.js";
import { folder } from "../../files/layer.js";
import { pgIsReady, psql } from "../../servers/postgres/client.js";
import { entrypoint, postgres } from "../../servers/postgres/entrypoint.js";
import { pgBasebackup } from "../../servers/postgres/standby.js";
import { resolveVersion } from "../../servers/versions.js";
import { alpineSystem } from "../base/alpine.js";
import { debianSystem } from "../base/debian.js";
import { createProgramLayer, mergeLayers } from "../base/system.js";
import type { Image, ImageCatalogue } from "../image.js";
import { createStubLayer, POSTGRES_TOOLS } from "./present.js";

export const RELEASES = "18.7 17.12 16.16 15.20 14.25 13.23 12.22 11.22 10.23 9.6.24 9.5.25 9.4.26 19.0".split(" ");

function buildPostgresImage(tag: string, hasDigest: boolean): Image {
  const version = resolveVersion(tag, RELEASES);
  const major = version.split(".")[0];
  const isVersionUnknown = hasDigest && !/^\d/.test(tag);
  const build = { version, isAlpine: tag.includes("alpine"), hasDigest, isVersionUnknown };
  const clients = {
    pg_basebackup: pgBasebackup(Number(major) >= 12),
    pg_isready: pgIsReady(version),
    psql: psql(version),
  };
  const programs = { ...clients, postgres: postgres(build) };
  const debianLayers = [
    createStubLayer(`usr/lib/postgresql/${major}/bin`, POSTGRES_TOOLS),
    createProgramLayer(programs, `lib/postgresql/${major}/bin`),
    createProgramLayer(clients, "bin"),
  ];

  const uid = build.isAlpine ? 70 : POSTGRES.user.uid;
  const account = { users: [`postgres:x:${uid}:${uid}::${POSTGRES_HOME}:/bin/bash`], groups: [`postgres:x:${uid}:`] };
  const postgresOwnership = { mode: 0o777, uid, gid: uid };
  const layer = folder({
    "docker-entrypoint-initdb.d": folder({}),
    run: folder({ postgresql: folder({}, { ...postgresOwnership, mode: 0o3777 }) }),
    var: folder({ lib: folder({ postgresql: folder({ data: folder({}, postgresOwnership) }, postgresOwnership) }) }),
  });
  const system = build.isAlpine ? alpineSystem("", account, ["sh", "ash", "bash"]) : debianSystem(tag, account);

  return {
    hasOwnWireProtocol: true,
    entrypoint: ["docker-entrypoint.sh"],
    command: ["postgres"],
    env: {
      PG_MAJOR: major,
      PG_VERSION: version,
      PGDATA: defaultDataFolderOf(version),
    },
    // Source: the Dockerfiles and docker-entrypoint.sh in github.com/docker-library/postgres.
    omittedEnv:
      `DOCKER_PG_LLVM_DEPS GOSU_VERSION LANG OSSP_UUID_SHA256 OSSP_UUID_VERSION PG_SHA256 DATABASE_ALREADY_EXISTS \
OLD_DATABASES PGPASSWORD POSTGRES_HOST_AUTH_METHOD POSTGRES_INITDB_ARGS POSTGRES_PASSWORD`.split(" "),
    stopSignal: POSTGRES.stopSignal,
    layer: mergeLayers(
      system,
      createProgramLayer({ ...programs, "docker-entrypoint.sh": entrypoint(build) }),
      ...(build.isAlpine ? [] : debianLayers),
      layer,
    ),
  };
}

export const POSTGRES_IMAGES: ImageCatalogue = { [POSTGRES.image]: buildPostgresImage };
