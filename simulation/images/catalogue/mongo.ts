import { MONGO } from "../../../containers/databases/mongo.js";
import { file, folder } from "../../files/layer.js";
import type { Program } from "../../kernel/program.js";
import { mongod, runEntrypoint } from "../../servers/mongo/mongod.js";
import { mongosh } from "../../servers/mongo/shell/index.js";
import { resolveVersion } from "../../servers/versions.js";
import { debianSystem } from "../base/debian.js";
import { createProgramLayer, mergeLayers } from "../base/system.js";
import type { ImageCatalogue } from "../image.js";

export const RELEASES = "8.3.18 8.2.13 8.0.40 7.0.50 6.0.26 5.0.31 4.4.29 4.2.24 4.0.28 3.6.23 3.4.24 9.0.9".split(" ");

/** The image renames this file, so the server starts without one. */
const PACKAGED_CONFIG = "storage:\n  dbPath: /var/lib/mongodb\nnet:\n  port: 27017\n  bindIp: 127.0.0.1\n";

export const MONGO_IMAGES: ImageCatalogue = {
  [MONGO.image]: (tag, hasDigest) => {
    const version = resolveVersion(tag, RELEASES);
    const major = Number.parseInt(version, 10);
    // Version 5.0 added `mongosh`, and 6.0 removed the older `mongo` shell.
    const shells = {
      ...(major < 6 ? { mongo: mongosh(version, { isLegacy: true }) } : {}),
      ...(major >= 5 ? { mongosh: mongosh(version) } : {}),
    };
    const knownVersion = hasDigest && !/^\d+\.\d/.test(tag) ? undefined : version;
    const server: Program = (process) => mongod({ version, knownVersion, tag, hasDigest })(process);
    const programs = { mongod: server, ...shells };
    const { uid } = MONGO.user;
    const dataFolder = folder({}, { uid, gid: uid });
    const layer = folder({
      data: folder({ configdb: dataFolder, db: dataFolder }),
      "docker-entrypoint-initdb.d": folder({}),
      var: folder({ log: folder({ mongodb: dataFolder }) }),
      etc: folder({ "mongod.conf.orig": file(PACKAGED_CONFIG) }),
    });
    const system = debianSystem("", {
      users: [`mongodb:x:${uid}:${uid}::/data/db:/bin/sh`],
      groups: [`mongodb:x:${uid}:`],
    });
    return {
      hasOwnWireProtocol: true,
      entrypoint: ["docker-entrypoint.sh"],
      command: ["mongod"],
      env: { MONGO_MAJOR: MONGO.seriesOf(version), MONGO_VERSION: version, HOME: "/data/db" },
      idleServer: {
        ports: [MONGO.port],
        reads: ["/data", "/tmp", "/docker-entrypoint-initdb.d"],
        writes: ["/data/configdb", "/data/db", "/tmp"],
        variables: /^MONGO_INITDB_/,
      },
      // The real programs are in /usr/bin. Released versions of mockube had them in /usr/local/bin.
      layer: mergeLayers(
        system,
        createProgramLayer(programs, "bin"),
        createProgramLayer({ ...programs, "docker-entrypoint.sh": (process) => runEntrypoint(process) }),
        layer,
      ),
    };
  },
};
