/**
 * The shells of images: `sh` is dash on Debian and busybox's ash on Alpine. Each has its own error strings, and dash
 * has the fewest features.
 */
export type Dialect = "dash" | "ash" | "bash";

/** A value that is either shared by all shell dialects or given per dialect. */
export type PerDialect<T> = T | readonly [dash: T, ash: T, bash: T];

const ORDER: readonly Dialect[] = ["dash", "ash", "bash"];

export const forDialect = <T extends string | number>(each: PerDialect<T>, dialect: Dialect): T =>
  typeof each === "object" ? each[ORDER.indexOf(dialect)] : each;
