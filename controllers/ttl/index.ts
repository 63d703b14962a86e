import { NODES, type Node } from "../../client/api.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { nodeTtl, TTL_ANNOTATION } from "../../client/helpers/node-ttl.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";

const NAME = "ttl-controller";

/**
 * Annotates each node with how long its kubelet may cache objects, which depends on the number of nodes. As upstream,
 * adding nodes does not update the existing ones; each is updated the next time it changes. Source: pkg/controller/ttl.
 */
export const ttlController: Controller = {
  name: NAME,
  start(ctx) {
    const nodes = ctx.informers.informer(NODES);
    const client = controllerClient(ctx.client, NAME).resource(NODES);
    let nodeCount = 0;
    /**
     * Returns a copy of the node with the correct TTL annotation, or undefined if the annotation is already correct.
     */
    const withTtlAnnotation = (node: Node): Node | undefined => {
      const { annotations } = node.metadata;
      const ttl = nodeTtl(nodeCount, annotations?.[TTL_ANNOTATION]);
      if (ttl === annotations?.[TTL_ANNOTATION]) return undefined;
      return { ...node, metadata: { ...node.metadata, annotations: { ...annotations, [TTL_ANNOTATION]: ttl } } };
    };
    const queue = createWorkQueue(ctx, {
      name: "ttlcontroller",
      workers: 64,
      reconcile: async (name) => {
        const node = nodes.get("", name);
        if (node && withTtlAnnotation(node))
          await client.modify("", name, withTtlAnnotation).catch(ignoreErrors(isNotFound));
      },
    });
    const enqueueIfOutdated = (node: Node): void => {
      if (withTtlAnnotation(node)) queue.add(node.metadata.name ?? "");
    };
    const stop = nodes.handle({
      add: (node) => {
        nodeCount++;
        enqueueIfOutdated(node);
      },
      update: enqueueIfOutdated,
      delete: () => {
        nodeCount--;
      },
    });
    return toRunningController(stop, queue.stop);
  },
};
