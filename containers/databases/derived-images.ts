/** Finds the official image on which a mapped image is built. */
import { baseNameOf, type ImageReference, splitReference } from "../../api/machinery/image-reference.js";
import type { DatabaseFacts } from "./database.js";
import { DATABASES, databaseOfImage } from "./index.js";
import { POSTGRES, POSTGRES_HOME } from "./postgres.js";

/** What the `FROM` line of an image's Dockerfile names. An official image is its own base. */
export interface BaseImage {
  readonly database: DatabaseFacts;
  /** Absent if nothing shows the release. */
  readonly tag?: string | undefined;
  readonly isDerived: boolean;
}

/** The name of a database in a mapping's `server`. */
export const serverNameOf = ({ image }: DatabaseFacts): string => baseNameOf(splitReference(image));

/** Parses a mapping's `server`, such as `postgres` or `postgres:17`. */
export function parseServer(server: string): Omit<BaseImage, "isDerived"> | undefined {
  const [, name, tag] = /^([^:]+)(?::(\w[\w.-]*))?$/.exec(server) ?? [];
  const database = DATABASES.find((each) => name === serverNameOf(each) || name === each.image);
  return database && { database, tag };
}

/** These images read other variables than the official ones, so a server would start without its password. */
export const isBitnamiImage = ({ path }: ImageReference): boolean => /(?:^|\/)bitnami(?:legacy|secure)?\//.test(path);

/**
 * The number at the start of a tag is usually the image's own version. Sources: the pages of pgvector/pgvector,
 * timescale/timescaledb and postgis/postgis on Docker Hub.
 */
function findPostgresRelease({ path, tag = "" }: ImageReference): string | undefined {
  const pattern = `/${path}`.endsWith("/postgis/postgis") ? /^(\d+(?:\.\d+)?)-/ : /(?:^|-)pg(\d+(?:\.\d+)?)(?:-|$)/;
  return pattern.exec(tag)?.[1];
}

/** Returns undefined if a mapping without a command cannot serve the image. `server` is that mapping's. */
export function findBaseImage(image: ImageReference, server: string | undefined): BaseImage | undefined {
  const own = databaseOfImage(image);
  const named = server === undefined ? own && { database: own } : parseServer(server);
  if (!named || isBitnamiImage(image)) return undefined;
  const { database, tag }: Omit<BaseImage, "isDerived"> = named;
  if (tag === undefined && database === own) return { database, tag: image.tag, isDerived: false };
  return { database, tag: tag ?? (database === POSTGRES ? findPostgresRelease(image) : undefined), isDerived: true };
}

/**
 * The variables of a derived image whose release is unknown. Manifests mount PostgreSQL's volume at its home folder from
 * release 18 on, and at `data` in that folder before, so this data folder is on the volume in both cases.
 */
export function envOfUnknownRelease({ database, tag = "", isDerived }: BaseImage): Record<string, string> {
  const isUnknown = isDerived && !/^\d/.test(tag);
  return isUnknown && database === POSTGRES ? { PGDATA: `${POSTGRES_HOME}/data` } : {};
}
