/**
 * The compilers that built nginx, as pairs of the first 1.x minor version that used a compiler and its version text.
 * Source: logs of nginx:1.21 to 1.29.
 */
const DEBIAN = [
  [29, "gcc 14.2.0 (Debian 14.2.0-19) "],
  [25, "gcc 12.2.0 (Debian 12.2.0-14) "],
  [21, "gcc 10.2.1 20210110 (Debian 10.2.1-6) "],
  [0, "gcc 8.3.0 (Debian 8.3.0-6) "],
] as const;
const ALPINE = [
  [27, "gcc 14.2.0 (Alpine 14.2.0) "],
  [25, "gcc 12.2.1 20220924 (Alpine 12.2.1_git20220924-r10) "],
  [0, "gcc 10.3.1 20210424 (Alpine 10.3.1_git20210424) "],
] as const;

export const minorOf = (version: string): number => Number(version.split(".")[1]);

export function compilerOf(version: string, isAlpine: boolean): string {
  const minor = minorOf(version);
  return (isAlpine ? ALPINE : DEBIAN).find(([from]) => minor >= from)?.[1] ?? "gcc";
}
