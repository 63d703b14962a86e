import type { Scene } from "../history/history.js";
import { parseSummaryKey } from "../history/summary.js";

/** What provisioners call the volumes that they make: `pvc-` and the UID of the claim. */
const GENERATED_NAME = /^pvc-[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

export const isGenerated = (volume: string): boolean => GENERATED_NAME.test(volume);

/**
 * The size and the class of a volume whose name is generated. Undefined for other objects, which their names describe.
 */
export function volumeFacts(
  scene: Scene,
  key: string,
): { readonly size: string; readonly storageClass?: string } | undefined {
  const object = scene.get(key);
  return object?.kind === "PersistentVolume" && object.size && isGenerated(object.name)
    ? { size: object.size, storageClass: object.storageClass }
    : undefined;
}

/** An object's name. A volume with a generated name shows its size instead, except to screen readers. */
export function ShortName({ of, scene }: { readonly of: string; readonly scene: Scene }) {
  const { name } = parseSummaryKey(of);
  const volume = volumeFacts(scene, of);
  if (!volume) return <>{name}</>;
  return (
    <>
      <span class="said">{name}: </span>
      {volume.size}
    </>
  );
}
