/**
 * Creates Secrets with dummy values ("placeholders"), so that pods which need a missing Secret can start. mockube skips
 * containers whose programs it does not simulate. A placeholder is created only if such a container might have created
 * the real Secret. Kubernetes has no such controller.
 */
import { keyOf, PODS, type Pod, SECRETS, splitKey } from "../../client/api.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { CHANGES_ONLY } from "../../client/index.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { neededSecrets, planPlaceholder } from "./plan.js";

/**
 * Tracks the namespaces in which a container had permission to create Secrets, but was skipped because mockube does not
 * simulate its program.
 */
export interface SecretCreators {
  hasSecretCreator(namespace: string): boolean;
  /** Calls `listener` when a namespace gains a Secret creator. Returns a function that removes the listener. */
  onSecretCreator(listener: (namespace: string) => void): () => void;
}

const NAME = "placeholder-secret-controller";
const BY_NEEDED_SECRET = "pods/needed-secret";

/** Returns the `namespace/name` of each Secret that the pod needs in order to start. */
const neededKeys = (pod: Pod): string[] => [
  ...new Set(neededSecrets(pod).map(({ name }) => `${pod.metadata.namespace}/${name}`)),
];

export const createPlaceholderSecretController = (creators: SecretCreators): Controller => ({
  name: NAME,
  start(ctx) {
    const pods = ctx.informers.informer(PODS);
    const secrets = ctx.informers.informer(SECRETS);
    const client = controllerClient(ctx.client, NAME).resource(SECRETS);
    pods.addIndex(BY_NEEDED_SECRET, neededKeys);
    const queue = createWorkQueue(ctx, {
      name: "placeholder-secret",
      async reconcile(key) {
        const { namespace, name } = splitKey(key);
        if (!creators.hasSecretCreator(namespace)) return;
        const existing = secrets.get(namespace, name);
        const secret = planPlaceholder(name, existing, pods.byIndex(BY_NEEDED_SECRET, key));
        if (!secret) return;
        // Neither write can overwrite a real Secret, because both fail if a client has written the Secret in the
        // meantime.
        if (existing) await client.update(namespace, secret);
        else await client.create(namespace, secret);
      },
    });
    const enqueue = (pod: Pod): void => {
      for (const key of neededKeys(pod)) queue.add(key);
    };
    return toRunningController(
      pods.handle({ canWait: true, add: enqueue, update: enqueue }),
      secrets.handle({ delete: (secret) => queue.add(keyOf(secret)) }, CHANGES_ONLY),
      creators.onSecretCreator((namespace) => pods.list(namespace).forEach(enqueue)),
      queue.stop,
    );
  },
});
