/**
 * Checks the binding conditions of devices, which a driver must set before their pod is bound. Source:
 * dynamicresources.go isClaimReadyForBinding, isClaimTimeout.
 */
import type { DeviceRequestAllocationResult } from "../../api/kinds/schema/api/resource.v1.js";
import type { ResourceClaim } from "../../client/helpers/resource-claims.js";
import { parseTime } from "../../client/helpers/time.js";

/** The time limit for a device to become ready, which is the DynamicResources plugin's default. */
export const READY_WITHIN_MS = 600_000;

const devicesWithBindingConditions = ({ status }: ResourceClaim): readonly DeviceRequestAllocationResult[] =>
  (status?.allocation?.devices?.results ?? []).filter(({ bindingConditions }) => bindingConditions?.length);

export const hasBindingConditions = (claim: ResourceClaim): boolean => devicesWithBindingConditions(claim).length > 0;

/** Whether all devices of the claim are ready, or an error message if one has failed. */
export function claimReadiness(claim: ResourceClaim): boolean | string {
  for (const {
    driver,
    pool,
    device,
    bindingConditions = [],
    bindingFailureConditions = [],
  } of devicesWithBindingConditions(claim)) {
    const deviceStatus = claim.status?.devices?.find(
      (status) => status.device === device && status.driver === driver && status.pool === pool,
    );
    const trueConditions = (deviceStatus?.conditions ?? []).filter(({ status }) => status === "True");
    const failed = trueConditions.find(({ type }) => bindingFailureConditions.includes(type));
    if (failed)
      return `device binding failed: claim=${claim.metadata.name}, reason=${failed.reason}, message=${JSON.stringify(failed.message)}`;
    if (!bindingConditions.every((wanted) => trueConditions.some(({ type }) => type === wanted))) return false;
  }
  return true;
}

/** Whether the binding conditions have failed or timed out, so that the claim must be reallocated. */
export function hasFailed(claim: ResourceClaim, now: number): boolean {
  if (!hasBindingConditions(claim)) return false;
  const readiness = claimReadiness(claim);
  const hasFailureCondition = typeof readiness === "string";
  if (hasFailureCondition) return true;
  if (readiness) return false;

  const allocatedAt = parseTime(claim.status?.allocation?.allocationTimestamp);
  return allocatedAt !== undefined && allocatedAt + READY_WITHIN_MS < now;
}
