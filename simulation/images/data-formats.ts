/** Asks the rules of the simulated databases whether one release opens the data of another, without starting either. Pure. */
import { findVersionError, seriesOf } from "../servers/mongo/compatibility.js";
import { compareReleases, UNKNOWN_OUTCOME } from "../servers/mysql/upgrade.js";
import { dataFormatVersionOf, findDataFormatError } from "../servers/postgres/messages.js";
import { rdbFormatOf } from "../servers/redis/releases.js";
import { hasMovedOn, isAtLeast, resolveVersion } from "../servers/versions.js";
import { RELEASES as MONGO_RELEASES } from "./catalogue/mongo.js";
import { dialectOf, RELEASES as MYSQL_RELEASES } from "./catalogue/mysql.js";
import { RELEASES as POSTGRES_RELEASES } from "./catalogue/postgres.js";
import { RELEASES as REDIS_RELEASES } from "./catalogue/redis.js";

const RELEASES = {
  postgres: POSTGRES_RELEASES,
  mysql: MYSQL_RELEASES.MySQL.split(" "),
  mariadb: MYSQL_RELEASES.MariaDB.split(" "),
  mongo: MONGO_RELEASES,
  redis: REDIS_RELEASES,
};

/** The name of the official image. */
export type DatabaseProduct = keyof typeof RELEASES;

export interface DatabaseRelease {
  readonly product: DatabaseProduct;
  /** As much of it as a tag shows, such as `8` or `8.4.2`. */
  readonly version: string;
}

export interface DataConflict {
  readonly reason: string;
  /** False if it also depends on what the old server has written. */
  readonly isCertain: boolean;
}

const majorOf = (version: string): number => Number.parseInt(version, 10);

export const isKnownMajor = ({ product, version }: DatabaseRelease): boolean =>
  RELEASES[product].some((release) => majorOf(release) === majorOf(version));

const resolve = ({ product, version }: DatabaseRelease): string => resolveVersion(version, RELEASES[product]);

const certainly = (reason: string | undefined): DataConflict | undefined =>
  reason === undefined ? undefined : { reason, isCertain: true };

function comparePostgres(old: DatabaseRelease, current: DatabaseRelease): DataConflict | undefined {
  // Some images pad `16.4` to `16.4.0`.
  const [from, to] = [old, current]
    .map(resolve)
    .map((version) => (majorOf(version) < 10 ? version : seriesOf(version)));
  return certainly(findDataFormatError(dataFormatVersionOf({ version: from }), to));
}

function compareMysql(old: DatabaseRelease, current: DatabaseRelease): DataConflict | undefined {
  const [from, to] = [old, current].map(({ product, version }) =>
    dialectOf(product === "mysql" ? "MySQL" : "MariaDB", version, false),
  );
  const release = `${from.product} ${from.version}`;
  const outcome = compareReleases({ release }, to);
  if (outcome !== UNKNOWN_OUTCOME) return certainly(outcome);
  return { reason: `the data directory goes from ${release} to ${to.product} ${to.version}`, isCertain: false };
}

function compareMongo(old: DatabaseRelease, current: DatabaseRelease): DataConflict | undefined {
  const [written, version] = [seriesOf(resolve(old)), resolve(current)];
  return hasMovedOn(current.version, version, written) ? undefined : certainly(findVersionError(version, written));
}

/** A server that is only a cache may have saved nothing. */
function compareRedis(old: DatabaseRelease, current: DatabaseRelease): DataConflict | undefined {
  const [written, readable] = [old, current]
    .map(resolve)
    .map((version) => rdbFormatOf((major, minor = 0) => isAtLeast(version, `${major}.${minor}`)));
  if (written <= readable) return undefined;
  return {
    reason: `the old server saves RDB format ${written}, and the new one reads up to ${readable}`,
    isCertain: false,
  };
}

const COMPARISONS = {
  postgres: comparePostgres,
  mysql: compareMysql,
  mariadb: compareMysql,
  mongo: compareMongo,
  redis: compareRedis,
};

/** Returns undefined if the server opens the data, or upgrades it by itself. */
export function findDataConflict(old: DatabaseRelease, current: DatabaseRelease): DataConflict | undefined {
  const compare = COMPARISONS[current.product];
  return compare === COMPARISONS[old.product] ? compare(old, current) : undefined;
}
