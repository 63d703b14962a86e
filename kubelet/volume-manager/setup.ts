/**
 * Finds volumes that a node cannot set up, as by node affinity, hostPath type or CSI driver. Sources:
 * pkg/volume/util/operationexecutor, pkg/volume/{hostpath,csi}.
 */

import type { CSIVolumeSource, Volume } from "../../api/kinds/schema/api/core.v1.js";
import type { CSIDriver, PersistentVolume, Pod } from "../../client/api.js";
import { translateToCsi } from "../../client/helpers/attachable-volumes.js";
import { nodeSelectorMatches } from "../../client/helpers/nodes.js";
import { notMounted, type PodEvent } from "../events.js";
import type { NodeDisk } from "./disk.js";
import { claimOf, findFallibleVolumes, type VolumeLookup } from "./volumes.js";

export interface SetUpFailure {
  /** The volume's name in the pod. */
  readonly volume: string;
  readonly event: PodEvent;
}

interface SetUpFacts extends VolumeLookup {
  /** The labels of the node. */
  readonly labels: Readonly<Record<string, string>>;
  readonly disk: NodeDisk;
  driver(name: string): CSIDriver | undefined;
}

/** The PersistentVolume behind a volume of the pod, if there is one. */
const resolve = (pod: Pod, v: Volume, { claim, volume }: VolumeLookup): PersistentVolume | undefined =>
  volume(claim(claimOf(pod, v) ?? "")?.spec?.volumeName ?? "");

/**
 * A registered CSIDriver counts as installed on every node. Source: csi_mounter.go SetUpAt,
 * supportsVolumeLifecycleMode.
 */
function validateInlineVolume({ driver: name }: CSIVolumeSource, find: SetUpFacts["driver"]): string | undefined {
  const driver = find(name);
  if (!driver)
    return `kubernetes.io/csi: mounter.SetUpAt failed to get CSI client: driver name ${name} not found in the list of registered CSI drivers`;
  const modes = driver.spec.volumeLifecycleModes ?? ["Persistent"];
  if (modes.includes("Ephemeral")) return undefined;
  const only = modes.map((mode) => JSON.stringify(mode)).join(" ");
  return `kubernetes.io/csi: mounter.SetupAt failed to check volume lifecycle mode: volume mode "Ephemeral" not supported by driver ${name} (only supports [${only}])`;
}

const hostPathOf = (v: Volume, persistent: PersistentVolume | undefined): Volume["hostPath"] =>
  v.hostPath ?? persistent?.spec.hostPath;

/** In the order of the pod's volumes. */
export function findSetUpFailures(pod: Pod, facts: SetUpFacts): SetUpFailure[] {
  return findFallibleVolumes(pod).flatMap((v): SetUpFailure[] => {
    const persistent = resolve(pod, v, facts);
    const name = persistent?.metadata.name ?? v.name;
    const place = persistent?.spec.nodeAffinity?.required;
    if (place && !nodeSelectorMatches(place, { name: "", labels: facts.labels })) {
      const doing = persistent.spec.volumeMode === "Block" ? "MapVolume" : "MountVolume";
      const message = `${doing}.NodeAffinity check failed for volume "${name}" : no matching NodeSelectorTerms`;
      return [{ volume: v.name, event: { type: "Warning", reason: "FailedMount", message } }];
    }
    const path = hostPathOf(v, persistent);
    const fault = path ? facts.disk.setUp(path) : v.csi && validateInlineVolume(v.csi, facts.driver);
    return fault === undefined ? [] : [{ volume: v.name, event: notMounted(name, fault) }];
  });
}

const KUBELET = "/var/lib/kubelet";

/**
 * Creates missing hostPath directories, and returns the events of block devices. Source: operation_generator.go
 * GenerateMapVolumeFunc.
 */
export function setUp(pod: Pod, facts: Omit<SetUpFacts, "labels" | "driver">): PodEvent[] {
  return findFallibleVolumes(pod).flatMap((v) => {
    const persistent = resolve(pod, v, facts);
    const path = hostPathOf(v, persistent);
    if (path) facts.disk.use(path);
    if (persistent?.spec.volumeMode !== "Block" || !translateToCsi(persistent)) return [];
    const name = persistent.metadata.name;
    const paths = [
      `globalMapPath "${KUBELET}/plugins/kubernetes.io/csi/volumeDevices/${name}/dev"`,
      `volumeMapPath "${KUBELET}/pods/${pod.metadata.uid}/volumeDevices/kubernetes.io~csi"`,
    ];
    return paths.map(
      (at): PodEvent => ({
        type: "Normal",
        reason: "SuccessfulMountVolume",
        message: `MapVolume.MapPodDevice succeeded for volume "${name}" ${at}`,
      }),
    );
  });
}
