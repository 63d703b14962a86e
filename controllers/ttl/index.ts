import { NODES, type Node } from "../../client/api.js";
import { controllerClient } from "../../client/component/context.js";
import type { Controller } from "../../client/component/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { nodeTtl, TTL_ANNOTATION } from "../../client/helpers/node-ttl.js";
import { createWorkQueue, stoppable } from "../../client/workqueue/work-queue.js";

const NAME = "ttl-controller";

/**
 * Annotates nodes with the time for which their kubelets may cache objects. As upstream, a node gets a new value with
 * its next change, not when the cluster grows. Source: pkg/controller/ttl.
 */
export const ttlController: Controller = {
  name: NAME,
  start(ctx) {
    const nodes = ctx.informers.informer(NODES);
    const client = controllerClient(ctx.client, NAME).resource(NODES);
    let nodeCount = 0;
    /** The node with an updated annotation, or undefined if it is up to date. */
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
    const check = (node: Node): void => {
      if (withTtlAnnotation(node)) queue.add(node.metadata.name ?? "");
    };
    const stop = nodes.handle({
      add: (node) => {
        nodeCount++;
        check(node);
      },
      update: check,
      delete: () => {
        nodeCount--;
      },
    });
    return stoppable(stop, queue.stop);
  },
};
