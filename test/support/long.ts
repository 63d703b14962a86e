/**
 * The number of repetitions in a long run: `usual` for MOCKUBE_LONG=1, else its value; 0 if the variable is not set.
 */
export const longRun = (usual: number): number =>
  process.env.MOCKUBE_LONG === "1" ? usual : Number(process.env.MOCKUBE_LONG ?? 0);
