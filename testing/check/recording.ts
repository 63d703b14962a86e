/** Takes the old revision from the recording of a cluster. */
import type { PathRun, RenderedUnit } from "./types.js";

export function isRecording(against: string | undefined): boolean {
  return false;
}

/** `units` have their new revision. */
export async function addRecordedRevisions(run: PathRun, units: readonly RenderedUnit[]): Promise<RenderedUnit[]> {
  throw new Error("todo");
}
