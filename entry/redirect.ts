/** dist/cluster/redirect.cjs, the thread of `mockube/register`. It loads the product only for the default cluster. */
import { workerData } from "node:worker_threads";
import { type AssumptionReport, assumptionReportOf } from "../cluster/evidence/assumption-report.js";
import { startForwarder } from "../testing/redirect/forwarder.js";
import { serveInThread } from "../testing/redirect/thread.js";
import { load } from "./load.js";

let report: AssumptionReport | undefined;
const starting = startForwarder(async () => {
  const cluster = await load().library().startCluster();
  report = assumptionReportOf(cluster);
  return cluster;
});
void serveInThread(workerData, starting, () => report?.takeNew("javascript"));
