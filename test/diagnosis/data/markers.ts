/** Puts a file into each mounted volume, and looks for it later. This shares no code with the diagnosis. */
import { PODS, type Pod } from "../../../client/api.js";
import type { Cluster } from "../../../cluster/index.js";

export interface Marker {
  readonly pod: string;
  readonly file: string;
  readonly volume: string;
  /** Absent for an emptyDir. */
  readonly claim: string | undefined;
}

async function listRunning(cluster: Cluster, namespace: string) {
  const { items } = await cluster.client.resource<Pod>(PODS).list(namespace);
  return items.filter(
    ({ metadata, status }) => !metadata.deletionTimestamp && status?.containerStatuses?.[0].state?.running,
  );
}

export async function plantMarkers(cluster: Cluster, namespace: string): Promise<Marker[]> {
  const markers: Marker[] = [];
  for (const { metadata, spec } of await listRunning(cluster, namespace)) {
    for (const { name, mountPath } of spec.containers[0].volumeMounts ?? []) {
      const { emptyDir, persistentVolumeClaim } = spec.volumes?.find((volume) => volume.name === name) ?? {};
      if (!emptyDir && !persistentVolumeClaim) continue;
      const file = `${mountPath}/.marker-${markers.length}`;
      // The pod's node may be stopped.
      const { code } = await cluster
        .exec(`pod/${metadata.name}`, ["touch", file], { namespace })
        .catch(() => ({ code: 1 }));
      if (code === 0)
        markers.push({ pod: metadata.name ?? "", file, volume: name, claim: persistentVolumeClaim?.claimName });
    }
  }
  return markers;
}

/** Returns the markers that no pod sees at their old path. */
export async function findLostMarkers(
  cluster: Cluster,
  namespace: string,
  markers: readonly Marker[],
): Promise<Marker[]> {
  if (markers.length === 0) return [];
  const seen: string[] = [];
  for (const { metadata } of await listRunning(cluster, namespace)) {
    const { stdout } = await cluster.exec(`pod/${metadata.name}`, ["ls", ...markers.map(({ file }) => file)], {
      namespace,
    });
    seen.push(...stdout.split("\n"));
  }
  return markers.filter(({ file }) => !seen.includes(file));
}

/** Whether a text names the marker's volume. It may name one replica's claim for all replicas. */
export const namesVolume = (text: string, { claim, volume }: Marker): boolean =>
  (claim ? new RegExp(`claim (\\S+, )*${claim.replace(/\d+$/, "")}`) : new RegExp(`temporary volumes.*${volume}`)).test(
    text,
  );
