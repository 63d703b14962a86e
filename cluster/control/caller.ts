/** What a client says about itself, so that a call behaves as it does in the library, and advises in its language. */

import { CALLERS } from "../../client/explanations/phrase.js";
import type { AdviceReader } from "../../client/explanations/usage.js";
import { badRequest } from "../../server/errors.js";
import { type CallerSettings, readerOf } from "../methods/context/call-context.js";
import { defaultWaitTimeoutMs } from "../time/wait-timeout.js";

/** `waitTimeoutMs` is the client's MOCKUBE_WAIT_TIMEOUT_MS. Under `mockube exec`, it may differ from the server's. */
export function readCallerSettings(query: URLSearchParams): CallerSettings {
  const caller = CALLERS.find((name) => name === (query.get("caller") || "cli"));
  if (!caller) throw badRequest(`caller must be one of ${CALLERS.join(", ")}`);
  const value = query.get("waitTimeoutMs");
  const defaultTimeoutMs = (): number => {
    try {
      return defaultWaitTimeoutMs(value === null ? process.env : { MOCKUBE_WAIT_TIMEOUT_MS: value });
    } catch (error) {
      throw badRequest((error as Error).message);
    }
  };
  return { caller, kubeconfigFile: query.get("kubeconfig") ?? undefined, defaultTimeoutMs };
}

export const readReader = (query: URLSearchParams, cluster: AdviceReader): AdviceReader =>
  readerOf(readCallerSettings(query), cluster);
