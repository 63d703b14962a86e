/** What users must know about real processes, although nothing has failed. */
import type { ClusterOptions } from "../options/index.js";
import type { ControlPlane } from "../types.js";

/** The library's log is silent by default, and a test must not take a simulated program for the real one unnoticed. */
export function notify({ onNotice }: ClusterOptions, notice: string): void {
  if (onNotice) onNotice(notice);
  else process.emitWarning(notice);
}

/** Names the images whose containers are simulated in a fork, and the pods whose copy may be incomplete. */
export function listForkNotices({ pods }: ControlPlane): string[] {
  const reason = "which start processes only for entries of the run option with network: pod";
  const simulated = pods?.mappedImages.listUnforked().map((image) => `image ${image} is simulated in forks, ${reason}`);
  const unready = pods?.realRuntime
    ?.listUnreadyWriters()
    .map(({ pod }) => `pod ${pod} was forked while it was not ready, so its volumes may be only partly initialised`);
  return [...(simulated ?? []), ...new Set(unready)];
}

/** Says how the forks of a cluster differ from it, once for each difference. */
export function reportForkNotices(origin: ControlPlane): void {
  const reported = origin.pods?.reportedForkNotices;
  for (const notice of listForkNotices(origin)) {
    if (!reported?.has(notice)) notify(origin.config.options, notice);
    reported?.add(notice);
  }
}
