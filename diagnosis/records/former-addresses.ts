/** Remembers the addresses of deleted pods, because programs often keep an address that they have once learned. */
import { PODS, type Pod } from "../../client/api.js";
import type { Controller } from "../../client/controller/types.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { CHANGES_ONLY, type Informers } from "../../client/index.js";
import { toRunningController } from "../../client/workqueue/work-queue.js";

export interface FormerPod {
  readonly namespace: string;
  readonly name: string;
  /** The UID of its controller. */
  readonly ownerUid: string | undefined;
  /** In milliseconds. */
  readonly deletedAt: number;
}

interface FormerAddressDeps {
  readonly informers: Informers;
  readonly formerAddresses: Map<string, FormerPod>;
  now(): number;
}

export const rememberFormerAddresses = ({ informers, formerAddresses, now }: FormerAddressDeps): Controller => ({
  name: "former-addresses",
  start() {
    // Restoring a snapshot may have brought the pods back.
    formerAddresses.clear();
    const remember = (pod: Pod): void => {
      const address = pod.status?.podIP;
      if (!address || pod.spec.hostNetwork) return;
      const { namespace = "", name = "" } = pod.metadata;
      formerAddresses.set(address, { namespace, name, ownerUid: controllerOf(pod)?.uid, deletedAt: now() });
    };
    return toRunningController(informers.informer(PODS).handle({ delete: remember }, CHANGES_ONLY));
  },
});
