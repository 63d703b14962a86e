/**
 * The number of repetitions in a long run: `defaultCount` for MOCKUBE_LONG=1, else its value; 0 if the variable is not set.
 */
export const longRunCount = (defaultCount: number): number =>
  process.env.MOCKUBE_LONG === "1" ? defaultCount : Number(process.env.MOCKUBE_LONG ?? 0);
