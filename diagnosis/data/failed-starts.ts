/** A pod is Running, and even Ready, for the moment before its program refuses to start. That leaves no data behind. */
import type { PersistentVolume, Pod } from "../../client/api.js";
import { containerStatusesOf } from "../../client/helpers/pod-util.js";
import type { ClaimMount } from "../containers/claim-mounts.js";
import type { CheckContext } from "../context.js";
import { timeOf } from "../objects/fields.js";
import { findNamedVolume } from "../objects/volumes.js";
import { storageIdOf } from "../records/volumes/identity.js";

/** A status has whole seconds. */
const ROUNDING_MS = 2000;

/** Changes whenever the answer of `hasNeverStarted` may. */
export const describeRuns = (pod: Pod): string =>
  [pod.metadata.deletionTimestamp, ...containerStatusesOf(pod).map(({ state }) => Boolean(state?.running))].join();

/** Whether the container's program has failed by itself, has not recovered, and has left no file in the mount. */
function hasNeverStarted(context: CheckContext, pod: Pod, volume: PersistentVolume, mount: ClaimMount): boolean {
  const { uid = "", deletionTimestamp } = pod.metadata;
  const { state, lastState } = containerStatusesOf(pod).find(({ name }) => name === mount.container) ?? {};
  const exit = state?.terminated ?? lastState?.terminated;
  if (!exit?.exitCode) return false;
  if (state?.running) {
    // A StatefulSet replaces such a pod just when another attempt has made it ready.
    const lastRunMs = timeOf(exit.finishedAt) - timeOf(exit.startedAt);
    if (!deletionTimestamp || context.now() - timeOf(state.running.startedAt) > lastRunMs + ROUNDING_MS) return false;
  }
  // A placeholder writes nothing, but its real program would have, before something else ended it.
  const endedBy = context.evidence(uid, mount.container)?.endCause?.by ?? "program";
  const folder = mount.subPath.includes("$(") ? "" : mount.subPath;
  return endedBy === "program" && !context.volumeFiles.hasFiles(volume, folder);
}

/** Takes back what was recorded when the pod began to run. The mounts that an earlier pod has had stay. */
export function forgetFailedStarts(context: CheckContext, pod: Pod): void {
  const { namespace, uid } = pod.metadata;
  for (const { persistentVolumeClaim: claim } of pod.spec.volumes ?? []) {
    const volume = claim && findNamedVolume(context.informers, namespace, claim.claimName);
    const volumes = volume && context.dataHistory.forNamespace(namespace)?.volumes;
    if (!volumes) continue;
    const id = storageIdOf(volume, volumes.entries);
    const known = volumes.entries.get(id);
    if (!known) continue;
    const mounts = known.mounts.filter((old) => old.firstPodUid !== uid || !hasNeverStarted(context, pod, volume, old));
    // The passwords go with the last mount, because no data was initialized with them.
    if (mounts.length < known.mounts.length) volumes.set(id, mounts.length > 0 ? { ...known, mounts } : undefined);
  }
}
