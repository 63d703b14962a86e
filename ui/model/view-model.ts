/** The view model of a snapshot, computed once and shared by all views. Pure. */
import type { ClusterSnapshot } from "../history/history.js";
import { type IngressModel, ingressesIn } from "./ingresses.js";
import { type NodeModel, nodesOf } from "./nodes.js";
import { type PolicyModel, policiesIn } from "./policies.js";
import { dnsNamesOf, type ServiceModel, servicesOf } from "./services.js";
import { type VolumesModel, volumesIn } from "./volumes.js";
import { groupsOf, type WorkloadModel } from "./workloads.js";

export interface ViewModel {
  readonly snapshot: ClusterSnapshot;
  readonly ingresses: readonly IngressModel[];
  readonly services: readonly ServiceModel[];
  readonly groups: readonly WorkloadModel[];
  readonly volumes: VolumesModel;
  readonly nodes: readonly NodeModel[];
  readonly policies: readonly PolicyModel[];
  /** Each pod's DNS names, by pod key. */
  readonly dnsNames: ReadonlyMap<string, readonly string[]>;
  /** The selected object, if it is a Service. */
  readonly selected?: ServiceModel;
}

export function viewModelOf(snapshot: ClusterSnapshot, isShown: (namespace: string) => boolean): ViewModel {
  const services = servicesOf(snapshot, isShown);
  return {
    snapshot,
    ingresses: ingressesIn(snapshot, isShown),
    services,
    groups: groupsOf(snapshot, isShown),
    volumes: volumesIn(snapshot, isShown),
    nodes: nodesOf(snapshot, isShown),
    policies: policiesIn(snapshot, isShown),
    dnsNames: dnsNamesOf(services),
  };
}
