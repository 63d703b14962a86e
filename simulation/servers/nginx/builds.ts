import { isAtLeast } from "../versions.js";

/**
 * The compilers that built nginx, newest first. `sinceMinor` is the minor version of the first nginx 1.x release that
 * used the compiler. Source: logs of nginx:1.21 to 1.29.
 */
const DEBIAN_BUILDS = [
  { sinceMinor: 29, compiler: "gcc 14.2.0 (Debian 14.2.0-19) " },
  { sinceMinor: 25, compiler: "gcc 12.2.0 (Debian 12.2.0-14) " },
  { sinceMinor: 21, compiler: "gcc 10.2.1 20210110 (Debian 10.2.1-6) " },
  { sinceMinor: 0, compiler: "gcc 8.3.0 (Debian 8.3.0-6) " },
];
const ALPINE_BUILDS = [
  { sinceMinor: 27, compiler: "gcc 14.2.0 (Alpine 14.2.0) " },
  { sinceMinor: 25, compiler: "gcc 12.2.1 20220924 (Alpine 12.2.1_git20220924-r10) " },
  { sinceMinor: 0, compiler: "gcc 10.3.1 20210424 (Alpine 10.3.1_git20210424) " },
];

/** The versions that the real image can have. A tag such as `latest` or `1.29` moves, and a digest tells nothing. */
interface VersionRange {
  readonly oldestVersion: string;
  readonly newestVersion: string;
}

export interface NginxBuild extends VersionRange {
  readonly version: string;
  readonly isAlpine: boolean;
}

export function versionRangeOf(tag: string, version: string): VersionRange {
  const [, minor, patch = "999"] = /^1\.(\d+)(?:\.(\d+))?/.exec(tag) ?? [];
  const isMaintained = /^(?:latest|stable|mainline|alpine)(?:-alpine|-slim)*$/.test(tag);
  return { oldestVersion: minor || isMaintained ? version : "1.0.0", newestVersion: `1.${minor ?? "999"}.${patch}` };
}

/** Ignores the major version, because all releases are 1.x. */
export const isOlderThan = (version: string, other: string): boolean => !isAtLeast(version.replace(/^\d+/, "1"), other);

export const minorOf = (version: string): number => Number(version.split(".")[1]);

export function compilerOf(version: string, isAlpine: boolean): string {
  const minor = minorOf(version);
  const builds = isAlpine ? ALPINE_BUILDS : DEBIAN_BUILDS;
  return builds.find(({ sinceMinor }) => minor >= sinceMinor)?.compiler ?? "gcc";
}

/** The tag in nginx's own pages. */
export const bodyTagOf = (version: string): string =>
  isOlderThan(version, "1.15.4") ? '<body bgcolor="white">' : "<body>";
