/** The resources that `mockube nodes` watches in the remote cluster. */

import {
  CONFIG_MAPS,
  CSI_DRIVERS,
  ENDPOINT_SLICES,
  NAMESPACES,
  NETWORK_POLICIES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  type Pod,
  SECRETS,
  SERVICES,
} from "../../client/api.js";
import type { ResourceRef } from "../../client/client.js";
import { RESOURCE_CLAIMS, RESOURCE_SLICES } from "../../client/helpers/resource-claims.js";
import type { InformerSelection } from "../../client/remote/index.js";
import {
  CLASSES as STORAGE_CLASSES,
  ATTRIBUTES_CLASSES as VOLUME_ATTRIBUTES_CLASSES,
} from "../../controllers/volume/api.js";
import { LEASE_NAMESPACE, LEASES } from "../../kubelet/node/lease.js";

/** Nodes come first, because they determine which pods are relevant. */
export const WATCHED_RESOURCES: readonly ResourceRef[] = [
  NODES,
  LEASES,
  PODS,
  CONFIG_MAPS,
  SECRETS,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  STORAGE_CLASSES,
  VOLUME_ATTRIBUTES_CLASSES,
  CSI_DRIVERS,
  NAMESPACES,
  SERVICES,
  ENDPOINT_SLICES,
  NETWORK_POLICIES,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
];

/** Narrows what the informers watch. `dropsFieldsV1` saves memory by dropping `fieldsV1` from cached objects. */
export const informerSelections = (isOnSimulatedNode: (pod: Pod) => boolean): readonly InformerSelection[] => {
  // Watch Secrets and ConfigMaps only in namespaces that have a pod on a simulated node. `counts` is the predicate
  // that selects those pods.
  const inNamespacesOf = { ref: PODS, counts: (pod: object) => isOnSimulatedNode(pod as Pod) };
  return [
    { ref: NODES, dropsFieldsV1: true },
    { ref: PODS, fieldSelector: "spec.nodeName!=", dropsFieldsV1: true },
    { ref: LEASES, namespace: LEASE_NAMESPACE, dropsFieldsV1: true },
    { ref: CONFIG_MAPS, inNamespacesOf, dropsFieldsV1: true },
    { ref: SECRETS, inNamespacesOf, dropsFieldsV1: true },
  ];
};
