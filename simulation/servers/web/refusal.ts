/** The answer to a request that depends on a setting which is not simulated. */
import { toHeaderBytes, UNSIMULATED_HEADER } from "../../../api/http/headers.js";
import { WorkLimitError } from "../../../api/machinery/work.js";
import { notSimulatedMessage, REAL_SERVER_ADVICE } from "../../kernel/unsimulated.js";

/** Its message names the setting, without its values. */
export class UnsimulatedSetting extends Error {}

export function refuseRequest(setting: string): never {
  throw new UnsimulatedSetting(setting);
}

/** How the log of a server's start, and `mockube why`, name a setting whose requests are refused. */
export const withRefusalNote = (setting: string): string => `${setting} (requests that depend on it get 501)`;

/**
 * Proxies pass the header on, so probes and simulated clients recognize the answer wherever it comes from. Rethrows an
 * error that is no refusal.
 */
export function refusalResponse(server: string, error: unknown) {
  if (!(error instanceof UnsimulatedSetting || error instanceof WorkLimitError)) throw error;
  const setting = error instanceof WorkLimitError ? "a configuration that takes this much work" : error.message;
  return {
    status: 501,
    headers: {
      "Content-Type": "text/plain; charset=utf-8",
      [UNSIMULATED_HEADER]: toHeaderBytes(`${server}: ${setting}`.replace(/\p{Cc}/gu, "?")),
    },
    body: `${server}: ${notSimulatedMessage(setting)}, and this request depends on it: ${REAL_SERVER_ADVICE}\n`,
  };
}
