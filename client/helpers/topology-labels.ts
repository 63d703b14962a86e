/**
 * A node's labels as volumes see them. A real kubelet copies each CSI driver's topology to its node's labels
 * (pkg/volume/csi/nodeinfomanager). Simulated nodes have only the standard zone label, which stands in for those.
 */
import { ZONE } from "../../api/kinds/core/node/labels.js";

type NodeLabelSet = Readonly<Record<string, string>>;

const DRIVER_ZONE_LABELS = [
  "topology.ebs.csi.aws.com/zone",
  "topology.gke.io/zone",
  "topology.disk.csi.azure.com/zone",
  "topology.cinder.csi.openstack.org/zone",
];

/** Cached, because the scheduler needs this for each pair of node and volume. */
const cache = new WeakMap<NodeLabelSet, NodeLabelSet>();

/** Adds the node's zone under each driver's label that the node does not have. */
export function withDriverZones(labels: NodeLabelSet): NodeLabelSet {
  const zone = labels[ZONE];
  if (zone === undefined) return labels;
  let all = cache.get(labels);
  if (!all) {
    all = { ...Object.fromEntries(DRIVER_ZONE_LABELS.map((key) => [key, zone])), ...labels };
    cache.set(labels, all);
  }
  return all;
}
