import { MARIADB } from "../../../containers/databases/mariadb.js";
import { MAIN_CONFIG, MYSQL } from "../../../containers/databases/mysql.js";
import { COMMANDS } from "../../commands/index.js";
import type { ProcessFiles } from "../../files/files.js";
import { file, folder } from "../../files/layer.js";
import { mysqladmin, mysqlClient } from "../../servers/mysql/client.js";
import { mysqlEntrypoint } from "../../servers/mysql/entrypoint.js";
import { healthcheck } from "../../servers/mysql/healthcheck.js";
import { mysqld } from "../../servers/mysql/server.js";
import { predatesStartupRules } from "../../servers/sql/startup-rules.js";
import { isAtLeast, resolveVersion, UNKNOWN_TAG } from "../../servers/versions.js";
import { debianSystem } from "../base/debian.js";
import { createProgramLayer, mergeLayers } from "../base/system.js";
import type { Image, ImageCatalogue } from "../image.js";

export const RELEASES = {
  MySQL: "9.7.4 8.4.13 8.0.46 5.7.44 5.6.51 5.5.62 26.10.0",
  MariaDB: "12.3.4 12.2.2 12.1.2 12.0.2 11.8.10 11.4.14 10.11.20 10.6.28 10.5.29 10.4.34 10.3.39 5.5.64 13.1.2",
};

/** MariaDB's names for MySQL's programs. Since version 11, the MariaDB image no longer has the MySQL names. */
const MARIADB_NAMES = { mysql: "mariadb", mysqladmin: "mariadb-admin", mysqld: "mariadbd" };

/**
 * Links `mysql`, `mysqladmin` and `mysqld` to MariaDB's programs if an earlier mockube release created the data
 * directory, because its pod may rely on those names.
 */
function restoreMysqlNames(root: ProcessFiles): void {
  // A mount that contains InnoDB's `ibdata1` file is a data directory.
  const customFolders = root.mounts().flatMap(({ path }) => (root.kind(`${path}/ibdata1`) ? path : []));
  if (!["/var/lib/mysql", ...customFolders].some((path) => predatesStartupRules(root, path))) return;
  for (const [oldName, name] of Object.entries(MARIADB_NAMES))
    if (!root.kind(`/usr/bin/${oldName}`)) root.makeLink(`/usr/bin/${oldName}`, `/bin/${name}`);
}

/** Whether a tag of MySQL is certain to have Oracle Linux, whose main option file is /etc/my.cnf. */
function isOracleLinux(tag: string, version: string): boolean {
  if (tag === UNKNOWN_TAG || /debian|bookworm|bullseye/.test(tag)) return false;
  return tag.includes("oracle") || isAtLeast(version, version.startsWith("5.") ? "5.7.38" : "8.0.29");
}

export function dialectOf(product: "MySQL" | "MariaDB", tag: string, isVersionUnknown: boolean) {
  return {
    product,
    isPostgres: false,
    isVersionUnknown,
    isUbi: tag.includes("ubi"),
    floatingTag: /^\d+\./.test(tag) ? undefined : tag,
    version: resolveVersion(tag, RELEASES[product].split(" ")),
  };
}

function image(product: "MySQL" | "MariaDB", tag: string, isVersionUnknown: boolean): Image {
  const dialect = dialectOf(product, tag, isVersionUnknown);
  const isMariadb = product === "MariaDB";
  const hasMysqlNames = !isMariadb || isVersionUnknown || !isAtLeast(dialect.version, "11");
  const mysqlPrograms = { mysql: mysqlClient(dialect), mysqladmin: mysqladmin(dialect), mysqld: mysqld(dialect) };
  const programs = isMariadb
    ? {
        ...(hasMysqlNames ? mysqlPrograms : {}),
        mariadb: mysqlPrograms.mysql,
        "mariadb-admin": mysqlPrograms.mysqladmin,
        mariadbd: mysqlPrograms.mysqld,
      }
    : mysqlPrograms;

  const { uid } = MYSQL.user;
  const writable = folder({}, { mode: 0o1777, uid, gid: uid });
  const layer = folder({
    "docker-entrypoint-initdb.d": folder({}),
    etc: folder({
      mysql: folder({ "conf.d": folder({}), "my.cnf": file(MAIN_CONFIG) }),
      ...(!isMariadb && isOracleLinux(tag, dialect.version) ? { "my.cnf": file(MAIN_CONFIG) } : {}),
    }),
    run: folder({ mysqld: writable }),
    var: folder({ lib: folder({ mysql: writable }) }),
  });
  const system = debianSystem(
    "",
    { users: [`mysql:x:${uid}:${uid}::/home/mysql:/bin/bash`], groups: [`mysql:x:${uid}:`] },
    ["curl"],
  );

  // In Oracle Linux and in Red Hat's UBI, sh is bash. An image with a digest gets it too, as it accepts more than dash.
  const isShBash = isMariadb ? dialect.isUbi : isVersionUnknown || isOracleLinux(tag, dialect.version);

  const [server] = (isMariadb ? MARIADB : MYSQL).programs;
  const servers = Object.fromEntries(
    Object.entries(programs).filter(([, program]) => program === mysqlPrograms.mysqld),
  );
  const scripts = {
    "docker-entrypoint.sh": mysqlEntrypoint(dialect, server),
    ...(isMariadb ? { "healthcheck.sh": healthcheck } : {}),
  };
  return {
    hasOwnWireProtocol: true,
    entrypoint: ["docker-entrypoint.sh"],
    command: [server],
    prepareFiles: hasMysqlNames ? undefined : restoreMysqlNames,
    env: { [`${product.toUpperCase()}_VERSION`]: dialect.version },
    layer: mergeLayers(
      system,
      createProgramLayer({ ...programs, ...(isShBash && { sh: COMMANDS.bash }) }, "bin"),
      createProgramLayer(servers, "sbin"),
      createProgramLayer(scripts),
      layer,
    ),
  };
}

export const MYSQL_IMAGES: ImageCatalogue = {
  [MYSQL.image]: (tag, hasDigest) => image("MySQL", tag, hasDigest),
  [MARIADB.image]: (tag, hasDigest) => image("MariaDB", tag, hasDigest),
};
