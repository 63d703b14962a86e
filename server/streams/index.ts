/** The subresources of a running pod: log, exec, attach, portforward. */
import { badRequest, forbidden } from "../errors.js";
import type { PodCall } from "./call.js";
import { attach, exec } from "./command.js";
import { sendLog } from "./log.js";
import { portForward } from "./portforward.js";

/**
 * Requires the `create` verb for exec, attach and portforward, even on a WebSocket GET. Source:
 * pkg/registry/core/pod/rest ensureAuthorizedForVerb (AuthorizePodWebsocketUpgradeCreatePermission).
 */
function authorizeCreate({ services, user, namespace, name, request }: PodCall, subresource: string): void {
  if (request.method === "POST") return;
  const attributes = { user, verb: "create", group: "", resource: "pods", subresource, name, namespace };
  const { allowed, reason } = services.authorizer.authorize(attributes);
  if (!allowed) throw forbidden({ group: "", resource: "pods" }, name, reason);
}

const HANDLERS: Readonly<Record<string, (call: PodCall) => Promise<void>>> = { exec, attach, portforward: portForward };

/**
 * Serves a pod's log, exec, attach or portforward subresource. Returns false for any other subresource. May throw an
 * ApiError, but only before the response has started.
 */
export async function serveRunningPod(subresource: string, call: PodCall): Promise<boolean> {
  if (subresource === "log") {
    await sendLog(call);
    return true;
  }
  const handler = HANDLERS[subresource];
  if (!handler) return false;
  if (call.query.has("dryRun")) throw badRequest("dryRun is not supported");
  authorizeCreate(call, subresource);
  await handler(call);
  return true;
}
