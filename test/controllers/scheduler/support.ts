/** Builds the scheduler's view of a cluster from a short description, and schedules a pod in it. */

import { getRelease } from "../../../api/kinds/releases/index.js";
import type {
  CSIDriver,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  VolumeAttachment,
} from "../../../client/api.js";
import type { ResourceClaim, ResourceSlice } from "../../../client/helpers/resource-claims.js";
import type { CSIStorageCapacity } from "../../../controllers/scheduler/capacity.js";
import { ClusterInfo } from "../../../controllers/scheduler/cluster-info.js";
import { joinSelectors } from "../../../controllers/scheduler/default-selector.js";
import type { SchedulingContext } from "../../../controllers/scheduler/filters.js";
import type { CSINode } from "../../../controllers/scheduler/listers.js";
import { podInfo } from "../../../controllers/scheduler/node-info.js";
import { Nominations } from "../../../controllers/scheduler/nominations.js";
import { planPod } from "../../../controllers/scheduler/plan.js";
import type { StorageClass } from "../../../controllers/volume/api.js";
import { claim, node, type pod } from "../volume/support.js";
import { deviceFacts, gpuClass } from "./allocator/support.js";

export const UNRESOLVABLE =
  "no new claims to deallocate, preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling.";
export const NO_VICTIMS =
  "no new claims to deallocate, preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod.";

export type PlacedPod = readonly [pod: ReturnType<typeof pod>, node: string];
export interface ClusterState {
  version?: string;
  nodes?: ReturnType<typeof node>[];
  placed?: PlacedPod[];
  claims?: object[];
  volumes?: object[];
  classes?: object[];
  devices?: object[];
  slices?: object[];
  deviceClasses?: string[];
  drivers?: object[];
  capacities?: object[];
  csiNodes?: object[];
  attachments?: object[];
  /** Unscheduled pods with a nominated node. */
  nominated?: PlacedPod[];
  budgets?: object[];
  /** The joined selectors of the Services that select the pod. */
  services?: Record<string, string>;
}

const inDefault = (p: ReturnType<typeof pod>): Pod =>
  ({ ...p, metadata: { ...p.metadata, namespace: "default" } }) as unknown as Pod;

export function schedulingContext(state: ClusterState): SchedulingContext {
  const cluster = new ClusterInfo();
  for (const n of state.nodes ?? [node("node-0"), node("node-1")]) cluster.setNode(n as unknown as Node);
  const nominations = new Nominations();
  for (const [p, where] of state.nominated ?? []) nominations.set(podInfo(inDefault(p)), where);
  const named = <T>(list: object[] = []): Map<string, T> =>
    new Map(list.map((o) => [(o as { metadata: { name: string } }).metadata.name, o as T]));
  for (const [p, where] of state.placed ?? []) cluster.setPod(podInfo(inDefault(p)), where);
  const [claims, volumes, classes] = [
    named<PersistentVolumeClaim>(state.claims),
    named<PersistentVolume>(state.volumes),
    named<StorageClass>(state.classes),
  ];
  return {
    features: getRelease(state.version).features,
    cluster,
    nominations,
    budgets: () => (state.budgets ?? []) as PodDisruptionBudget[],
    namespaceLabels: () => ({}),
    defaultSelector: () => joinSelectors(state.services ?? {}),
    devices: {
      claim: (_, name) => named<ResourceClaim>(state.devices).get(name),
      isPending: () => false,
      now: () => 0,
      classFor: () => undefined,
      extendedClaimOf: () => undefined,
      ...deviceFacts(
        (state.slices ?? []) as ResourceSlice[],
        (state.deviceClasses ?? []).map((name) => gpuClass({}, name)),
      ),
    },
    volumes: {
      claim: (_, name) => claims.get(name),
      volume: (name) => volumes.get(name),
      storageClass: (name) => classes.get(name),
      volumesFor: (claim) =>
        [...volumes.values()].filter((v) => v.spec.storageClassName === claim.spec.storageClassName),
      claimInUse: (key) => cluster.claimInUse(key),
      driver: (name) => named<CSIDriver>(state.drivers).get(name),
      capacities: (name) =>
        ((state.capacities ?? []) as CSIStorageCapacity[]).filter((c) => c.storageClassName === name),
      csiNode: (name) => named<CSINode>(state.csiNodes).get(name),
      attachments: (name) => ((state.attachments ?? []) as VolumeAttachment[]).filter((a) => a.spec.nodeName === name),
    },
  };
}
export const plan = (p: ReturnType<typeof pod>, state: ClusterState = {}) =>
  planPod(
    podInfo({ ...p, metadata: { ...p.metadata, namespace: "default", uid: "u" } } as unknown as Pod),
    schedulingContext(state),
  );
export const schedulingMessage = (p: ReturnType<typeof pod>, state: ClusterState = {}): string => {
  const result = plan(p, state);
  return "message" in result ? result.message : `on ${result.node.name}`;
};
export const boundClaim = (name: string, to: string, extra: object = {}) => ({
  ...claim(name, "1Gi", { volumeName: to, ...extra }),
  metadata: { name, namespace: "default", annotations: { "pv.kubernetes.io/bind-completed": "yes" } },
  status: { phase: "Bound" },
});
export const pinnedToHost = (host: string) => ({
  nodeAffinity: {
    required: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [host] }] }],
    },
  },
});
