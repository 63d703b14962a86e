import { ApiError, type Client } from "../../client/index.js";
import { interceptClient } from "../../client/interceptor.js";
import { customError } from "../../server/errors.js";
import { createFaultError } from "../../server/faults/errors.js";
import { commitsFirst, parseDelay, type RequestFault } from "../../server/faults/options.js";
import type { FaultTarget, RequestFaults } from "../../server/faults/requests.js";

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
  const chosen = faults.tryTrigger(target);
  if (!chosen) return run();
  const { fault } = chosen.effect;
  const undoAndRethrow = (error: unknown): never => {
    chosen.undo();
    throw error;
  };
  const committedResult = commitsFirst(fault) ? { answer: await run().catch(undoAndRethrow) } : undefined;
  chosen.confirm();
  if (fault.hold) await chosen.effect.ended;
  const { delay } = fault;
  if (delay !== undefined) await new Promise((resolve) => setTimeout(resolve, parseDelay(delay)).unref());
  const error = injectedError(fault, target);
  if (error) throw error;
  return committedResult ? committedResult.answer : run();
}

/** client-go's message for an error that is not a Status. Source: apimachinery errors.NewGenericServerResponse. */
const TOO_MANY_REQUESTS_MESSAGE = "the server has received too many requests and has asked us to try again later";

function injectedError(fault: RequestFault, target: FaultTarget): Error | undefined {
  if (fault.reset) return new Error("connection reset by peer");
  if (fault.error === undefined) return undefined;
  const error = createFaultError(fault, target);
  // Only a "too many requests" error is not an ApiError, because the server sends it without a Status.
  return error instanceof ApiError ? error : customError(error.code, "TooManyRequests", TOO_MANY_REQUESTS_MESSAGE);
}
