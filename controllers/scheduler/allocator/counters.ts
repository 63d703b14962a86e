/**
 * Tracks what is left of a pool's shared counters. Devices that are partitions of the same hardware consume the same
 * counters. Source: allocator_incubating.go checkAvailableCounters.
 */

import type { Device } from "../../../api/kinds/schema/api/resource.v1.js";
import {
  addQuantity,
  parseQuantity,
  type Quantity,
  signQuantity,
  subQuantity,
} from "../../../api/machinery/quantity.js";
import { type AllocatedDevices, deviceId } from "./allocated.js";
import type { DevicePool } from "./pools.js";

export class PoolCounters {
  private readonly remaining = new Map<string, Quantity>();

  constructor({ driver, name: poolName, slices }: DevicePool, allocated: AllocatedDevices) {
    const counterSets = slices.flatMap(({ spec }) => spec.sharedCounters ?? []);
    for (const { name: set, counters = {} } of counterSets) {
      for (const [name, { value }] of Object.entries(counters)) {
        this.remaining.set(`${set}/${name}`, parseQuantity(value));
      }
    }

    // Subtract what the already allocated devices consume.
    for (const device of slices.flatMap(({ spec }) => spec.devices ?? [])) {
      const id = deviceId(driver, poolName, device.name);
      if (allocated.isTaken(id) || allocated.sharesOf(id)) this.adjust(device, subQuantity);
    }
  }

  /**
   * Subtracts the device's consumption from the counters. If a counter would be negative, changes nothing and returns
   * false.
   */
  tryConsume(device: Device): boolean {
    this.adjust(device, subQuantity);
    for (const left of this.remaining.values()) {
      if (signQuantity(left) < 0) {
        this.release(device);
        return false;
      }
    }
    return true;
  }

  release(device: Device): void {
    this.adjust(device, addQuantity);
  }

  private adjust(device: Device, operation: (left: Quantity, amount: string) => Quantity): void {
    for (const { counterSet, counters = {} } of device.consumesCounters ?? []) {
      for (const [name, { value }] of Object.entries(counters)) {
        const key = `${counterSet}/${name}`;
        const left = this.remaining.get(key);
        if (left) this.remaining.set(key, operation(left, value));
      }
    }
  }
}
