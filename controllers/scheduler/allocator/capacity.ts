/**
 * Computes how much of a device's capacity a request uses. Source:
 * k8s.io/dynamic-resource-allocation/structured/internal/incubating/consumable_capacity.go.
 */

import type {
  CapacityRequestPolicy,
  CapacityRequestPolicyRange,
  CapacityRequirements,
  Device,
  DeviceCapacity,
} from "../../../api/kinds/schema/api/resource.v1.js";
import { addQuantity, compareQuantity, formatQuantity, quantityValue } from "../../../api/machinery/quantity.js";
import type { SharedDevice } from "./allocated.js";

/** Rounds a request up to the next amount that the range allows. */
function roundUp(wanted: string, { min = "0", step }: CapacityRequestPolicyRange): string {
  if (compareQuantity(wanted, min) < 0) return min;
  if (!step) return wanted;
  const minValue = quantityValue(min);
  const stepValue = quantityValue(step);
  const amount = minValue + stepValue * Math.ceil((quantityValue(wanted) - minValue) / stepValue);
  return formatQuantity({ unscaled: BigInt(amount), scale: 0, format: "BinarySI" });
}

/**
 * Returns the amount that a request consumes, rounded up as the device's policy requires. A request without an amount
 * gets the policy's default, or else the whole capacity.
 */
function consumedAmount(wanted: string | undefined, { value, requestPolicy }: DeviceCapacity): string {
  if (wanted === undefined) return requestPolicy?.default ?? value;
  if (requestPolicy?.validRange?.min !== undefined) return roundUp(wanted, requestPolicy.validRange);
  return requestPolicy?.validValues?.find((valid) => compareQuantity(wanted, valid) <= 0) ?? wanted;
}

function violatesPolicy(
  amount: string,
  { default: defaultValue, validRange, validValues }: CapacityRequestPolicy,
): boolean {
  if (defaultValue !== undefined && compareQuantity(amount, defaultValue) === 0) return false;
  if (!validRange) {
    if (validValues === undefined || validValues.length === 0) return false;
    return !validValues.some((valid) => compareQuantity(amount, valid) === 0);
  }

  const { min = "0", max, step } = validRange;
  if (max !== undefined && compareQuantity(amount, max) > 0) return true;
  return step !== undefined && (quantityValue(amount) - quantityValue(min)) % quantityValue(step) !== 0;
}

/**
 * Computes how much of each capacity of a device a request would consume. Returns undefined if the device cannot
 * satisfy the request, for example because the existing `shares` leave too little.
 */
export function consumedCapacity(
  device: Device,
  wanted: CapacityRequirements | undefined,
  shares: readonly (SharedDevice | undefined)[],
): Record<string, string> | undefined {
  const { capacity = {} } = device;
  const requests = wanted?.requests ?? {};
  if (Object.keys(requests).some((name) => capacity[name] === undefined)) return undefined;

  const result: Record<string, string> = {};
  for (const [name, deviceCapacity] of Object.entries(capacity)) {
    const amount = consumedAmount(requests[name], deviceCapacity);
    if (deviceCapacity.requestPolicy && violatesPolicy(amount, deviceCapacity.requestPolicy)) return undefined;
    const total = shares.reduce((sum, share) => addQuantity(sum, share?.usedOf(name) ?? "0"), addQuantity(amount, "0"));
    if (compareQuantity(total, deviceCapacity.value) > 0) return undefined;
    result[name] = amount;
  }
  return result;
}
