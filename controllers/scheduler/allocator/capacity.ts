/**
 * Computes how much of a device's capacity a request uses. Source:
 * k8s.io/dynamic-resource-allocation/structured/internal/incubating/consumable_capacity.go.
 */

import type { Features } from "../../../api/kinds/releases/types.js";
import type {
  CapacityRequestPolicy,
  CapacityRequestPolicyRange,
  DeviceCapacity,
} from "../../../api/kinds/schema/api/resource.v1.js";
import {
  addQuantity,
  compareQuantity,
  formatQuantity,
  parseQuantity,
  scaledBigInt,
} from "../../../api/machinery/quantity.js";
import type { SharedDevice } from "./allocated.js";
import type { DeviceCandidate } from "./pools.js";
import type { RequestOption } from "./requests.js";

/** Renames the requested capacities to the device's spelling, which may have the driver's domain or omit it. */
function resolveNames(
  requests: Readonly<Record<string, string>>,
  { device, pool }: DeviceCandidate,
): Record<string, string> {
  const qualify = (name: string): string => (name.includes("/") ? name : `${pool.driver}/${name}`);
  const names = new Map(Object.keys(device.capacity ?? {}).map((name) => [qualify(name), name]));
  return Object.fromEntries(
    Object.entries(requests).map(([name, amount]) => [names.get(qualify(name)) ?? name, amount]),
  );
}

const gridScale = (features: Features): number => (features.DRAFractionalCapacityRange ? -3 : 0);

/** The distance from an amount up to the next `min + k × step`, in units of 10^scale. Undefined without a step. */
function gapToGrid(
  amount: string,
  { min = "0", step = "0" }: Partial<CapacityRequestPolicyRange>,
  scale: number,
): bigint | undefined {
  const [value, origin, spacing] = [amount, min, step].map((quantity) => scaledBigInt(quantity, scale));
  return spacing === 0n ? undefined : (((origin - value) % spacing) + spacing) % spacing;
}

/** The least amount that the policy offers and that covers the request. */
function chargeFor(
  asked: string | undefined,
  { value, requestPolicy = {} }: DeviceCapacity,
  features: Features,
): string {
  if (asked === undefined) return requestPolicy.default ?? value;
  const { validRange: range, validValues } = requestPolicy;
  if (range?.min === undefined) return validValues?.find((offer) => compareQuantity(offer, asked) >= 0) ?? asked;
  if (compareQuantity(asked, range.min) < 0) return range.min;

  const scale = gridScale(features);
  const gap = gapToGrid(asked, range, scale);
  if (gap === undefined) return asked;
  const format = features.DRAFractionalCapacityRange ? parseQuantity(range.step ?? "0").format : "BinarySI";
  return formatQuantity({ unscaled: scaledBigInt(asked, scale) + gap, scale, format });
}

function isPermitted(charge: string, policy: CapacityRequestPolicy, features: Features): boolean {
  const { validRange: range, validValues = [] } = policy;
  const equalsCharge = (offer: string | undefined): boolean =>
    offer !== undefined && compareQuantity(offer, charge) === 0;
  const isOffered = range
    ? compareQuantity(charge, range.max ?? charge) <= 0 &&
      (range.step === undefined || gapToGrid(charge, range, gridScale(features)) === 0n)
    : validValues.length === 0 || validValues.some(equalsCharge);
  return isOffered || equalsCharge(policy.default);
}

/**
 * Computes how much of each capacity of a device a request would consume. Returns undefined if the device cannot
 * satisfy the request, for example because the existing `shares` leave too little.
 */
export function consumedCapacity(
  candidate: DeviceCandidate,
  { request, adminAccess }: RequestOption,
  shares: readonly (SharedDevice | undefined)[],
  features: Features,
): Record<string, string> | undefined {
  const { capacity: capacities = {} } = candidate.device;
  const written = request.capacity?.requests ?? {};
  const asked = features.RevisedCapacityRequests ? resolveNames(written, candidate) : written;
  if (Object.keys(asked).some((name) => capacities[name] === undefined)) return undefined;

  const onlyObserves = adminAccess && features.RevisedCapacityRequests;
  const charges: Record<string, string> = {};
  for (const [name, capacity] of Object.entries(capacities)) {
    const charge = chargeFor(asked[name], capacity, features);
    const load = onlyObserves
      ? (asked[name] ?? "0")
      : shares.reduce((sum, share) => addQuantity(sum, share?.usedOf(name) ?? "0"), parseQuantity(charge));
    if (compareQuantity(load, capacity.value) > 0) return undefined;
    if (!onlyObserves && !isPermitted(charge, capacity.requestPolicy ?? {}, features)) return undefined;
    charges[name] = charge;
  }
  return charges;
}
