/** What users must know about a copy, although nothing has failed. */

import { describeCutStarts, listFirstStarts } from "../components/first-starts.js";
import { notify } from "../notify.js";
import type { ControlPlane } from "../types.js";

/** Names the images whose containers are simulated in a fork, and the pods whose copy may be incomplete. */
function listForkNotices(origin: ControlPlane): string[] {
  const reason = "which start processes only for entries of the run option with network: pod";
  const images = origin.pods?.mappedImages.listUnforked() ?? [];
  const simulated = images.map((image) => `image ${image} is simulated in forks, ${reason}`);
  return [...simulated, ...describeCutStarts(listFirstStarts(origin), "forked")];
}

export function reportSnapshotNotices(plane: ControlPlane): string[] {
  const notices = describeCutStarts(listFirstStarts(plane), "saved in a snapshot");
  for (const notice of notices) notify(plane.config.options, notice);
  return notices;
}

/** Says how the forks of a cluster differ from it, once for each difference. Returns all that apply now. */
export function reportForkNotices(origin: ControlPlane): string[] {
  const reported = origin.pods?.reportedForkNotices;
  const notices = listForkNotices(origin);
  for (const notice of notices) {
    if (!reported?.has(notice)) notify(origin.config.options, notice);
    reported?.add(notice);
  }
  return notices;
}
