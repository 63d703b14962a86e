/** Sources: the page of the mysql image on Docker Hub, and its Dockerfiles in github.com/docker-library/mysql. */
import { type DatabaseFacts, firstTwoNumbersOf, type ImageFile, type ImageRelease, storedAt } from "./database.js";

export const MAIN_CONFIG = "[mysqld]\n!includedir /etc/mysql/conf.d/\n";

export const MYSQL_SOCKET = "/var/run/mysqld/mysqld.sock";
/** The default of MySQL's RPM packages, which applies without the image's /etc/my.cnf. */
export const PACKAGE_SOCKET = "/var/lib/mysql/mysql.sock";

/** What the image's /etc/my.cnf changes from the package's defaults. */
const IMAGE_OPTIONS = [
  "host-cache-size=0",
  "skip-name-resolve",
  `socket=${MYSQL_SOCKET}`,
  "pid-file=/var/run/mysqld/mysqld.pid",
  "user=mysql",
];
/** Stands for /etc/my.cnf. The entry point removes it if the container mounts that file. */
const IMAGE_CONFIG = "/etc/mysql/image.d/my.cnf";

function filesOf({ tag }: ImageRelease): ImageFile[] {
  const folders = ["/etc/mysql/conf.d", ...(tag.startsWith("5") ? ["/etc/mysql/mysql.conf.d"] : [])];
  const lines = [
    ...["[client]", `socket=${MYSQL_SOCKET}`],
    ...["[mysqld]", "datadir=/var/lib/mysql", ...IMAGE_OPTIONS],
    ...folders.map((folder) => `!includedir ${folder}/`),
  ];
  return [
    ...["/run/mysqld", "/var/lib/mysql-files", "/etc/mysql", ...folders].map((path) => ({ path })),
    { path: "/etc/mysql/my.cnf", text: "!includedir /etc/mysql/image.d/\n" },
    { path: IMAGE_CONFIG, text: `${lines.join("\n")}\n` },
  ];
}

/** Loads the script that MySQL and MariaDB share, followed by a product's own. */
export async function loadFamilyScripts(...own: Promise<{ readonly default: string }>[]) {
  const scripts = await Promise.all([import("./entry-points/mysql-family.sh", { with: { type: "text" } }), ...own]);
  return { default: scripts.map((script) => script.default).join("\n") };
}

export const MYSQL = {
  product: "MySQL",
  image: "library/mysql",
  programs: ["mysqld"],
  toolPrefixes: ["mysql"],
  user: { name: "mysql", uid: 999 },
  port: 3306,
  volumes: ["/var/lib/mysql"],
  layoutOf: () => ({ ...storedAt("/var/lib/mysql"), dataDirSettingPattern: "datadir" }),
  seriesOf: firstTwoNumbersOf,
  realFiles: ["mysql.ibd", "ib_logfile0"],
  crashLoss:
    "its MEMORY tables will be empty, its MyISAM tables may need repair, and what SET GLOBAL has changed is lost",
  isSql: true,
  fileVariables: /^MYSQL_(?:DATABASE|USER|PASSWORD|ROOT_PASSWORD|ROOT_HOST)$/,
  overTcp: { MYSQL_HOST: "127.0.0.1" },
  // The image has no locale, so its client takes text for latin1. MYSQL_UNIX_PORT replaces the default of the machine's build.
  envOf: ({ release }) => ({
    MYSQL_MAJOR: firstTwoNumbersOf(release),
    MYSQL_VERSION: release,
    MYSQL_UNIX_PORT: PACKAGE_SOCKET,
    LANG: "",
  }),
  filesOf,
  messages: { image_config: IMAGE_CONFIG, image_options: IMAGE_OPTIONS.join(" "), package_socket: PACKAGE_SOCKET },
  installation: {
    packages: { conda: "mysql-server mysql-client" },
    versionArgs: ["--no-defaults", "--version"],
    version: / Ver ([\d.]+)(?!.*MariaDB)/,
    paths: [
      "/etc/mysql",
      "/etc/my.cnf",
      "/etc/my.cnf.d",
      "/var/lib/mysql",
      "/run/mysqld",
      "~/.my.cnf",
      "~/.mylogin.cnf",
    ],
    ownConfigs: ["../etc/my.cnf"],
    variables: /^(?:LIB)?MYSQL/,
    urlScheme: /^mysql$/,
  },
  loadEntryPoint: () => loadFamilyScripts(import("./entry-points/mysql.sh", { with: { type: "text" } })),
} satisfies DatabaseFacts;
