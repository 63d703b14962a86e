/** Puts a file on each volume that a workload writes to, and looks for it after the upgrade. */
import type { Cluster } from "../../../../cluster/index.js";
import type { Json } from "../../../support/http.js";
import { isReady, listAll, listPods, listWorkloads, programOf, replicasOf } from "./workloads.js";

/** A claim that only a Job uses gets none, and neither does one that ends with its pod: both may go. */
export interface Marker {
  readonly file: string;
  readonly claim: Json;
  readonly pod: Json;
  readonly mount: Json;
}

const mountsOf = ({ spec }: Json): Json[] =>
  spec.containers[0].volumeMounts.filter(({ mountPath }: Json) => !mountPath.startsWith("/var/run/secrets"));

const claimNameOf = ({ spec }: Json, mount: Json): string | undefined =>
  spec.volumes?.find(({ name }: Json) => name === mount.name)?.persistentVolumeClaim?.claimName;

async function exec(cluster: Cluster, pod: Json, command: string[]): Promise<string> {
  const { stdout, stderr, code } = await cluster.exec(pod, command);
  if (code !== 0) throw new Error(`${command.join(" ")} has failed in pod ${pod.metadata.name}: ${stderr}`);
  return stdout;
}

export async function plantMarkers(cluster: Cluster): Promise<Marker[]> {
  const markers: Marker[] = [];
  for (const pod of await listPods(cluster)) {
    for (const mount of mountsOf(pod)) {
      const claimName = claimNameOf(pod, mount);
      if (!claimName || mount.readOnly) continue;
      const claim = await cluster.get(`pvc/${claimName}`, { namespace: pod.metadata.namespace });
      const file = `marker-${markers.length}`;
      await exec(cluster, pod, ["touch", `${mount.mountPath}/${file}`]);
      markers.push({ file, claim, pod, mount });
    }
  }
  return markers;
}

/** Returns the files that each program finds at the top of its mounts, wherever those are now. */
async function listVisibleFiles(cluster: Cluster): Promise<{ program: string; file: string }[]> {
  const visible = [];
  for (const pod of await listPods(cluster)) {
    const paths = mountsOf(pod).map(({ mountPath }) => mountPath);
    if (!isReady(pod) || paths.length === 0) continue;
    const listing = await exec(cluster, pod, ["ls", "-1", ...paths]);
    visible.push(...listing.split("\n").map((file) => ({ program: programOf(pod), file })));
  }
  return visible;
}

/** Whether the workload would mount the claim again if it only had more replicas. */
function isScaledAway({ claim, pod, mount }: Marker, workload: Json): boolean {
  const { metadata, spec } = workload;
  if (metadata.namespace !== claim.metadata.namespace) return false;
  const mounts: Json[] = spec.template.spec.containers[0].volumeMounts ?? [];
  const ordinal = Number(pod.metadata.labels["apps.kubernetes.io/pod-index"]);
  const templates: string[] = (spec.volumeClaimTemplates ?? []).map((template: Json) => template.metadata.name);
  return mounts.some((current) => {
    if (current.subPath !== mount.subPath) return false;
    if (!templates.includes(current.name))
      return replicasOf(workload) === 0 && claimNameOf(spec.template, current) === claim.metadata.name;
    return ordinal >= replicasOf(workload) && `${current.name}-${metadata.name}-${ordinal}` === claim.metadata.name;
  });
}

export interface LostMarker {
  readonly fate: "erased" | "left behind";
  readonly claim: Json;
}

export async function findLostMarkers(
  cluster: Cluster,
  markers: readonly Marker[],
  isProtected: (claim: Json) => boolean,
): Promise<LostMarker[]> {
  const visible = await listVisibleFiles(cluster);
  const claims = await listAll(cluster, "persistentvolumeclaims");
  const workloads = await listWorkloads(cluster);

  function fateOf(marker: Marker): LostMarker["fate"] | undefined {
    const claim = claims.find(({ metadata }) => metadata.uid === marker.claim.metadata.uid);
    if (!claim || claim.metadata.deletionTimestamp) return "erased";
    const program = programOf(marker.pod);
    const readers = visible.filter(({ file }) => file === marker.file).map((seen) => seen.program);
    if (readers.includes(program)) return undefined;
    const workload = workloads.find((candidate) => programOf(candidate) === program);
    if (workload) return isScaledAway(marker, workload) ? undefined : "left behind";
    return readers.length > 0 || isProtected(claim) ? undefined : "left behind";
  }

  return markers.flatMap((marker) => {
    const fate = fateOf(marker);
    return fate ? [{ fate, claim: marker.claim }] : [];
  });
}
