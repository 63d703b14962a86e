/**
 * Keeps account of the devices that a search has chosen so far, and decides whether another can be added. Source:
 * k8s.io/dynamic-resource-allocation/structured.
 */
import type { CelValue } from "../../../api/cel/evaluate/values.js";
import type { Features } from "../../../api/kinds/releases/types.js";
import { deviceToCel, type SelectorPrograms } from "../../../api/kinds/resource/matching.js";
import type { DeviceSelector } from "../../../api/kinds/schema/api/resource.v1.js";
import { tolerates } from "../../../client/helpers/nodes.js";
import type { ResourceClaim } from "../../../client/helpers/resource-claims.js";
import { type AllocatedDevices, SharedDevices } from "./allocated.js";
import { consumedCapacity } from "./capacity.js";
import type { ConstraintState } from "./constraints.js";
import { PoolCounters } from "./counters.js";
import type { DeviceCandidate, DevicePool } from "./pools.js";
import { AllocationError, type ClassLister, nameOfClaim, type RequestOption } from "./requests.js";

export interface DeviceSearchInput {
  readonly features: Features;
  readonly allocated: AllocatedDevices;
  readonly selectors: SelectorPrograms;
  readonly classes: ClassLister;
}

export interface ChosenDevice {
  readonly option: RequestOption;
  readonly candidate: DeviceCandidate;
  /** The capacity that the claim consumes, if the device is shared. */
  readonly consumedCapacity?: Record<string, string>;
}

/** The search state of a claim. */
export interface ClaimSearch {
  readonly claim: ResourceClaim;
  /** The options of each request. */
  readonly requests: readonly (readonly RequestOption[])[];
  readonly constraints: readonly ConstraintState[];
  readonly chosen: ChosenDevice[];
}

const toleratesTaints = ({ request }: RequestOption, { device }: DeviceCandidate): boolean =>
  device.taints?.every(
    (taint) =>
      (taint.effect !== "NoSchedule" && taint.effect !== "NoExecute") ||
      request.tolerations?.some((toleration) => tolerates(toleration, taint)),
  ) ?? true;

export class DeviceLedger {
  private readonly exclusive = new Set<DeviceCandidate>();
  private readonly shares = new SharedDevices();
  private readonly counters = new Map<DevicePool, PoolCounters>();
  private readonly celDevices = new Map<DeviceCandidate, CelValue>();
  /** For each change so far, the function that reverts it. */
  private readonly undoLog: (() => void)[] = [];

  constructor(
    private readonly input: DeviceSearchInput,
    private readonly canSkipNodeOperations: boolean,
  ) {}

  /** Identifies the present state, for `rollBack`. */
  get savepoint(): number {
    return this.undoLog.length;
  }

  rollBack(savepoint: number): void {
    while (this.undoLog.length > savepoint) this.undoLog.pop()?.();
  }

  /** The capacity that the option would consume. Undefined if the device is not selected, or has too little left. */
  quote(claim: ResourceClaim, option: RequestOption, candidate: DeviceCandidate): Record<string, string> | undefined {
    const { matchCache, deviceClass, request } = option;
    if (!matchCache.has(candidate)) {
      const isSelected =
        this.matches(candidate, deviceClass.spec.selectors, `class ${deviceClass.metadata.name}`) &&
        this.matches(candidate, request.selectors, `claim ${nameOfClaim(claim)}`);
      matchCache.set(candidate, isSelected);
    }
    if (!matchCache.get(candidate)) return undefined;
    const { allocated, features } = this.input;
    return consumedCapacity(
      candidate,
      option,
      [allocated.sharesOf(candidate.id), this.shares.get(candidate.id)],
      features,
    );
  }

  /** Adds a device to a claim, or changes nothing. A "conflict" is one with the claim's constraints. */
  add(search: ClaimSearch, option: RequestOption, candidate: DeviceCandidate): "added" | "unavailable" | "conflict" {
    const { savepoint } = this;
    const charges = this.isFree(search, option, candidate) && this.quote(search.claim, option, candidate);
    if (!charges || !this.isUsable(option, candidate) || !this.drawCounters(candidate)) return "unavailable";
    for (const constraint of search.constraints) {
      if (!constraint.tryAdd(option, candidate)) {
        this.rollBack(savepoint);
        return "conflict";
      }
      this.undoLog.push(() => constraint.remove(option));
    }

    const isShared = candidate.device.allowMultipleAllocations;
    if (isShared) {
      this.shares.add(candidate.id, charges);
      this.undoLog.push(() => this.shares.remove(candidate.id, charges));
    } else if (!this.exclusive.has(candidate)) {
      this.exclusive.add(candidate);
      this.undoLog.push(() => this.exclusive.delete(candidate));
    }
    search.chosen.push({ option, candidate, consumedCapacity: isShared ? charges : undefined });
    this.undoLog.push(() => search.chosen.pop());
    return "added";
  }

  private isFree({ chosen }: ClaimSearch, { adminAccess }: RequestOption, candidate: DeviceCandidate): boolean {
    if (this.exclusive.has(candidate)) return adminAccess && !chosen.some((held) => held.candidate === candidate);
    return adminAccess || !this.input.allocated.isTaken(candidate.id);
  }

  private isUsable(option: RequestOption, candidate: DeviceCandidate): boolean {
    return (
      toleratesTaints(option, candidate) &&
      (this.canSkipNodeOperations || !candidate.slice.spec.skipNodeOperations?.length)
    );
  }

  /** Returns false if the pool has too little left. A shared device draws only for its first share. */
  private drawCounters({ id, device, pool }: DeviceCandidate): boolean {
    const { allocated } = this.input;
    const hasDrawn = device.allowMultipleAllocations && (allocated.sharesOf(id) ?? this.shares.get(id));
    if (hasDrawn || !device.consumesCounters?.length) return true;
    const counters = this.counters.getOrInsertComputed(pool, () => new PoolCounters(pool, allocated));
    if (!counters.tryConsume(device)) return false;
    this.undoLog.push(() => counters.release(device));
    return true;
  }

  private matches(
    candidate: DeviceCandidate,
    selectors: readonly DeviceSelector[] | undefined,
    owner: string,
  ): boolean {
    if (!selectors?.length) return true;
    const value = this.celDevices.getOrInsertComputed(candidate, () =>
      deviceToCel(candidate.device, candidate.pool.driver),
    );
    const result = this.input.selectors.match(selectors, value);
    if (typeof result !== "boolean") throw new AllocationError(`${owner}: ${result.error}`);
    return result;
  }
}
