/** The closing report of the JavaScript helpers, which names the containers whose success was assumed. */

import { assumptionReportOf } from "../../cluster/evidence/assumption-report.js";
import { realProcess } from "../../host/processes/real-process.js";

/** Bypasses `console`, whose output a runner may hide for tests that pass. */
export function printReport(report: string | undefined): void {
  if (report) realProcess.stderr.write(`mockube: ${report}\n`);
}

/** Covers a base cluster and its forks. Call it before the cluster stops. */
export const printAssumptions = (cluster: object): void =>
  printReport(assumptionReportOf(cluster)?.takeNew("javascript"));
