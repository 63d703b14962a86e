import { ServerMetrics } from "../../../server/metrics/index.js";
import { createReplicaServer, type ReplicaServer } from "../../../server/replica/server.js";
import {
  deserializeError,
  type ReplicaOrigin,
  serializeError,
  type WatchMessage,
} from "../../../server/replica-pool/messages.js";
import { createOrigin, type OriginOptions } from "../../../server/replica-pool/origin.js";
import type { TestPipeline } from "../pipeline/test-pipeline.js";

type Name = keyof ReplicaOrigin;

interface Surroundings extends Partial<Pick<OriginOptions, "webhookClient" | "tokens">> {
  /** Called before each call to the origin. */
  readonly before?: (name: Name, given: readonly unknown[]) => Promise<void> | void;
}

/** Clones the result or error, as sending it to a worker thread would. */
function crossing<T>(run: () => T): T {
  try {
    return structuredClone(run());
  } catch (error) {
    throw deserializeError(structuredClone(serializeError(error)));
  }
}

/** A replica of a pipeline's API server that runs in this thread. Messages are cloned as if they crossed threads. */
export function replicaOf(
  { server, services, store }: TestPipeline,
  { before, webhookClient: webhooks, tokens }: Surroundings = {},
): ReplicaServer {
  const refused = {
    post: () => Promise.reject(new Error("there are no webhooks")),
    skipWarning: async () => undefined,
    close() {},
  };
  const counts = new ServerMetrics(services.kinds, store);
  let replica: ReplicaServer | undefined;
  const hear = (heard: WatchMessage): void => replica?.store.dispatch(structuredClone(heard));
  const origin = createOrigin(
    { services: server.services, webhookClient: webhooks ?? refused, tokens, admissionMetrics: counts.admission },
    hear,
  );
  // biome-ignore lint/suspicious/noExplicitAny: the line has typed both sides
  const perform = (name: Name, given: readonly unknown[]): any => (origin[name] as any)(...structuredClone(given));
  replica = createReplicaServer(
    {
      callSync: (name, ...given) => crossing(() => perform(name, given)),
      async call(name, ...given) {
        await before?.(name, given);
        const outcome = await Promise.allSettled([(async () => perform(name, given))()]);
        const [{ status }] = outcome;
        return crossing(() => {
          if (status === "rejected") throw (outcome[0] as PromiseRejectedResult).reason;
          return (outcome[0] as PromiseFulfilledResult<never>).value;
        });
      },
      notify: (name, ...given) => void perform(name, given),
    },
    { tokens: tokens && { audiences: tokens.audiences } },
  );
  return replica;
}
