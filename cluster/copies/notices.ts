/** What users must know about a copy, although nothing has failed. */

import { inEnglish } from "../../client/explanations/phrase.js";
import { explainHold } from "../../kubelet/pod/hold.js";
import { notify } from "../options/notify.js";
import type { PlaneWith } from "../plane/types.js";
import { notifyOnce } from "../pod-files/index.js";
import { describeInterruptedWork } from "../pod-files/interrupted-work.js";
import { describeCutStarts, listFirstStarts } from "../waiting/first-starts.js";
import { describeContainerLosses, describeLostFaults } from "./losses.js";

type CopiedPlane = PlaneWith<"config" | "components" | "api">;

const describeSnapshotLosses = (plane: CopiedPlane): string[] => [
  ...describeContainerLosses(plane),
  ...describeLostFaults(plane, "restore"),
];

/** Names the images whose containers do not run in a fork, and the pods whose copy may be incomplete. */
function listForkNotices(origin: CopiedPlane): string[] {
  const holds = origin.components.pods?.mappedImages.listForkHolds() ?? [];
  const workloads = origin.components.pods?.launchers.listWorkloads() ?? [];
  return [
    ...holds.map((hold) => `containers will not start in forks, because ${inEnglish(explainHold(hold))}`),
    ...workloads.map((subject) => `${subject} does not serve forks, where that container is simulated instead`),
    ...describeCutStarts(listFirstStarts(origin.components), "forked"),
    ...describeInterruptedWork(origin, "in the fork", true),
    ...describeContainerLosses(origin),
    ...describeLostFaults(origin, "fork"),
  ];
}

/** Returns all notices, including those that an earlier copy has given. */
function notifyEach(plane: PlaneWith<"config" | "components">, notices: string[]): string[] {
  for (const notice of notices) notifyOnce(plane, notice);
  return notices;
}

export function reportSnapshotNotices(plane: CopiedPlane): string[] {
  const notices = [
    ...describeCutStarts(listFirstStarts(plane.components), "saved in a snapshot"),
    ...describeInterruptedWork(plane, "when the snapshot is restored", true),
  ];
  for (const notice of notices) notify(plane.config.options, notice);
  return [...notices, ...notifyEach(plane, describeSnapshotLosses(plane))];
}

/** Like `reportSnapshotNotices`, but leaves out a loss that an earlier saved snapshot has named to its caller. */
export function reportSavedSnapshotNotices(plane: CopiedPlane): string[] {
  const reported = plane.components.pods?.reportedCopyNotices;
  const lasting = describeSnapshotLosses(plane);
  // What a fork has reported went to another caller, so these have keys of their own.
  const keyOf = (notice: string): string => `saved snapshot: ${notice}`;
  const notices = reportSnapshotNotices(plane).filter((notice) => !reported?.has(keyOf(notice)));
  for (const notice of lasting) reported?.add(keyOf(notice));
  return notices;
}

/** Says how the forks of a cluster differ from it, once for each difference. Returns all that apply now. */
export const reportForkNotices = (origin: CopiedPlane): string[] => notifyEach(origin, listForkNotices(origin));
