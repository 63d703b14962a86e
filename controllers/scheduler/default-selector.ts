/** Selects the pods among which a pod without spread constraints is spread. Source: helper/spread.go DefaultSelector. */
import { matchesLabelSet, matchesValidSelector } from "../../api/kinds/labels.js";
import { REPLICA_SETS, REPLICATION_CONTROLLERS, STATEFUL_SETS } from "../../api/kinds/resources.js";
import type { LabelSelector } from "../../api/kinds/schema/api/meta.v1.js";
import { type Pod, SERVICES } from "../../client/api.js";
import type { Informers } from "../../client/client.js";
import { indexServices } from "../runtime/endpoints/pods.js";
import type { PodMatcher } from "./matching-pods.js";

/** Returns undefined for a pod that belongs to no group. */
export type DefaultSelector = (pod: Pod) => PodMatcher | undefined;

/** Matches the pods that have the labels of the Services' selectors, and that the owner selects too. */
export function joinSelectors(
  services: PodMatcher["requiredLabels"],
  owner: LabelSelector = {},
): PodMatcher | undefined {
  const requiredLabels = { ...services, ...owner.matchLabels };
  if (Object.keys(requiredLabels).length === 0 && !owner.matchExpressions?.length) return undefined;
  return {
    requiredLabels,
    matches: (labels) => matchesLabelSet(services, labels) && matchesValidSelector(owner, labels),
    toString: () => JSON.stringify([services, owner]),
  };
}

/** The selector of the pod's controller, if that exists and is of a kind whose pods are spread. */
function ownerSelector({ metadata }: Pod, informers: Informers): LabelSelector | undefined {
  const { namespace = "", ownerReferences } = metadata;
  const owner = ownerReferences?.find(({ controller }) => controller);
  if (!owner) return undefined;
  switch (`${owner.apiVersion} ${owner.kind}`) {
    case "v1 ReplicationController":
      return { matchLabels: informers.informer(REPLICATION_CONTROLLERS).get(namespace, owner.name)?.spec?.selector };
    case "apps/v1 ReplicaSet":
      return informers.informer(REPLICA_SETS).get(namespace, owner.name)?.spec?.selector;
    case "apps/v1 StatefulSet":
      return informers.informer(STATEFUL_SETS).get(namespace, owner.name)?.spec?.selector;
    default:
      return undefined;
  }
}

export function createDefaultSelector(informers: Informers): DefaultSelector {
  const servicesOf = indexServices(informers.informer(SERVICES));
  return (pod) =>
    joinSelectors(
      Object.assign({}, ...servicesOf(pod).map(({ spec }) => spec.selector)),
      ownerSelector(pod, informers),
    );
}
