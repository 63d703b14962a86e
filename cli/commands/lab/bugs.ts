import { type ClusterBug, MAX_RESTARTS } from "../../../labs/engine/supervisor.js";
import { warn } from "../../output/print.js";
import { printCrash } from "../../output/print-error.js";

/** Prints an unexpected error in the cluster of `owner`, who is a learner or a lab. */
export function printClusterBug(owner: string, { error, outcome }: ClusterBug): void {
  const stopped = `a bug in mockube has stopped the cluster of ${owner}`;
  const headlines = {
    restarting: `${stopped}, which resumes from its store`,
    stopped: `${stopped}, which stays stopped after ${MAX_RESTARTS} restarts`,
    contained: `an unexpected error in the cluster of ${owner}, which may be a bug in mockube`,
  };
  warn(headlines[outcome]);
  printCrash(error);
}
