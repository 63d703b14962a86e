/** How commands and test helpers reach a cluster's record of assumed successes, which is not part of the library. */
import type { AssumedSuccesses } from "./assumed-successes.js";

/** The symbol is registered, because each test helper is a separate bundle. */
export const ASSUMPTION_REPORT = Symbol.for("mockube.assumptions");

export type AssumptionReport = Pick<AssumedSuccesses, "takeNew">;

export const assumptionReportOf = (cluster: object): AssumptionReport | undefined =>
  (cluster as { readonly [ASSUMPTION_REPORT]?: AssumptionReport })[ASSUMPTION_REPORT];

/** For the command that stops a cluster of its own thread. It also works after the stop. */
export const describeAllAssumptions = (cluster: object): string | undefined =>
  (assumptionReportOf(cluster) as AssumedSuccesses | undefined)?.describeAll("cli");
