import { keyOf, PODS, type Pod } from "../../client/api.js";
import { controllerClient } from "../../client/component/context.js";
import type { Controller } from "../../client/component/types.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import {
  addClaimIndex,
  podClaimNames,
  podsUsingClaim,
  RESOURCE_CLAIM_TEMPLATES,
  RESOURCE_CLAIMS,
  type ResourceClaim,
  type ResourceClaimTemplate,
  usesClaims,
} from "../../client/helpers/resource-claims.js";
import { createWorkQueue, stoppable } from "../../client/workqueue/work-queue.js";
import { isDone } from "./plan.js";
import { BY_POD, ResourceClaims } from "./reconcile.js";

/**
 * Creates claims from templates, reserves them for running pods, and frees them afterwards. The scheduler allocates
 * them.
 */
export const resourceClaimController: Controller = {
  name: "resource-claim-controller",
  start(ctx) {
    const pods = ctx.informers.informer(PODS);
    const claims = ctx.informers.informer<ResourceClaim>(RESOURCE_CLAIMS);
    const templates = ctx.informers.informer<ResourceClaimTemplate>(RESOURCE_CLAIM_TEMPLATES);
    addClaimIndex(pods);
    claims.addIndex(BY_POD, (claim) => {
      const owner = controllerOf(claim);
      return owner ? [owner.uid] : [];
    });
    const reconciler = new ResourceClaims(
      controllerClient(ctx.client, "resource-claim-controller"),
      pods,
      claims,
      templates,
      ctx.recorder("resource_claim"),
    );
    const podQueue = createWorkQueue(ctx, {
      name: "resourceclaim-pods",
      workers: 5,
      reconcile: (key) => reconciler.syncPod(key),
    });
    const claimQueue = createWorkQueue(ctx, {
      name: "resourceclaims",
      workers: 5,
      reconcile: (key) => reconciler.syncClaim(key),
    });

    // Skip finished and deleted pods, so that their claims are not recreated.
    const enqueue = (pod: Pod): void => {
      if (!pod.metadata.deletionTimestamp && !isPodTerminal(pod)) podQueue.add(keyOf(pod));
    };
    const onPod = (pod: Pod, deleted: boolean): void => {
      if (!usesClaims(pod)) return;
      if (deleted || isDone(pod))
        for (const name of podClaimNames(pod)) claimQueue.add(`${pod.metadata.namespace}/${name}`);
      if (!deleted) enqueue(pod);
    };
    const onClaim = (claim: ResourceClaim, deleted: boolean): void => {
      const key = keyOf(claim);
      if (!deleted) claimQueue.add(key);
      for (const pod of podsUsingClaim(pods, key)) enqueue(pod);
    };
    const removeHandlers = [
      pods.handle({
        canWait: true,
        add: (pod) => onPod(pod, false),
        update: (pod) => onPod(pod, false),
        delete: (pod) => onPod(pod, true),
      }),
      claims.handle({
        add: (claim) => onClaim(claim, false),
        update: (claim) => onClaim(claim, false),
        delete: (claim) => onClaim(claim, true),
      }),
      // Fills the informer, so that a pod finds a template that was created before it.
      templates.handle({}),
    ];
    return stoppable(...removeHandlers, podQueue.stop, claimQueue.stop);
  },
};
