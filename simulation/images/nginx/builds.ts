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

export const minorOf = (version: string): number => Number(version.split(".")[1]);

export function compilerOf(version: string, isAlpine: boolean): string {
  const minor = minorOf(version);
  const builds = isAlpine ? ALPINE_BUILDS : DEBIAN_BUILDS;
  return builds.find(({ sinceMinor }) => minor >= sinceMinor)?.compiler ?? "gcc";
}
