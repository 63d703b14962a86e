/**
 * Holds the API requests that look at the pods of a fork or a restored cluster, or change them, until those pods are back.
 * Other requests are served at once, so a fork that never touches its pods does not start them.
 */
import type { Client, ResourceRef } from "../../client/client.js";
import { interceptClient } from "../../client/interceptor.js";
import { boundPodOf } from "../../server/auth/serviceaccounts/claims.js";
import type { ResourceRequest } from "../../server/http/handlers/call.js";
import { isInProcessSocket } from "../../server/transport/connection.js";
import type { PlaneWith } from "../plane/types.js";

type GatedPlane = PlaneWith<"storage" | "time" | "components">;
type Resource = Pick<ResourceRef, "group" | "resource">;

/** The resources that create pods or report on their readiness, by API group. */
const POD_RESOURCES = new Map([
  ["", ["pods", "endpoints", "replicationcontrollers"]],
  ["apps", ["deployments", "replicasets", "statefulsets", "daemonsets"]],
  ["batch", ["jobs", "cronjobs"]],
  ["discovery.k8s.io", ["endpointslices"]],
  ["policy", ["poddisruptionbudgets"]],
]);
const WEBHOOK_PREFIXES = ["/registry/mutatingwebhookconfigurations/", "/registry/validatingwebhookconfigurations/"];

export const concernsPods = ({ group, resource }: Resource): boolean =>
  POD_RESOURCES.get(group)?.includes(resource) === true;

/** A webhook's call waits for simulated pods by itself. A real process is not even an endpoint until it is back. */
function mayCallRealWebhook({ components: { pods }, storage: { store } }: GatedPlane): boolean {
  const mayRunProcesses = pods?.realRuntime !== undefined || pods?.mappedImages.hasLaunchers === true;
  return mayRunProcesses && WEBHOOK_PREFIXES.some((prefix) => store.count(prefix) > 0);
}

function delay(plane: GatedPlane, resource: Resource, subresource: string | undefined, isRead: boolean) {
  const { startupGate } = plane.time;
  if (subresource === "proxy") return startupGate.waitForServers();
  const mustWait = concernsPods(resource) || (!isRead && mayCallRealWebhook(plane));
  return mustWait ? startupGate.waitForStatuses() : undefined;
}

export function delayHttpRequest(
  plane: GatedPlane,
  { user, path, request }: ResourceRequest,
): Promise<void> | undefined {
  if (!plane.time.startupGate.hidesPods) return undefined;
  // A pod may need the answer to come back.
  if (isInProcessSocket(request.raw.socket) || boundPodOf(user) !== undefined) return undefined;
  return delay(plane, path, path.subresource, request.method === "GET");
}

/** Wraps a client that the library's users call. The components, which bring the pods back, must not wait. */
export const delayingClient = (plane: GatedPlane, inner: Client): Client =>
  interceptClient(
    inner,
    {
      get isIdle() {
        return !plane.time.startupGate.hidesPods;
      },
      async intercept({ ref }, { verb, subresource }, run) {
        await delay(plane, ref, subresource, verb === "get" || verb === "list");
        return run();
      },
    },
    "",
    "",
  );
