import type { ClusterSnapshot } from "../history/history.js";
import { parseSummaryKey } from "../history/summary.js";

/** Matches dynamically provisioned volume names: `pvc-` followed by the claim's UID. */
const GENERATED_NAME = /^pvc-[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

export const isGeneratedVolumeName = (volume: string): boolean => GENERATED_NAME.test(volume);

/** Returns the size and class to show instead of a volume's generated name. Returns undefined for other objects. */
export function volumeFacts(
  snapshot: ClusterSnapshot,
  key: string,
): { readonly size: string; readonly storageClass?: string } | undefined {
  const object = snapshot.get(key);
  return object?.kind === "PersistentVolume" && object.size && isGeneratedVolumeName(object.name)
    ? { size: object.size, storageClass: object.storageClass }
    : undefined;
}

/**
 * Renders the name of the object with the key `of`. For a volume with a generated name, shows the size instead; the CSS
 * class `said` keeps the name available to screen readers.
 */
export function ShortName({ of, snapshot }: { readonly of: string; readonly snapshot: ClusterSnapshot }) {
  const { name } = parseSummaryKey(of);
  const volume = volumeFacts(snapshot, of);
  if (!volume) return <>{name}</>;
  return (
    <>
      <span class="said">{name}: </span>
      {volume.size}
    </>
  );
}
