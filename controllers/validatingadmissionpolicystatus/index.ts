import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { typedResource } from "../../api/kinds/resources.js";
import type { ValidatingAdmissionPolicy } from "../../api/kinds/schema/api/admissionregistration.v1.js";
import type { Controller, ControllerContext, RunningController } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { planStatus } from "./plan.js";

const POLICIES = typedResource<ValidatingAdmissionPolicy>(
  "admissionregistration.k8s.io",
  "validatingadmissionpolicies",
);
const MANAGER = "validatingadmissionpolicy-status";

/**
 * Type-checks the expressions of each policy, and writes the warnings to its status. Source:
 * pkg/controller/validatingadmissionpolicystatus.
 */
export const createPolicyStatusController = (kinds: KindCatalogue): Controller => ({
  name: `${MANAGER}-controller`,
  start(ctx: ControllerContext): RunningController {
    const client = ctx.client.as(`system:serviceaccount:kube-system:${MANAGER}-controller`, MANAGER).resource(POLICIES);
    const policies = ctx.informers.informer(POLICIES);
    const queue = createWorkQueue(ctx, {
      name: MANAGER,
      reconcile: async (name) => {
        const policy = policies.get("", name);
        const status = policy && planStatus(policy, kinds);
        if (!status) return;
        const patch = {
          apiVersion: "admissionregistration.k8s.io/v1",
          kind: "ValidatingAdmissionPolicy",
          metadata: { name },
          status,
        };
        await client
          .patch("", name, "application/apply-patch+yaml", patch, { subresource: "status", force: true })
          .catch(ignoreErrors(isNotFound));
      },
    });
    const enqueue = (policy: { metadata: { name?: string } }): void => queue.add(policy.metadata.name ?? "");
    const stop = policies.handle({ add: enqueue, update: enqueue });
    return toRunningController(stop, queue.stop);
  },
});
