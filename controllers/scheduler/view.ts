/**
 * The cluster as the scheduler sees it: what the API server reports, and the scheduler's own decisions that are not
 * written yet.
 */

import type { Features } from "../../api/kinds/releases/types.js";
import {
  keyOf,
  NAMESPACES,
  NODES,
  type Node,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
  POD_DISRUPTION_BUDGETS,
  PODS,
  type Pod,
} from "../../client/api.js";
import { CHANGES_ONLY, type Informer, type Informers } from "../../client/client.js";
import {
  CLASSES,
  claimClass,
  claimReference,
  SELECTED_NODE_ANNOTATION,
  type StorageClass,
  volumeClass,
} from "../volume/api.js";
import { ClusterInfo } from "./cluster-info.js";
import { csiListers, watchCsi } from "./csi.js";
import { createDefaultSelector } from "./default-selector.js";
import { declaredFeatures } from "./features.js";
import type { SchedulingChoice, SchedulingContext } from "./filters.js";
import { type ClusterChangeListener, changeHandlers, isEqual } from "./hints.js";
import { DeviceInventory } from "./inventory.js";
import type { PodInfo } from "./node-info.js";
import { Nominations } from "./nominations.js";

/** Indexes volumes by storage class and claim reference. */
const VOLUMES_BY_USE = "volume.use";
const volumeIndexKey = (storageClass: string, claim = ""): string => `${storageClass} ${claim}`;

/** Whether a node update can affect scheduling. Most updates are heartbeats, which cannot. */
const isRelevantChange = (node: Node, old: Node): boolean =>
  node.spec?.unschedulable !== old.spec?.unschedulable ||
  !isEqual(node.spec?.taints, old.spec?.taints) ||
  !isEqual(node.spec?.podPreemptionPolicy, old.spec?.podPreemptionPolicy) ||
  !isEqual(node.metadata.labels, old.metadata.labels) ||
  !isEqual(node.status?.allocatable, old.status?.allocatable) ||
  !isEqual(declaredFeatures(node), declaredFeatures(old));

export class SchedulerCache {
  readonly cluster = new ClusterInfo();
  readonly nominations = new Nominations();
  readonly pods: Informer<Pod>;
  readonly devices: DeviceInventory;
  readonly context: SchedulingContext;
  /**
   * The UIDs of "assumed" pods, by pod key. The scheduler has chosen a node for such a pod, but has not yet seen the
   * binding in the API.
   */
  readonly assumedPodUids = new Map<string, string>();
  private readonly claims: Informer<PersistentVolumeClaim>;
  private readonly volumes: Informer<PersistentVolume>;
  private readonly classes: Informer<StorageClass>;
  /** The volumes that were chosen for claims, by name. Each is a copy with its `claimRef` already set. */
  private readonly assumedVolumes = new Map<string, PersistentVolume>();
  /** The node chosen for each claim that still needs a new volume, by claim key. */
  private readonly assumedNodeByClaim = new Map<string, string>();

  constructor(
    private readonly informers: Informers,
    now: () => number,
    features: Features,
    newUuid: () => string,
  ) {
    this.pods = informers.informer(PODS);
    this.claims = informers.informer(PERSISTENT_VOLUME_CLAIMS);
    this.volumes = informers.informer(PERSISTENT_VOLUMES);
    this.classes = informers.informer<StorageClass>(CLASSES);
    this.devices = new DeviceInventory(informers, now, features, newUuid);
    const budgets = informers.informer(POD_DISRUPTION_BUDGETS);
    const namespaces = informers.informer(NAMESPACES);
    this.volumes.addIndex(VOLUMES_BY_USE, (volume) => {
      const ref = volume.spec.claimRef;
      return [volumeIndexKey(volumeClass(volume), ref && `${ref.namespace}/${ref.name}`)];
    });

    this.context = {
      features,
      cluster: this.cluster,
      nominations: this.nominations,
      defaultSelector: createDefaultSelector(informers),
      budgets: () => budgets.list(),
      devices: this.devices,
      namespaceLabels: (name) => namespaces.get("", name)?.metadata.labels,
      volumes: {
        claim: (namespace, name) => this.withAssumedNode(this.claims.get(namespace, name)),
        volume: (name) => this.assumedVolumes.get(name) ?? this.volumes.get("", name),
        storageClass: (name) => this.classes.get("", name),
        volumesFor: (claim) => this.candidateVolumes(claim),
        claimInUse: (key) => this.cluster.claimInUse(key),
        ...csiListers(informers),
      },
    };
  }

