/** Relates Events to the objects that they are about. Pure. */
import type { ClusterSnapshot } from "../history/history.js";
import type { EventSummary } from "../history/summary.js";

/** Whether an Event is about a deleted object whose name another one has taken. */
export function isAboutNamesake({ about, aboutUid }: EventSummary, snapshot: ClusterSnapshot): boolean {
  const uid = snapshot.get(about)?.uid;
  return Boolean(uid && aboutUid) && uid !== aboutUid;
}
