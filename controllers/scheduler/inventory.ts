/**
 * Tracks the cluster's devices for the scheduler, including allocations that it has chosen but not yet written. Source:
 * dynamicresources/dra_manager.go.
 */
import type { Features } from "../../api/kinds/releases/index.js";
import { SelectorPrograms } from "../../api/kinds/resource/matching.js";
import { DEVICE_TAINT_RULES } from "../../api/kinds/resources.js";
import type { AllocationResult, DeviceTaintRule } from "../../api/kinds/schema/api/resource.v1.js";
import type { Informer, Informers } from "../../client/client.js";
import {
  DEVICE_CLASSES,
  type DeviceClass,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
  type ResourceClaim,
  type ResourceSlice,
} from "../../client/helpers/resource-claims.js";
import { withRuleTaints } from "../runtime/device-taint-rules.js";
import { AllocatedDevices } from "./allocator/allocated.js";
import type { SliceLister } from "./allocator/pools.js";
import type { ClaimChoice, DeviceListers } from "./devices.js";
import { EXTENDED_CLAIM_ANNOTATION, resourcesOfClass } from "./extended.js";
import { type ClusterChangeListener, changeHandlers } from "./hints.js";

const BY_NODE = "resourceslice/node";
const BY_POOL = "resourceslice/pool";
const BY_RESOURCE = "deviceclass/resource";
const EXTENDED_CLAIMS_BY_POD = "resourceclaim/extended";
/** The key in the `BY_NODE` index for slices that concern every node. */
const ALL_NODES = "";

const uidOf = ({ metadata }: ResourceClaim): string => metadata.uid ?? "";

function nodeIndexKeys({ spec }: ResourceSlice): string[] {
  if (spec.sharedCounters?.length) return [ALL_NODES];
  return [spec.nodeName ?? ALL_NODES];
}

/** Returns the UID of the pod for whose extended resources a claim was created. The list is empty for other claims. */
function extendedClaimOwners({ metadata: { annotations, ownerReferences = [] } }: ResourceClaim): string[] {
  if (annotations?.[EXTENDED_CLAIM_ANNOTATION] !== "true") return [];
  return ownerReferences.filter(({ controller }) => controller).map(({ uid }) => uid);
}

export class DeviceInventory implements DeviceListers {
  readonly claims: Informer<ResourceClaim>;
  readonly allocated = new AllocatedDevices();
  readonly selectors = new SelectorPrograms();
  readonly slices: SliceLister;
  private readonly deviceClasses: Informer<DeviceClass>;
  private readonly allSlices: Informer<ResourceSlice>;
  private readonly taintRules: Informer<DeviceTaintRule> | undefined;
  /** Maps each slice to a copy with the taints of the current DeviceTaintRules. */
  private taintedSlices = new WeakMap<ResourceSlice, ResourceSlice>();
  /** Allocations that the scheduler is writing, by the UID of their claim. */
  private readonly pendingAllocations = new Map<string, AllocationResult>();

  constructor(
    informers: Informers,
    readonly now: () => number,
    readonly features: Features,
    readonly newId: () => string,
  ) {
    this.taintRules = features.DRADeviceTaintRules ? informers.informer(DEVICE_TAINT_RULES) : undefined;
    this.claims = informers.informer<ResourceClaim>(RESOURCE_CLAIMS);
    this.deviceClasses = informers.informer<DeviceClass>(DEVICE_CLASSES);
    this.deviceClasses.addIndex(BY_RESOURCE, resourcesOfClass);
    this.claims.addIndex(EXTENDED_CLAIMS_BY_POD, extendedClaimOwners);

    const slices = informers.informer<ResourceSlice>(RESOURCE_SLICES);
    slices.addIndex(BY_NODE, nodeIndexKeys);
    slices.addIndex(BY_POOL, ({ spec }) => [`${spec.driver}/${spec.pool.name}`]);
    this.allSlices = slices;
    this.slices = {
      forNode: (node) =>
        this.applyTaintRules([...slices.byIndex(BY_NODE, node), ...slices.byIndex(BY_NODE, ALL_NODES)]),
      forPool: (driver, pool) => this.applyTaintRules(slices.byIndex(BY_POOL, `${driver}/${pool}`)),
    };
  }

