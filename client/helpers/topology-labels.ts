/**
 * Derives CSI topology labels for simulated nodes from the standard zone label. A real kubelet copies each driver's
 * topology to the node's labels (pkg/volume/csi/nodeinfomanager).
 */
import { ZONE_LABEL } from "../../api/kinds/core/node/labels.js";

type NodeLabelSet = Readonly<Record<string, string>>;

const DRIVER_ZONE_LABELS = [
  "topology.ebs.csi.aws.com/zone",
  "topology.gke.io/zone",
  "topology.disk.csi.azure.com/zone",
  "topology.cinder.csi.openstack.org/zone",
];

/** Caches the extended labels, because the scheduler needs them for each pair of node and volume. */
const cache = new WeakMap<NodeLabelSet, NodeLabelSet>();

/**
 * Returns the node's labels, plus each CSI driver's zone label set to the node's zone. Existing labels are not
 * overwritten.
 */
export function withDriverZones(labels: NodeLabelSet): NodeLabelSet {
  const zone = labels[ZONE_LABEL];
  if (zone === undefined) return labels;
  let all = cache.get(labels);
  if (!all) {
    all = { ...Object.fromEntries(DRIVER_ZONE_LABELS.map((key) => [key, zone])), ...labels };
    cache.set(labels, all);
  }
  return all;
}
