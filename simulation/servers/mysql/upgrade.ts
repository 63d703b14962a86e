/** Decides whether a server opens the data directory of another release. Pure. The errors were recorded from the servers. */
import { notSimulatedMessage, REAL_SERVER_ADVICE } from "../../kernel/unsimulated.js";
import { predatesSettingRules } from "../sql/startup-rules.js";
import type { SqlSeed } from "../sql/store.js";
import { type SqlDialect, seriesOf } from "../sql/tokens.js";
import { hasMovedOn, isAtLeast } from "../versions.js";

/** The series that an upgrade of MySQL cannot skip. */
const LONG_TERM_SERIES = ["5.6", "5.7", "8.0", "8.4"];

/** Converts 8.4.7 to 80407. */
const idOf = (version: string): number => version.split(".").reduce((sum, part) => 100 * sum + Number(part), 0);

const describeUnsimulated = (release: string, { product, version }: SqlDialect): string =>
  `${notSimulatedMessage(`The change of a data directory from ${release} to ${product} ${version}`)}: ${REAL_SERVER_ADVICE}`;

/** For a change of release whose result mockube does not know. */
export const UNKNOWN_OUTCOME = Symbol("unknown outcome");

/** The server's error, or undefined if it opens the data. */
type Outcome = string | typeof UNKNOWN_OUTCOME | undefined;

/** From 8.0 on, MySQL downgrades only within a long-term series, and not to a release before 8.0.34. */
function checkDowngrade(old: string, dialect: SqlDialect): Outcome {
  const { version } = dialect;
  const isSameSeries = seriesOf(old) === seriesOf(version);
  if (!isAtLeast(old, "8")) return isSameSeries ? undefined : UNKNOWN_OUTCOME;
  if (!isAtLeast(version, "8"))
    return "[FATAL] InnoDB: Table flags are 0 in the data dictionary but the flags in file ./ibdata1 are 0x4800!";
  if (!isAtLeast(version, "8.0.34"))
    return `Cannot boot server version ${idOf(version)} on data directory built by version ${idOf(old)}. Downgrade is not supported`;
  if (isSameSeries) return undefined;
  return `Invalid MySQL server downgrade: Cannot downgrade from ${idOf(old)} to ${idOf(version)}. Downgrade is only permitted between patch releases.`;
}

function checkOtherProduct(release: string, old: string, dialect: SqlDialect): Outcome {
  if (release.startsWith("MySQL") && isAtLeast(old, "8"))
    return `InnoDB: Unsupported redo log format. The redo log was created with ${release}.`;
  if (dialect.product === "MySQL" && isAtLeast(dialect.version, "8"))
    return "Tablespace flags are invalid in datafile: ./ibdata1, Space ID:0, Flags: 21.";
  // Between MySQL 5 and MariaDB, the result depends on the releases, and on how the old server was stopped.
  return UNKNOWN_OUTCOME;
}

const isFromLaterTag = (release: string, { floatingTag, version }: SqlDialect): boolean =>
  floatingTag !== undefined && hasMovedOn(floatingTag, version, release.split(" ")[1]);

export function compareReleases(
  { release, isVersionUnknown }: Pick<SqlSeed, "release" | "isVersionUnknown">,
  dialect: SqlDialect,
): Outcome {
  const { product, version } = dialect;
  const [oldProduct, old] = release.split(" ");
  if (oldProduct !== product) return checkOtherProduct(release, old, dialect);
  if (isVersionUnknown || dialect.isVersionUnknown || isFromLaterTag(release, dialect)) return undefined;
  // MariaDB skips series in an upgrade. Whether it can go back depends on the formats that have changed.
  if (product === "MariaDB") return isAtLeast(seriesOf(version), seriesOf(old)) ? undefined : UNKNOWN_OUTCOME;
  if (!isAtLeast(version, old)) return checkDowngrade(old, dialect);
  if (LONG_TERM_SERIES.every((series) => isAtLeast(old, series) || isAtLeast(series, seriesOf(version))))
    return undefined;
  return `Invalid MySQL server upgrade: Cannot upgrade from ${idOf(old)} to ${idOf(version)}. Upgrade to next major version is only allowed from the last LTS release, which version ${idOf(old)} is not.`;
}

/** Returns the error with which the server exits, if it does. */
export function checkRelease(seed: SqlSeed, dialect: SqlDialect): string | undefined {
  const outcome = compareReleases(seed, dialect);
  return outcome === UNKNOWN_OUTCOME ? describeUnsimulated(seed.release, dialect) : outcome;
}

/** Returns the seed of a data directory that this server has opened, or undefined if it stays as it is. */
export function upgradeSeed(seed: SqlSeed, dialect: SqlDialect): SqlSeed | undefined {
  const { product, version, isVersionUnknown } = dialect;
  const release = `${product} ${version}`;
  // mockube 1.11.0 and earlier recorded the newest release for an image with a digest, without marking it as assumed.
  if (isVersionUnknown && !seed.enforcesSettings && !seed.isVersionUnknown) return { ...seed, isVersionUnknown };
  if (isVersionUnknown || (seed.release === release && !seed.isVersionUnknown)) return undefined;
  if (!seed.isVersionUnknown && isFromLaterTag(seed.release, dialect)) return undefined;
  return { ...seed, release, enforcesSettings: !predatesSettingRules(seed, dialect), isVersionUnknown: undefined };
}

/** Lists what may go wrong when a real server opens this data directory, but cannot be known. */
export function listUnknownEffects(seed: SqlSeed, dialect: SqlDialect): string[] {
  if (seed.isVersionUnknown || dialect.isVersionUnknown)
    return ["the comparison of versions for an image with a digest"];
  const losesNativePlugin =
    dialect.product === "MySQL" && isAtLeast(dialect.version, "8.4") && !predatesSettingRules(seed, dialect);
  return losesNativePlugin && !seed.enforcesSettings
    ? ["the authentication plugins of the accounts that an earlier mockube release created"]
    : [];
}
