/** The DRA driver for simulated GPUs. It publishes a DeviceClass, and a ResourceSlice for each node with GPUs. */

import { semanticEqual } from "../../api/kinds/validation/equality.js";
import { NODES, type Node } from "../../client/api.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { ignoreErrors, isAlreadyExists, isForbidden, isNotFound } from "../../client/errors.js";
import { DEVICE_CLASSES, RESOURCE_SLICES, type ResourceSlice } from "../../client/helpers/resource-claims.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { isOffline } from "../node/status.js";
import { GPU_CLASS, GPU_DRIVER, gpuSlice, nodeGPUs, sliceName } from "./gpus.js";

/** Updates a slice's devices, keeping taints that users have added. Returns undefined if nothing changes. */
function updatedSlice(current: ResourceSlice, wanted: ResourceSlice): ResourceSlice | undefined {
  const devices = wanted.spec.devices?.map((device) => {
    const taints = current.spec.devices?.find(({ name }) => name === device.name)?.taints;
    return taints ? { ...device, taints } : device;
  });
  return semanticEqual(current.spec.devices, devices) ? undefined : { ...current, spec: { ...wanted.spec, devices } };
}

export function runGPUDriver(ctx: ControllerContext): RunningController {
  const client = ctx.client.as("system:serviceaccount:kube-system:gpu-driver", GPU_DRIVER);
  const nodes = ctx.informers.informer(NODES);
  const slices = ctx.informers.informer(RESOURCE_SLICES);
  const sliceClient = client.resource(RESOURCE_SLICES);

  const ensureClass = async (): Promise<void> => {
    const classes = client.resource(DEVICE_CLASSES);
    const created = await classes.create("", GPU_CLASS).catch(ignoreErrors(isAlreadyExists));
    // No informer watches the class, so confirm that it exists. A remote cluster may allow only its creation.
    if (!created) await classes.get("", GPU_DRIVER).catch(ignoreErrors(isForbidden));
  };

  const publishSlice = async (nodeName: string, wanted: ResourceSlice): Promise<void> => {
    const existingSlice = slices.get("", sliceName(nodeName));
    await ensureClass();
    if (existingSlice) {
      await sliceClient
        .modify("", sliceName(nodeName), (current) => updatedSlice(current, wanted))
        .catch(ignoreErrors(isNotFound));
    } else {
      await sliceClient.create("", wanted);
    }
  };

  const queue = createWorkQueue(ctx, {
    name: "gpu-driver",
    reconcile: async (name) => {
      const node = nodes.get("", name);
      if (node && isOffline(node)) return;
      const wanted = node && !node.metadata.deletionTimestamp ? gpuSlice(node) : undefined;
      if (wanted) {
        await publishSlice(name, wanted);
      } else if (slices.get("", sliceName(name))) {
        await sliceClient.delete("", sliceName(name)).catch(ignoreErrors(isNotFound));
      }
    },
  });
  const enqueue = (node: Node, old?: Node): void => {
    if (nodeGPUs(node).length > 0 || (old && nodeGPUs(old).length > 0)) queue.add(node.metadata.name ?? "");
  };

  const stopWatchingNodes = nodes.handle({
    add: (node) => enqueue(node),
    // A node's GPUs come from an annotation, so ignore the frequent updates that change only its status.
    update: (node, old) => {
      const wasReplaced = node.metadata.uid !== old.metadata.uid;
      if (wasReplaced || !semanticEqual(node.metadata.annotations, old.metadata.annotations)) enqueue(node, old);
    },
    delete: (node) => enqueue(node),
  });
  const stopWatchingSlices = slices.handle({
    delete: ({ spec }) => {
      if (spec.driver === GPU_DRIVER && spec.nodeName) queue.add(spec.nodeName);
    },
  });
  return toRunningController(stopWatchingNodes, stopWatchingSlices, queue.stop);
}
