/** The data directories of the Docker Official Images of databases. */
import { parseReference } from "../../api/machinery/image-reference.js";

export interface DatabaseImage {
  /** A regular expression for the name of the server's executable. */
  readonly executablePattern: string;
  readonly isSql?: true;
  /** Set if a second server can start on the same data directory. */
  readonly isUnlocked?: true;
  readonly dataDirectory: string;
  /** The `VOLUME` of the Dockerfile. */
  readonly volume: string;
  /** A regular expression for the flags and configuration keys that set the data directory. */
  readonly dataDirSettingPattern: string;
  /** The path of that setting in a configuration file, if that is YAML. */
  readonly dataDirYamlPath?: readonly string[];
  /** The environment variable that sets the data directory. */
  readonly dataDirEnvVar?: string;
  /** Set if the container's `workingDir` replaces the default data directory. */
  readonly usesWorkingDir?: true;
  /** A role, set by a flag or a file, that has its own default data directory. That directory is a `VOLUME` too. */
  readonly role?: { readonly pattern: RegExp; readonly dataDirectory: string };
  /** Matches the command line or the configuration file of a mode in which the executable stores no data. */
  readonly datalessMode?: RegExp;
}

const storedAt = (path: string): Pick<DatabaseImage, "dataDirectory" | "volume"> => ({
  dataDirectory: path,
  volume: path,
});

const MYSQL: DatabaseImage = {
  executablePattern: "mysqld|mariadbd",
  isSql: true,
  dataDirSettingPattern: "datadir",
  ...storedAt("/var/lib/mysql"),
};
const POSTGRES: DatabaseImage = {
  executablePattern: "postgres",
  isSql: true,
  // Matches `data_directory`, the flag `-D`, or the assignment `PGDATA=`.
  dataDirSettingPattern: "data[-_]directory|(?:^|postgres )-D|(?<![\\w${])PGDATA(?==)",
  dataDirEnvVar: "PGDATA",
  ...storedAt("/var/lib/postgresql/data"),
};

const IMAGES: ReadonlyMap<string, DatabaseImage> = new Map([
  ["mariadb", MYSQL],
  [
    "mongo",
    {
      executablePattern: "mongod",
      dataDirSettingPattern: "dbpath",
      dataDirYamlPath: ["storage", "dbPath"],
      role: { pattern: /--configsvr\b|\bclusterRole["']?: *["']?configsvr\b/, dataDirectory: "/data/configdb" },
      ...storedAt("/data/db"),
    },
  ],
  ["mysql", MYSQL],
  ["postgres", POSTGRES],
  [
    "redis",
    {
      executablePattern: "redis-server",
      dataDirSettingPattern: "--dir|^[ \\t]*dir(?= )",
      isUnlocked: true,
      usesWorkingDir: true,
      datalessMode: /--sentinel(\s|$)|^[ \t]*sentinel (monitor|down-after-milliseconds|resolve-hostnames) /m,
      ...storedAt("/data"),
    },
  ],
]);

/**
 * From this PostgreSQL version on, the data directory includes the major version, and the image's `VOLUME` is
 * /var/lib/postgresql.
 */
const POSTGRES_VERSIONED_LAYOUT = 18;

export function findDatabaseImage(image: string): DatabaseImage | undefined {
  const reference = parseReference(image);
  // A string is the error message for an invalid reference.
  if (typeof reference === "string") return undefined;
  // Official images are recognized by `library/` in their path, which registry mirrors also keep.
  const officialName = /(?:^|\/)library\/([^/]+)$/.exec(reference.path)?.[1] ?? "";
  const found = IMAGES.get(officialName);
  if (found !== POSTGRES) return found;

  const version = Number.parseInt(reference.tag ?? "", 10);
  // If the tag has no version number, an image that is pinned by digest could be any version. An unpinned one, such as
  // `latest`, is assumed to have the versioned layout.
  if (!version && reference.digest) return undefined;
  const major = version || POSTGRES_VERSIONED_LAYOUT;
  if (major < POSTGRES_VERSIONED_LAYOUT) return found;
  return { ...found, dataDirectory: `/var/lib/postgresql/${major}/docker`, volume: "/var/lib/postgresql" };
}
