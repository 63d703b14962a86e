/** The resources that `mockube nodes` watches in the remote cluster. */

import {
  CLAIMS,
  CONFIG_MAPS,
  CSI_DRIVERS,
  ENDPOINT_SLICES,
  NAMESPACES,
  NETWORK_POLICIES,
  NODES,
  PODS,
  type Pod,
  SECRETS,
  SERVICES,
  VOLUMES,
} from "../../client/api.js";
import type { ResourceRef } from "../../client/client.js";
import { RESOURCE_CLAIMS, RESOURCE_SLICES } from "../../client/helpers/resource-claims.js";
import type { InformerSelection } from "../../client/remote/index.js";
import { ATTRIBUTES_CLASSES, CLASSES } from "../../controllers/volume/api.js";
import { LEASE_NAMESPACE, LEASES } from "../../kubelet/node/lease.js";

/** Nodes come first, because they determine which pods are relevant. */
export const WATCHED_RESOURCES: readonly ResourceRef[] = [
  ...[NODES, LEASES, PODS, CONFIG_MAPS, SECRETS, CLAIMS, VOLUMES, CLASSES, ATTRIBUTES_CLASSES, CSI_DRIVERS],
  ...[NAMESPACES, SERVICES, ENDPOINT_SLICES, NETWORK_POLICIES, RESOURCE_CLAIMS, RESOURCE_SLICES],
];

/** Narrows what the informers watch. `isLean` saves memory by dropping `fieldsV1` from cached objects. */
export const informerSelections = (isOnSimulatedNode: (pod: Pod) => boolean): readonly InformerSelection[] => {
  // Watch Secrets and ConfigMaps only in namespaces that have a pod on a simulated node.
  const beside = { ref: PODS, counts: (pod: object) => isOnSimulatedNode(pod as Pod) };
  return [
    { ref: NODES, isLean: true },
    { ref: PODS, fieldSelector: "spec.nodeName!=", isLean: true },
    { ref: LEASES, namespace: LEASE_NAMESPACE, isLean: true },
    { ref: CONFIG_MAPS, beside, isLean: true },
    { ref: SECRETS, beside, isLean: true },
  ];
};
