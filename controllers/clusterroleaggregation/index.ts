import { typedResource } from "../../api/kinds/resources.js";
import type { ClusterRole } from "../../api/kinds/schema/api/rbac.v1.js";
import type { Controller, ControllerContext, RunningController } from "../../client/controller/types.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { planAggregation } from "./plan.js";

const CLUSTER_ROLES = typedResource<ClusterRole>("rbac.authorization.k8s.io", "clusterroles");
const MANAGER = "clusterrole-aggregation-controller";
/**
 * All aggregated roles are reconciled together, under one queue key. There are few of them, and a change to any
 * ClusterRole can affect each one.
 */
const QUEUE_KEY = "aggregated roles";

/** Keeps the rules of aggregated ClusterRoles up to date. Source: pkg/controller/clusterroleaggregation. */
export const clusterRoleAggregationController: Controller = {
  name: MANAGER,
  start(ctx: ControllerContext): RunningController {
    const client = ctx.client.as(`system:serviceaccount:kube-system:${MANAGER}`, MANAGER).resource(CLUSTER_ROLES);
    const roles = ctx.informers.informer(CLUSTER_ROLES);
    const queue = createWorkQueue(ctx, {
      name: MANAGER,
      reconcile: async () => {
        for (const { name, rules } of planAggregation(roles.list())) {
          // Include the UID in the patch. Otherwise server-side apply would recreate a role that was just deleted, and
          // `helm uninstall --wait` would hang.
          const uid = roles.get("", name)?.metadata.uid;
          if (uid === undefined) continue;
          const patch = {
            apiVersion: "rbac.authorization.k8s.io/v1",
            kind: "ClusterRole",
            metadata: { name, uid },
            ...(rules.length ? { rules } : {}),
          };
          await client.patch("", name, "application/apply-patch+yaml", patch, { force: true });
        }
      },
    });
    const enqueue = (): void => queue.add(QUEUE_KEY);
    const stop = roles.handle({ update: enqueue, delete: enqueue, add: enqueue });
    return toRunningController(stop, queue.stop);
  },
};
