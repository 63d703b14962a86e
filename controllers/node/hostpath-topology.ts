/**
 * Labels the nodes for the CSI hostpath driver, as kubelets do when a driver registers. No environment has that driver,
 * so a StorageClass of it is the sign that it is installed. Source: csi-driver-host-path pkg/hostpath NodeGetInfo.
 */
import { NODES, STORAGE_CLASSES } from "../../client/api.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { HOSTPATH_DRIVER, HOSTPATH_NODE_LABEL } from "../../client/helpers/hostpath-driver.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";

export function startHostPathTopology(ctx: ControllerContext): RunningController {
  const nodes = ctx.informers.informer(NODES);
  const classes = ctx.informers.informer(STORAGE_CLASSES);
  let isInstalled = false;
  const queue = createWorkQueue(ctx, {
    name: "hostpath-topology",
    workers: 8,
    reconcile: async (name) => {
      const node = nodes.get("", name);
      if (!node || node.metadata.labels?.[HOSTPATH_NODE_LABEL] !== undefined) return;
      // A label's value is shorter than a node's name can be. The volumes of such a node use its host name label.
      if (name.length > 63) return;
      const client = ctx.client.as(`system:node:${name}`, "kubelet").resource(NODES);
      await client.patch("", name, "application/merge-patch+json", {
        metadata: { labels: { [HOSTPATH_NODE_LABEL]: name } },
      });
    },
  });
  const enqueue = ({ metadata }: { metadata: { name?: string } }): void => {
    if (isInstalled) queue.add(metadata.name ?? "");
  };
  return toRunningController(
    nodes.handle({ canWait: true, add: enqueue }),
    classes.handle({
      add({ provisioner }) {
        if (isInstalled || provisioner !== HOSTPATH_DRIVER) return;
        isInstalled = true;
        nodes.list().forEach(enqueue);
      },
    }),
    queue.stop,
  );
}
