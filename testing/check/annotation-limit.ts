/** GitHub shows only ten annotations of each severity for a step, and drops the others without a word. Pure. */

const MAX_ANNOTATIONS = 10;

/** Takes the workflow commands of each path. The paths take turns, so that one cannot hide the others. */
export function limitAnnotations(byPath: readonly (readonly string[])[]): string[] {
  return ["error", "warning"].flatMap((severity) => {
    const ranked = byPath.flatMap((commands) =>
      commands.filter((command) => command.startsWith(`::${severity} `)).map((command, rank) => ({ command, rank })),
    );
    const all = ranked.toSorted((a, b) => a.rank - b.rank).map(({ command }) => command);
    if (all.length <= MAX_ANNOTATIONS) return all;
    const shown = all.slice(0, MAX_ANNOTATIONS - 1);
    return [
      ...shown,
      `::${severity} title=More ${severity}s::${all.length - shown.length} more are in the log of this step`,
    ];
  });
}
