/** The `mockube/explore` entry point. */
import type { Cluster } from "mockube";
import { exploreOperator } from "../explore/index.js";
import type { ExploreOptions, ExploreReport } from "../explore/types.js";

export type * from "../explore/types.js";

/**
 * Finds the bugs that an operator has only after a crash, an API error or a lagging watch, like `mockube explore`. It
 * works in forks, and leaves the cluster unchanged. It resolves whatever the result, so check `report.result`.
 */
export const explore: (cluster: Cluster, options: ExploreOptions) => Promise<ExploreReport> = exploreOperator;
