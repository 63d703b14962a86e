/**
 * Tracks the devices of allocated claims. Source:
 * pkg/scheduler/framework/plugins/dynamicresources/allocateddevices.go.
 */

import type { AllocationResult, DeviceRequestAllocationResult } from "../../../api/kinds/schema/api/resource.v1.js";
import { addQuantity, parseQuantity, type Quantity, subQuantity } from "../../../api/machinery/quantity.js";

/** Identifies a device in the cluster. Unambiguous, because driver and device names cannot contain slashes. */
export const deviceId = (driver: string, pool: string, device: string): string => `${driver}/${pool}/${device}`;

/** The consumed capacity of a device that several claims share. */
export class SharedDevice {
  /** The number of allocations that share the device. */
  private shares = 0;
  /** The consumed amount of each capacity, by capacity name. */
  private readonly used = new Map<string, Quantity>();

  get isUnused(): boolean {
    return this.shares === 0;
  }

  usedOf(capacity: string): Quantity | undefined {
    return this.used.get(capacity);
  }

  add(consumed: Readonly<Record<string, string>>): void {
    this.shares++;
    for (const [name, amount] of Object.entries(consumed))
      this.used.set(name, addQuantity(this.used.get(name) ?? "0", parseQuantity(amount)));
  }

  remove(consumed: Readonly<Record<string, string>>): void {
    this.shares--;
    for (const [name, amount] of Object.entries(consumed))
      this.used.set(name, subQuantity(this.used.get(name) ?? "0", parseQuantity(amount)));
  }
}

/** Tracks the usage of shared devices, by device ID. */
export class SharedDevices {
  private readonly devices = new Map<string, SharedDevice>();

  get(id: string): SharedDevice | undefined {
    return this.devices.get(id);
  }

  add(id: string, consumed: Readonly<Record<string, string>>): void {
    const device = this.devices.get(id) ?? new SharedDevice();
    device.add(consumed);
    this.devices.set(id, device);
  }

  remove(id: string, consumed: Readonly<Record<string, string>>): void {
    const device = this.devices.get(id);
    device?.remove(consumed);
    if (device?.isUnused) this.devices.delete(id);
  }
}

/** The devices of all allocated claims. Updated incrementally, so that scheduling a pod does not scan all claims. */
export class AllocatedDevices {
  private readonly byClaim = new Map<string, AllocationResult>();
  private readonly holderCountByDevice = new Map<string, number>();
  private readonly shared = new SharedDevices();

  /** Sets or clears the allocation of the claim with this UID. */
  set(uid: string, allocation: AllocationResult | undefined): void {
    const old = this.byClaim.get(uid);
    if (old === allocation) return;
    for (const result of old?.devices?.results ?? []) this.adjustUsage(result, -1);
    for (const result of allocation?.devices?.results ?? []) this.adjustUsage(result, 1);
    if (allocation) this.byClaim.set(uid, allocation);
    else this.byClaim.delete(uid);
  }

  /** Whether a claim holds the device exclusively. */
  isTaken(id: string): boolean {
    return this.holderCountByDevice.has(id);
  }

  /** Returns the usage of a shared device, or undefined if no claim has a share of it. */
  sharesOf(id: string): SharedDevice | undefined {
    return this.shared.get(id);
  }

  private adjustUsage(
    { driver, pool, device, adminAccess, shareID, consumedCapacity = {} }: DeviceRequestAllocationResult,
    delta: 1 | -1,
  ): void {
    // Admin access does not reserve the device.
    if (adminAccess) return;
    const id = deviceId(driver, pool, device);
    if (shareID) {
      if (delta > 0) this.shared.add(id, consumedCapacity);
      else this.shared.remove(id, consumedCapacity);
      return;
    }
    const holders = (this.holderCountByDevice.get(id) ?? 0) + delta;
    if (holders > 0) this.holderCountByDevice.set(id, holders);
    else this.holderCountByDevice.delete(id);
  }
}
