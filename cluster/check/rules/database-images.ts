/** The data directories of the Docker Official Images of databases. */
import { parseReference } from "../../../kubelet/images/reference.js";

export interface DatabaseImage {
  /** A regular expression for the name of the server's executable. */
  readonly server: string;
  readonly dataDirectory: string;
  /** The `VOLUME` of the Dockerfile. */
  readonly volume: string;
  /** A regular expression for the flags and configuration keys that set the data directory. */
  readonly setting: string;
  /** The environment variable that sets the data directory. */
  readonly variable?: string;
  /** Set if the container's `workingDir` replaces the default data directory. */
  readonly usesWorkingDir?: true;
}

const storedAt = (path: string): Pick<DatabaseImage, "dataDirectory" | "volume"> => ({
  dataDirectory: path,
  volume: path,
});

const MYSQL: DatabaseImage = { server: "mysqld|mariadbd", setting: "datadir", ...storedAt("/var/lib/mysql") };
const POSTGRES: DatabaseImage = {
  server: "postgres",
  // Matches `data_directory`, the flag `-D`, or the assignment `PGDATA=`.
  setting: "data[-_]directory|(?:^|postgres )-D|(?<![\\w${])PGDATA(?==)",
  variable: "PGDATA",
  ...storedAt("/var/lib/postgresql/data"),
};

const IMAGES: ReadonlyMap<string, DatabaseImage> = new Map([
  ["mariadb", MYSQL],
  ["mongo", { server: "mongod", setting: "db[Pp]ath", ...storedAt("/data/db") }],
  ["mysql", MYSQL],
  ["postgres", POSTGRES],
  ["redis", { server: "redis-server", setting: "--dir|^[ \\t]*dir(?= )", usesWorkingDir: true, ...storedAt("/data") }],
]);

/** Since this version, the data is in a folder for each major version, and the `VOLUME` is one level higher. */
const POSTGRES_VERSIONED_LAYOUT = 18;

export function findDatabaseImage(image: string): DatabaseImage | undefined {
  const reference = parseReference(image);
  if (typeof reference === "string") return undefined;
  // mirrors keep `library/` in the path
  const found = IMAGES.get(/(?:^|\/)library\/([^/]+)$/.exec(reference.path)?.[1] ?? "");
  if (found !== POSTGRES) return found;
  const version = Number.parseInt(reference.tag ?? "", 10);
  // Without a numeric tag, the version of a pinned image is unknown, and any other is assumed to have the new layout.
  if (!version && reference.digest) return undefined;
  const major = version || POSTGRES_VERSIONED_LAYOUT;
  if (major < POSTGRES_VERSIONED_LAYOUT) return found;
  return { ...found, dataDirectory: `/var/lib/postgresql/${major}/docker`, volume: "/var/lib/postgresql" };
}
