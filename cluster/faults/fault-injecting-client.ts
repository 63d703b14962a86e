import { ApiError, type Client } from "../../client/index.js";
import { interceptClient } from "../../client/interceptor.js";
import { customError } from "../../server/errors.js";
import { replacesResponse, stageOf, totalDelayMs } from "../../server/faults/combine.js";
import { createFaultError } from "../../server/faults/errors.js";
import type { RequestFault } from "../../server/faults/options.js";
import {
  type FaultTarget,
  hitsAt,
  type RequestFaults,
  type TriggeredRequestFault,
} from "../../server/faults/requests.js";

/**
 * Creates an in-process client that is subject to injected faults. A built-in component's client (`isBuiltIn`) is
 * affected only by faults that name its user.
 */
export const faultInjectingClient = (
  inner: Client,
  faults: RequestFaults,
  user: string,
  agent: string,
  isBuiltIn = true,
): Client =>
  interceptClient(
    inner,
    {
      get isIdle() {
        return faults.isEmpty;
      },
      intercept(caller, { verb, namespace, name = "", subresource = "" }, run) {
        const { group, version, resource } = caller.ref;
        const target = {
          verb,
          group,
          version,
          resource,
          subresource,
          namespace,
          name,
          user: caller.user,
          isInProcess: isBuiltIn,
        };
        return runWithFaults(faults, target, run);
      },
    },
    user,
    agent,
  );

async function runWithFaults<R>(faults: RequestFaults, target: FaultTarget, run: () => Promise<R>): Promise<R> {
  // An in-process client cannot read stale data, and has no watches.
  const hits = faults.trigger(target, ({ fault }) => stageOf(fault) !== "data");
  if (hits.length === 0) return run();
  const [requestHits, responseHits] = [hitsAt("request", hits), hitsAt("response", hits)];
  if (requestHits.length > 0) await disrupt(requestHits, target);
  const result = await run().catch((error: unknown) => {
    for (const hit of responseHits) hit.undo();
    throw error;
  });
  for (const hit of responseHits) hit.confirm();
  await disrupt(responseHits, target);
  return result;
}

/** Waits for the holds and delays among these faults, and then throws the error of the one that fails the call. */
async function disrupt(hits: readonly TriggeredRequestFault[], target: FaultTarget): Promise<void> {
  await hits.find(({ effect }) => effect.fault.hold)?.effect.ended;
  const faults = hits.map(({ effect }) => effect.fault);
  const delayMs = totalDelayMs(faults);
  if (delayMs !== undefined) await new Promise((resolve) => setTimeout(resolve, delayMs).unref());
  const failure = faults.find(replacesResponse);
  if (failure) throw injectedError(failure, target);
}

/** client-go's message for an error that is not a Status. Source: apimachinery errors.NewGenericServerResponse. */
const TOO_MANY_REQUESTS_MESSAGE = "the server has received too many requests and has asked us to try again later";

function injectedError(fault: RequestFault, target: FaultTarget): Error {
  if (fault.error === undefined) return new Error("connection reset by peer");
  const error = createFaultError(fault, target);
  // Only a "too many requests" error is not an ApiError, because the server sends it without a Status.
  return error instanceof ApiError ? error : customError(error.code, "TooManyRequests", TOO_MANY_REQUESTS_MESSAGE);
}
