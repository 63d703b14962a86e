/**
 * The full version for a tag: its own three numbers, else the last listed release of its line, else `.0`. `latest` and
 * other words mean the first listed release.
 */
export function versionOf(tag: string, releases: readonly string[]): string {
  const [asked] = /^v?\d+(?:\.\d+)*/.exec(tag) ?? [];
  const [newest = "1.0.0"] = releases;
  if (asked === undefined) return newest;
  const wanted = asked.replace(/^v/, "");
  const found = releases.find((release) => release === wanted || release.startsWith(`${wanted}.`));
  if (found) return found;
  const length = newest.split(".").length;
  return [...wanted.split("."), "0", "0"].slice(0, Math.max(length, wanted.split(".").length)).join(".");
}
