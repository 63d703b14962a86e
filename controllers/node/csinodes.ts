/**
 * Creates the CSINode objects, in which kubelets report the CSI drivers of their nodes. Sources:
 * pkg/volume/csi/nodeinfomanager, and NodeGetInfo of the drivers.
 */

import { ZONE_LABEL } from "../../api/kinds/core/node/labels.js";
import type { CSINodeDriver, CSINode as CSINodeFields } from "../../api/kinds/schema/api/storage.v1.js";
import { CSI_NODES, NODES, type Node } from "../../client/api.js";
import type { Informer } from "../../client/client.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import type { ClusterEnvironment } from "../runtime/environment.js";
import { azureDiskLimit, ebsLimit, hasNoAttachLimit, persistentDiskLimit } from "./attach-limits.js";

/** The in-tree volume plugins that CSI drivers have replaced. */
const MIGRATED_PLUGINS = [
  "aws-ebs",
  "azure-disk",
  "azure-file",
  "cinder",
  "gce-pd",
  "portworx-volume",
  "vsphere-volume",
].map((name) => `kubernetes.io/${name}`);

interface Machine {
  readonly name: string;
  readonly type: string;
  readonly zone: string;
  /** The cloud provider's ID for the node. */
  readonly id: string;
}

/** Builds the entry of a driver that attaches disks. `limitOf` returns how many disks a machine type can attach. */
const attachableDriver = (
  name: string,
  nodeID: string,
  topologyKeys: string[],
  machineType: string,
  limitOf: (machineType: string) => number,
): CSINodeDriver => ({
  name,
  nodeID,
  topologyKeys,
  ...(hasNoAttachLimit(machineType) ? {} : { allocatable: { count: limitOf(machineType) } }),
});

const ebsDriver = ({ id, type }: Machine): CSINodeDriver =>
  attachableDriver(
    "ebs.csi.aws.com",
    id,
    ["kubernetes.io/os", "topology.ebs.csi.aws.com/zone", ZONE_LABEL],
    type,
    ebsLimit,
  );

const DRIVERS: Readonly<Partial<Record<ClusterEnvironment, (machine: Machine) => CSINodeDriver[]>>> = {
  local: (machine) => [ebsDriver(machine)],
  eks: (machine) => [ebsDriver(machine), { name: "efs.csi.aws.com", nodeID: machine.id }],
  gke: ({ name, type, zone }) => [
    attachableDriver(
      "pd.csi.storage.gke.io",
      `projects/mockube/zones/${zone}/instances/${name}`,
      ["topology.gke.io/zone"],
      type,
      persistentDiskLimit,
    ),
  ],
  aks: ({ name, type }) => [
    attachableDriver(
      "disk.csi.azure.com",
      name,
      ["topology.disk.csi.azure.com/zone", ZONE_LABEL],
      type,
      azureDiskLimit,
    ),
    { name: "file.csi.azure.com", nodeID: name },
  ],
};

export function buildCSINode({ metadata, spec }: Node, environment: ClusterEnvironment): CSINodeFields {
  const { name = "", uid = "", labels = {} } = metadata;
  // Without a provider ID, derive an EC2-style instance ID (`i-` and 17 hex digits) from the UID.
  const id = spec?.providerID?.split("/").at(-1) || `i-${uid.replaceAll("-", "").slice(0, 17)}`;
  const machine = { name, type: labels["node.kubernetes.io/instance-type"] ?? "", zone: labels[ZONE_LABEL] ?? "", id };
  return {
    apiVersion: "storage.k8s.io/v1",
    kind: "CSINode",
    metadata: {
      name,
      annotations: { "storage.alpha.kubernetes.io/migrated-plugins": MIGRATED_PLUGINS.join() },
      ownerReferences: [{ apiVersion: "v1", kind: "Node", name, uid }],
    },
    spec: { drivers: DRIVERS[environment]?.(machine) ?? [] },
  };
}

/** Creates a CSINode for each node, and recreates it after a deletion. */
export function startCSINodes(ctx: ControllerContext, environment: ClusterEnvironment): RunningController {
  const nodes: Informer<Node> = ctx.informers.informer(NODES);
  const csiNodes = ctx.informers.informer(CSI_NODES);
  const queue = createWorkQueue(ctx, {
    name: "csinodes",
    workers: 8,
    reconcile: async (name) => {
      const node = nodes.get("", name);
      if (!node || node.metadata.deletionTimestamp || csiNodes.get("", name)) return;
      const client = ctx.client.as(`system:node:${name}`, "kubelet").resource(CSI_NODES);
      await client.create("", buildCSINode(node, environment));
    },
  });
  const enqueue = ({ metadata }: { metadata: { name?: string } }): void => queue.add(metadata.name ?? "");
  return toRunningController(
    nodes.handle({ canWait: true, add: enqueue }),
    csiNodes.handle({ delete: enqueue }),
    queue.stop,
  );
}
