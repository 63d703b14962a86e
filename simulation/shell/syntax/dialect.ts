/**
 * The shell being simulated. `sh` is dash in Debian images, and busybox's ash in Alpine images. Each shell has its own
 * error messages, and dash has the fewest features.
 */
export type Dialect = "dash" | "ash" | "bash";

/** A value that is either shared by all shell dialects or given per dialect. */
export type PerDialect<T> = T | readonly [dash: T, ash: T, bash: T];

const ORDER: readonly Dialect[] = ["dash", "ash", "bash"];

export const forDialect = <T extends string | number>(value: PerDialect<T>, dialect: Dialect): T =>
  typeof value === "object" ? value[ORDER.indexOf(dialect)] : value;
