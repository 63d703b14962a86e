/** Sources: the page of the postgres image on Docker Hub, and its Dockerfiles in github.com/docker-library/postgres. */
import type { ImageReference } from "../../api/machinery/image-reference.js";
import { type DatabaseFacts, type DataLayout, firstTwoNumbersOf } from "./database.js";

export const POSTGRES_HOME = "/var/lib/postgresql";

/** From this version on, the data directory includes the major version, and the image's `VOLUME` is the home folder. */
const VERSIONED_LAYOUT = 18;

export function defaultDataFolderOf(version: string): string {
  const major = Number.parseInt(version, 10);
  return major < VERSIONED_LAYOUT ? `${POSTGRES_HOME}/data` : `${POSTGRES_HOME}/${major}/docker`;
}

function layoutOf({ tag = "", digest }: ImageReference): DataLayout | undefined {
  const version = Number.parseInt(tag, 10);
  // If the tag has no version number, an image that is pinned by digest could be any version. An unpinned one, such as
  // `latest`, is assumed to have the versioned layout.
  if (!version && digest) return undefined;
  const major = version || VERSIONED_LAYOUT;
  const dataDirectory = defaultDataFolderOf(String(major));
  return {
    dataDirectory,
    volume: major < VERSIONED_LAYOUT ? dataDirectory : POSTGRES_HOME,
    // Matches `data_directory`, the flag `-D`, or the assignment `PGDATA=`.
    dataDirSettingPattern: "data[-_]directory|(?:^|postgres )-D|(?<![\\w${])PGDATA(?==)",
    dataDirEnvVar: "PGDATA",
  };
}

export const NO_PASSWORD_ERROR = `Error: Database is uninitialized and superuser password is not specified.
       You must specify POSTGRES_PASSWORD to a non-empty value for the
       superuser. For example, "-e POSTGRES_PASSWORD=password" on "docker run".

       You may also use "POSTGRES_HOST_AUTH_METHOD=trust" to allow all
       connections without a password. This is *not* recommended.

       See PostgreSQL documentation about "trust":
       https://www.postgresql.org/docs/current/auth-trust.html
`;

export const oldDataLayoutError = (
  oldDataDirs: readonly string[],
): string => `Error: in 18+, these Docker images are configured to store database data in a
       format which is compatible with "pg_ctlcluster" (specifically, using
       major-version-specific directory names).

       Counter to that, there appears to be PostgreSQL data in:
         ${oldDataDirs.join("\n         ")}

       The suggested container configuration for 18+ is to place a single mount
       at /var/lib/postgresql which will then place PostgreSQL data in a
       subdirectory.
`;

export const POSTGRES = {
  product: "PostgreSQL",
  image: "library/postgres",
  programs: ["postgres"],
  toolNames: ["docker-ensure-initdb.sh", "docker-enforce-initdb.sh"],
  toolPrefixes: ["pg_", "psql"],
  user: { name: "postgres", uid: 999 },
  port: 5432,
  // With SIGTERM, the server would wait for its clients.
  stopSignal: "INT",
  volumes: [POSTGRES_HOME],
  layoutOf,
  seriesOf: (release) => (release.startsWith("9") ? firstTwoNumbersOf(release) : release.split(".")[0]),
  realFiles: ["global/pg_control"],
  crashLoss: "its unlogged tables will be empty, and its sequences will skip numbers",
  isSql: true,
  fileVariables: /^POSTGRES_(?:DB|USER|PASSWORD|INITDB_ARGS)$/,
  overTcp: { PGHOST: "localhost" },
  envOf: ({ tag, release }) => ({
    PG_MAJOR: release.split(".")[0],
    PG_VERSION: release,
    PGDATA: defaultDataFolderOf(tag),
  }),
  filesOf: () => [{ path: "/run/postgresql" }],
  messages: { no_password_error: NO_PASSWORD_ERROR, old_layout_error: oldDataLayoutError(["%s"]) },
  installation: {
    packages: { debian: "postgresql", conda: "postgresql" },
    version: /\(PostgreSQL\) ([\d.]+)/,
    paths: [
      ...["/etc/postgresql", "/etc/postgresql-common", "/run/postgresql"],
      ...["/var/lib/postgresql", "/var/lib/postgres", "/var/lib/pgsql"],
      ...["~/.psqlrc", "~/.pgpass", "~/.pg_service.conf"],
    ],
    variables: /^(?:PG(?!P)|PGPASS|PGPORT|PSQL|POSTGRES)/,
    urlScheme: /^postgres(?:ql)?$/,
  },
  loadEntryPoint: () => import("./entry-points/postgres.sh", { with: { type: "text" } }),
} satisfies DatabaseFacts;
