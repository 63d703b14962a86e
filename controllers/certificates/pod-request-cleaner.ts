import { POD_CERTIFICATE_REQUESTS } from "../../api/kinds/resources.js";
import { keyOf, splitKey } from "../../client/api.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { parseTime } from "../../client/helpers/time.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";

const NAME = "podcertificaterequestcleaner";
const RETENTION_MS = 15 * 60_000;

/**
 * Deletes old PodCertificateRequests, whatever their state. Source: pkg/controller/certificates/cleaner/pcrcleaner.go.
 */
export const podCertificateRequestCleaner: Controller = {
  name: NAME,
  start(ctx) {
    const client = controllerClient(ctx.client, NAME).resource(POD_CERTIFICATE_REQUESTS);
    const requests = ctx.informers.informer(POD_CERTIFICATE_REQUESTS);
    const queue = createWorkQueue(ctx, {
      name: NAME,
      reconcile: async (key) => {
        const { namespace, name } = splitKey(key);
        const request = requests.get(namespace, name);
        if (!request) return undefined;
        const { uid, creationTimestamp } = request.metadata;
        const remainingMs = (parseTime(creationTimestamp) ?? 0) + RETENTION_MS - ctx.clock.now();
        if (remainingMs > 0) return { requeueAfterMs: remainingMs, periodic: "periodic" };
        await client.delete(namespace, name, { preconditions: { uid } }).catch(ignoreErrors(isNotFound));
        return undefined;
      },
    });
    return toRunningController(
      requests.handle({ canWait: true, add: (request) => queue.add(keyOf(request)) }),
      queue.stop,
    );
  },
};
