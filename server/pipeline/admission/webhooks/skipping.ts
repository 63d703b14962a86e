/** A webhook whose pods are only simulated is skipped, so it does not matter if an object cannot be converted for it. */
import { ApiError } from "../../../errors.js";
import type { DecisionServices, RequestContext } from "../../contracts/types.js";
import type { WebhookAccessor } from "./accessors.js";
import type { VersionedAttributes, WebhookCaller } from "./call.js";

/**
 * Returns the result of `convert`, or warns and returns undefined if it fails for a webhook that would be skipped.
 * Finding that out takes a connection, which a real webhook would log as a failed handshake, so it comes second.
 */
export function convertUnlessSkipped(
  { webhook: { clientConfig } }: WebhookAccessor,
  ctx: RequestContext,
  services: DecisionServices,
  { client }: WebhookCaller,
  convert: () => VersionedAttributes,
): VersionedAttributes | undefined {
  try {
    return convert();
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const cacheKey = `skip ${JSON.stringify(clientConfig)}`;
    const [warning] = services.callExternal([{ cacheKey, run: () => client.skipWarning(clientConfig) }]);
    if (!warning) throw error;
    ctx.warn(warning);
    return undefined;
  }
}