  private applyTaintRules(slices: readonly ResourceSlice[]): readonly ResourceSlice[] {
    const { taintRules } = this;
    if (!taintRules) return slices;
    return slices.map((slice) => {
      return this.taintedSlices.getOrInsertComputed(slice, () => withRuleTaints(slice, taintRules.list()));
    });
  }

  claim(namespace: string, name: string): ResourceClaim | undefined {
    return this.claims.get(namespace, name);
  }

  classes = (name: string): DeviceClass | undefined => this.deviceClasses.get("", name);

  /** The oldest class that provides the extended resource. Source: extendedresourcecache.go. */
  classFor(resource: string): DeviceClass | undefined {
    const creationSortKey = ({ metadata }: DeviceClass): string => `${metadata.creationTimestamp} ${metadata.name}`;
    const classes = this.deviceClasses.byIndex(BY_RESOURCE, resource);
    const [oldest] = classes.toSorted((a, b) => (creationSortKey(a) < creationSortKey(b) ? -1 : 1));
    return oldest;
  }

  extendedClaimOf(podUid: string): ResourceClaim | undefined {
    return this.claims.byIndex(EXTENDED_CLAIMS_BY_POD, podUid)[0];
  }

  /** Whether the scheduler has chosen devices for the claim, and is still writing the allocation. */
  isPending(claim: ResourceClaim): boolean {
    return this.pendingAllocations.has(uidOf(claim));
  }

  /** Watches claims, classes and slices. Returns functions that remove the handlers. */
  watch(notifyChange: ClusterChangeListener): (() => void)[] {
    const onClaim = (current: ResourceClaim, old?: ResourceClaim): void => {
      // If the claim was replaced by one with the same name, release the old claim's devices.
      if (old && uidOf(old) !== uidOf(current)) this.allocated.set(uidOf(old), undefined);
      this.allocated.set(uidOf(current), current.status?.allocation ?? this.pendingAllocations.get(uidOf(current)));
      notifyChange("ResourceClaim", current, old);
    };
    // DeviceTaintRules add taints to slices, so a rule change is reported as a slice change.
    const onRule = (rule: DeviceTaintRule, old?: DeviceTaintRule): void => {
      if (rule.metadata.generation === old?.metadata.generation) return;
      this.taintedSlices = new WeakMap();
      notifyChange("ResourceSlice", rule, old);
    };
    return [
      ...(this.taintRules ? [this.taintRules.handle({ add: onRule, update: onRule, delete: onRule })] : []),
      this.claims.handle({
        add: (claim) => onClaim(claim),
        update: onClaim,
        delete: (claim) => {
          this.allocated.set(uidOf(claim), undefined);
          notifyChange("ResourceClaim", undefined, claim);
        },
      }),
      this.deviceClasses.handle(changeHandlers("DeviceClass", notifyChange)),
      this.allSlices.handle(changeHandlers("ResourceSlice", notifyChange)),
    ];
  }

  /** Marks the chosen devices as allocated before the allocations are written, so that no other pod gets them. */
  assume(choices: readonly ClaimChoice[]): void {
    for (const { claim, allocation } of choices) {
      if (!allocation) continue;
      this.pendingAllocations.set(uidOf(claim), allocation);
      this.allocated.set(uidOf(claim), allocation);
    }
  }

  /**
   * Undoes `assume` after the allocations were written or abandoned. From then on, each claim's stored status counts.
   */
  forget(choices: readonly ClaimChoice[]): void {
    for (const { claim, allocation } of choices) {
      if (!allocation) continue;
      this.pendingAllocations.delete(uidOf(claim));
      const current = this.claims.get(claim.metadata.namespace ?? "", claim.metadata.name ?? "");
      const stillExists = current !== undefined && uidOf(current) === uidOf(claim);
      this.allocated.set(uidOf(claim), stillExists ? current.status?.allocation : undefined);
    }
  }
}
