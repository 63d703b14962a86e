/** Node Leases are renewed only when a client reads or watches them. */

import type { Kind } from "../../api/kinds/kind.js";
import type { Heartbeats } from "../../client/component/heartbeats.js";
import type { LazyObjects } from "../../server/pipeline/types.js";

const isNodeLeaseRequest = ({ group, resource }: Kind, namespace: string): boolean =>
  resource === "leases" && group === "coordination.k8s.io" && (namespace === "" || namespace === "kube-node-lease");

export const lazyNodeLeases = (heartbeats: Heartbeats): LazyObjects => ({
  refreshForRead: (kind, namespace) => (isNodeLeaseRequest(kind, namespace) ? heartbeats.renewLeases() : undefined),
  keepFreshForWatch: (kind, namespace) =>
    isNodeLeaseRequest(kind, namespace) ? heartbeats.registerWatch() : undefined,
});
