/** Sources: the page of the mariadb image on Docker Hub, and its Dockerfiles in github.com/MariaDB/mariadb-docker. */
import { posix } from "node:path";
import type { DatabaseFacts, ImageFile, ImageRelease } from "./database.js";
import { loadFamilyScripts, MYSQL } from "./mysql.js";

const MAIN_CONFIG = `[client-server]
socket=/run/mysqld/mysqld.sock
!includedir /etc/mysql/mariadb.conf.d/
!includedir /etc/mysql/conf.d/
`;

const serverConfigFor = ({ program, release }: ImageRelease): string => `[mysqld]
basedir=${posix.dirname(posix.dirname(program))}
pid-file=/run/mysqld/mysqld.pid
expire-logs-days=10
character-set-server=utf8mb4
${release.startsWith("10.") ? "collation-server=utf8mb4_general_ci" : "loose-character-set-collations=utf8mb4=uca1400_ai_ci"}
`;

/** The option files have the image's names, because containers replace them one by one. */
const filesOf = (release: ImageRelease): ImageFile[] => [
  { path: "/run/mysqld" },
  { path: "/etc/mysql" },
  { path: "/etc/mysql/conf.d" },
  { path: "/etc/mysql/my.cnf", text: "!include /etc/mysql/mariadb.cnf\n" },
  { path: "/etc/mysql/mariadb.cnf", text: MAIN_CONFIG },
  { path: "/etc/mysql/mariadb.conf.d/05-skipcache.cnf", text: "[mariadb]\nhost-cache-size=0\nskip-name-resolve\n" },
  { path: "/etc/mysql/mariadb.conf.d/50-server.cnf", text: serverConfigFor(release) },
];

export const MARIADB = {
  ...MYSQL,
  product: "MariaDB",
  image: "library/mariadb",
  programs: ["mariadbd", "mysqld"],
  toolNames: ["healthcheck.sh"],
  toolPrefixes: ["mariadb"],
  realFiles: ["aria_log_control"],
  fileVariables:
    /^(?:(?:MYSQL|MARIADB)_(?:DATABASE|USER|PASSWORD|ROOT_PASSWORD|ROOT_HOST)|MARIADB_(?:(?:ROOT_|REPLICATION_)?PASSWORD_HASH|REPLICATION_(?:USER|PASSWORD)|MASTER_(?:HOST|PORT)|USER_HOST))$/,
  envOf: ({ release }) => ({ MARIADB_VERSION: release, LANG: "C.UTF-8" }),
  filesOf,
  messages: {},
  installation: {
    ...MYSQL.installation,
    packages: { debian: "mariadb-server-core mariadb-client-core" },
    version: / Ver ([\d.]+)-MariaDB/,
    paths: ["/run/mariadb"],
    variables: /^MARIADB/,
    urlScheme: /^mariadb$/,
  },
  loadEntryPoint: () =>
    loadFamilyScripts(
      import("./entry-points/mariadb.sh", { with: { type: "text" } }),
      import("./entry-points/mariadb-healthcheck.sh", { with: { type: "text" } }),
    ),
} satisfies DatabaseFacts;
