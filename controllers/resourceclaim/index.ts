import { keyOf, PODS, type Pod } from "../../client/api.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import {
  addClaimIndex,
  podClaimNames,
  podsUsingClaim,
  RESOURCE_CLAIM_TEMPLATES,
  RESOURCE_CLAIMS,
  type ResourceClaim,
  usesClaims,
} from "../../client/helpers/resource-claims.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { isDone } from "./plan.js";
import { CLAIMS_BY_POD_INDEX, ResourceClaims } from "./reconcile.js";

/**
 * Creates ResourceClaims from templates, reserves them for running pods, and frees them afterwards. Allocating devices
 * to the claims is the scheduler's job.
 */
export const resourceClaimController: Controller = {
  name: "resource-claim-controller",
  start(ctx) {
    const pods = ctx.informers.informer(PODS);
    const claims = ctx.informers.informer(RESOURCE_CLAIMS);
    const templates = ctx.informers.informer(RESOURCE_CLAIM_TEMPLATES);
    addClaimIndex(pods);
    claims.addIndex(CLAIMS_BY_POD_INDEX, (claim) => {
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
    const enqueuePod = (pod: Pod): void => {
      if (!pod.metadata.deletionTimestamp && !isPodTerminal(pod)) podQueue.add(keyOf(pod));
    };
    const enqueueClaimsOf = (pod: Pod): void => {
      for (const name of podClaimNames(pod)) claimQueue.add(`${pod.metadata.namespace}/${name}`);
    };
    const enqueuePodsUsing = (claim: ResourceClaim): void => {
      for (const pod of podsUsingClaim(pods, keyOf(claim))) enqueuePod(pod);
    };

    const onPodChanged = (pod: Pod): void => {
      if (!usesClaims(pod)) return;
      if (isDone(pod)) enqueueClaimsOf(pod);
      enqueuePod(pod);
    };
    const onPodDeleted = (pod: Pod): void => {
      if (usesClaims(pod)) enqueueClaimsOf(pod);
    };
    const onClaimChanged = (claim: ResourceClaim): void => {
      claimQueue.add(keyOf(claim));
      enqueuePodsUsing(claim);
    };

    const removeHandlers = [
      pods.handle({ canWait: true, add: onPodChanged, update: onPodChanged, delete: onPodDeleted }),
      claims.handle({ add: onClaimChanged, update: onClaimChanged, delete: enqueuePodsUsing }),
      // The empty handler makes the informer load the templates, so that they are cached when a pod needs one.
      templates.handle({}),
    ];
    return toRunningController(...removeHandlers, podQueue.stop, claimQueue.stop);
  },
};
