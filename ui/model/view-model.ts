/** The view model of a snapshot, computed once and shared by all views. Pure. */
import type { ClusterSnapshot } from "../history/history.js";
import { keyOf } from "../history/summary.js";
import type { ReportedProblem } from "../protocol/problems.js";
import { buildGatewayModels, type GatewayModel } from "./gateways.js";
import { buildIngressModels, type IngressModel } from "./ingresses.js";
import { PolicyNetwork } from "./network/network.js";
import { withBlockedRoutes } from "./network/routes.js";
import { listSelections, type PolicySelection } from "./network/selections.js";
import { buildNodeModels, type NodeModel } from "./nodes.js";
import { UNLISTED_KINDS } from "./search.js";
import { buildServiceModels, collectDnsNames, type ServiceModel } from "./services.js";
import { buildVolumesModel, type MeasuredVolume, type VolumesModel } from "./volumes.js";
import { buildWorkloadModels, type WorkloadModel } from "./workloads.js";

export interface ViewModel {
  readonly snapshot: ClusterSnapshot;
  readonly gateways: readonly GatewayModel[];
  readonly ingresses: readonly IngressModel[];
  readonly services: readonly ServiceModel[];
  /** The workloads, each with its pods. */
  readonly groups: readonly WorkloadModel[];
  readonly volumes: VolumesModel;
  readonly nodes: readonly NodeModel[];
  readonly network: PolicyNetwork;
  readonly policies: readonly PolicySelection[];
  /** The keys of the objects that no view lists, so that only a filter does. */
  readonly unlisted: readonly string[];
  /** The images that placeholders stand in for, by pod key. */
  readonly placeholders?: ReadonlyMap<string, readonly string[]>;
  /** Each pod's DNS names, by pod key. */
  readonly dnsNames: ReadonlyMap<string, readonly string[]>;
  /** The selected object, if it is a Service. */
  readonly selected?: ServiceModel;
  /** By object key. Set by `withProblems`. */
  readonly problems?: ReadonlyMap<string, ReportedProblem>;
  /** The keys of the objects whose exact name or address is in the search. Set by `filterViewModel`. */
  readonly found?: ReadonlySet<string>;
  /** Set by the filters. */
  readonly isFiltered?: boolean;
  /** Set while the list of volumes is shown, once the server has measured them. */
  readonly usage?: readonly MeasuredVolume[];
  /** Set by `modelWithoutCauses`. */
  readonly hidesCauses?: boolean;
}

/** Lists the keys of the objects that the views draw, including pods that do not exist yet. */
export function listViewKeys({ gateways, ingresses, services, groups, volumes, nodes }: ViewModel): string[] {
  const slots = groups.flatMap((group) => group.slots);
  const items = [gateways, ingresses, services, groups, slots, volumes.claims, volumes.unbound, nodes].flat();
  const boundVolumes = volumes.claims.flatMap(({ claim }) =>
    claim.volume ? keyOf("PersistentVolume", "", claim.volume) : [],
  );
  return [...items.map(({ key }) => key), ...boundVolumes];
}

export function buildViewModel(snapshot: ClusterSnapshot, isShown: (namespace: string) => boolean): ViewModel {
  const services = buildServiceModels(snapshot, isShown);
  const network = new PolicyNetwork(snapshot);
  const ingresses = withBlockedRoutes(buildIngressModels(snapshot, isShown), snapshot, network);
  const unlisted: string[] = [];
  for (const [key, { kind, namespace }] of snapshot)
    if (UNLISTED_KINDS.has(kind) && isShown(namespace)) unlisted.push(key);
  return {
    snapshot,
    gateways: buildGatewayModels(snapshot, isShown, ingresses),
    ingresses,
    services,
    groups: buildWorkloadModels(snapshot, isShown),
    volumes: buildVolumesModel(snapshot, isShown),
    nodes: buildNodeModels(snapshot, isShown),
    network,
    policies: listSelections(network, isShown),
    unlisted,
    dnsNames: collectDnsNames(services),
  };
}