  /**
   * Watches all resources except pods, starting with nodes, and returns unsubscribe functions. Calls `onClaimChange`
   * whenever a claim or its volume changes, and `onNodeChange` whenever a node changes in a way that matters.
   */
  watch(
    onChange: ClusterChangeListener,
    onClaimChange: (key: string) => void,
    onNodeChange: (name: string) => void,
  ): (() => void)[] {
    const onNode = (name = "", current: Node | undefined, old?: Node): void => {
      onNodeChange(name);
      onChange("Node", current, old);
    };
    const onVolume = (current: PersistentVolume | undefined, old?: PersistentVolume): void => {
      const ref = (current ?? old)?.spec.claimRef;
      if (ref?.name) onClaimChange(`${ref.namespace}/${ref.name}`);
      onChange("Volume", current, old);
    };
    const onClaim = (current: PersistentVolumeClaim | undefined, old?: PersistentVolumeClaim): void => {
      const claim = current ?? old;
      if (claim) onClaimChange(keyOf(claim));
      onChange("Claim", current, old);
    };
    return [
      this.informers.informer(NODES).handle({
        add: (node) => {
          this.cluster.setNode(node);
          onNode(node.metadata.name, node);
        },
        update: (node, old) => {
          this.cluster.setNode(node);
          if (isRelevantChange(node, old)) onNode(node.metadata.name, node, old);
        },
        delete: (node) => {
          this.cluster.removeNode(node.metadata.name ?? "");
          onNode(node.metadata.name, undefined, node);
        },
      }),
      this.classes.handle(changeHandlers("Class", onChange)),
      this.volumes.handle(
        { add: (volume) => onVolume(volume), update: onVolume, delete: (volume) => onVolume(undefined, volume) },
        CHANGES_ONLY,
      ),
      this.claims.handle(
        { add: (claim) => onClaim(claim), update: onClaim, delete: (claim) => onClaim(undefined, claim) },
        CHANGES_ONLY,
      ),
      this.informers.informer(NAMESPACES).handle(changeHandlers("Namespace", onChange), CHANGES_ONLY),
      ...this.devices.watch(onChange),
      ...watchCsi(this.informers, onChange),
    ];
  }

  /** Lists the volumes of the claim's storage class: first those reserved for the claim, then the unclaimed ones. */
  private candidateVolumes(claim: PersistentVolumeClaim): PersistentVolume[] {
    const storageClass = claimClass(claim);
    const reserved = this.volumes.byIndex(VOLUMES_BY_USE, volumeIndexKey(storageClass, keyOf(claim)));
    const unclaimed = this.volumes.byIndex(VOLUMES_BY_USE, volumeIndexKey(storageClass));
    return [...reserved, ...unclaimed].map((volume) => this.assumedVolumes.get(volume.metadata.name ?? "") ?? volume);
  }

  private withAssumedNode(claim: PersistentVolumeClaim | undefined): PersistentVolumeClaim | undefined {
    const node = claim && this.assumedNodeByClaim.get(keyOf(claim));
    if (!node) return claim;
    const annotations = { ...claim.metadata.annotations, [SELECTED_NODE_ANNOTATION]: node };
    return { ...claim, metadata: { ...claim.metadata, annotations } };
  }

  /**
   * Marks the pod as assumed, and records its volumes and devices in the cache before they are written to the API, so
   * that later scheduling decisions take them into account.
   */
  assume(info: PodInfo, node: string, choice: SchedulingChoice): void {
    this.assumedPodUids.set(info.key, info.pod.metadata.uid ?? "");
    for (const { claim, volume } of choice.bindings)
      this.assumedVolumes.set(volume.metadata.name ?? "", {
        ...volume,
        spec: { ...volume.spec, claimRef: claimReference(claim) },
      });
    for (const claim of choice.provisions) this.assumedNodeByClaim.set(keyOf(claim), node);
    if (choice.devices) this.devices.assume(choice.devices);
  }

  /** Drops assumed volume and device choices, once they are stored or abandoned. */
  forgetChoice(choice: SchedulingChoice): void {
    for (const { volume } of choice.bindings) this.assumedVolumes.delete(volume.metadata.name ?? "");
    for (const claim of choice.provisions) this.assumedNodeByClaim.delete(keyOf(claim));
    if (choice.devices) this.devices.forget(choice.devices);
  }
}
