/** Leases are renewed, and a fork's `kubernetes` endpoints updated, only when a client reads or watches them. */

import type { Kind } from "../../api/kinds/kind.js";
import type { Heartbeats } from "../../client/component/heartbeats.js";
import type { LazyObjects } from "../../server/pipeline/contracts/types.js";
import type { StartMode } from "../lifecycle/start-mode.js";
import { isEndpointsKind } from "./bootstrap.js";
import type { IdentityLeaseRenewal } from "./loops/identity-lease.js";

const isLeaseKind = ({ group, resource }: Kind): boolean => resource === "leases" && group === "coordination.k8s.io";
/** Whether a request for the namespace `requested`, where "" means all, includes `namespace`. */
const covers = (requested: string, namespace: string): boolean => requested === "" || requested === namespace;

export function lazyObjects(
  heartbeats: Heartbeats,
  identityLease: IdentityLeaseRenewal,
  start: StartMode,
): LazyObjects {
  const refreshEndpoints: LazyObjects["refreshForRead"] = (kind, namespace) =>
    start.kind === "fork" && isEndpointsKind(kind) && covers(namespace, "default")
      ? start.updateApiEndpoints()
      : undefined;
  return {
    refreshForRead(kind, namespace) {
      if (!isLeaseKind(kind)) return refreshEndpoints(kind, namespace);
      const ofServer = covers(namespace, "kube-system") ? identityLease.renewIfDue() : undefined;
      const ofNodes = covers(namespace, "kube-node-lease") ? heartbeats.renewLeases() : undefined;
      return ofServer?.then(() => ofNodes) ?? ofNodes;
    },
    keepFreshForWatch(kind, namespace) {
      // The start of the fork reports a failure.
      refreshEndpoints(kind, namespace)?.catch(() => {});
      if (!isLeaseKind(kind)) return undefined;
      const stopForServer = covers(namespace, "kube-system") ? identityLease.registerWatch() : undefined;
      const stopForNodes = covers(namespace, "kube-node-lease") ? heartbeats.registerWatch() : undefined;
      return () => {
        stopForServer?.();
        stopForNodes?.();
      };
    },
  };
}
