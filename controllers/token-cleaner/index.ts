import { bootstrapExpiry, isBootstrapSecret } from "../../api/kinds/core/secret/bootstrap-token.js";
import type { Secret } from "../../api/kinds/schema/api/core.v1.js";
import { keyOf, SECRETS, splitKey } from "../../client/api.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";

/** Deletes bootstrap token Secrets when they expire. */
export const tokenCleanerController: Controller = {
  name: "token-cleaner",
  start(ctx) {
    const secrets = ctx.informers.informer(SECRETS);
    const client = controllerClient(ctx.client, "token-cleaner").resource(SECRETS);
    const queue = createWorkQueue(ctx, {
      name: "token-cleaner",
      reconcile: async (key) => {
        const { namespace, name } = splitKey(key);
        const secret = secrets.get(namespace, name);
        const expiry = secret && bootstrapExpiry(secret);
        if (expiry === undefined) return undefined;
        const remainingMs = expiry - ctx.clock.now();
        // Use a periodic timer, so that `settle()` does not wait for the token to expire.
        if (remainingMs > 0) return { requeueAfterMs: remainingMs, periodic: "periodic" };
        await client
          .delete(namespace, name, { preconditions: { uid: secret?.metadata.uid } })
          .catch(ignoreErrors(isNotFound));
        return undefined;
      },
    });
    const enqueue = (secret: Secret): void => {
      if (isBootstrapSecret(secret)) queue.add(keyOf(secret));
    };
    const unsubscribe = secrets.handle({ add: enqueue, update: enqueue });
    return toRunningController(unsubscribe, queue.stop);
  },
};
