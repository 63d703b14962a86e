/**
 * Writes allocations and reservations into ResourceClaims. Source: dynamicresources.go bindClaim, Unreserve,
 * PostFilter.
 */

import type { ContainerExtendedResourceRequest } from "../../api/kinds/schema/api/core.v1.js";
import { formatTime } from "../../api/kinds/time.js";
import { PODS, type Pod } from "../../client/api.js";
import type { Client } from "../../client/client.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { RESOURCE_CLAIMS, type ResourceClaim } from "../../client/helpers/resource-claims.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { nameOfClaim } from "./allocator/requests.js";
import type { ClaimChoice } from "./devices.js";
import { EXTENDED_CLAIM_ANNOTATION } from "./extended.js";

/** The subresource name that selects the claim itself. */
const NO_SUBRESOURCE = "";
/** Blocks the deletion of a claim until it is deallocated. */
const FINALIZER = "resource.kubernetes.io/delete-protection";

const isReservedFor = ({ status }: ResourceClaim, pod: Pod): boolean =>
  status?.reservedFor?.some(({ uid }) => uid === pod.metadata.uid) ?? false;

/** Returns undefined if the claim already has the finalizer. */
function withFinalizer(claim: ResourceClaim): ResourceClaim | undefined {
  const { finalizers = [] } = claim.metadata;
  if (finalizers.includes(FINALIZER)) return undefined;
  return { ...claim, metadata: { ...claim.metadata, finalizers: [...finalizers, FINALIZER] } };
}

function withoutFinalizer(claim: ResourceClaim): ResourceClaim {
  const finalizers = claim.metadata.finalizers?.filter((finalizer) => finalizer !== FINALIZER);
  return { ...claim, metadata: { ...claim.metadata, finalizers } };
}

export class DeviceReservations {
  /**
   * Claims for extended resources exist only in memory during planning. This maps each of them to the claim created in
   * the API.
   */
  private readonly createdClaims = new WeakMap<ResourceClaim, ResourceClaim>();

  constructor(
    private readonly client: Client,
    private readonly now: () => number,
  ) {}

  /** Stores the allocations, and reserves all claims for the pod. Returns the names of the claims. */
  async reserve(pod: Pod, choices: readonly ClaimChoice[]): Promise<readonly string[]> {
    const names: string[] = [];
    for (const { claim: plannedClaim, allocation, mappings } of choices) {
      // A choice with `mappings` is for extended resources. Its claim is only planned, and must be created first.
      const claim = mappings ? await this.createClaim(plannedClaim) : plannedClaim;
      names.push(claim.metadata.name ?? "");
      if (isReservedFor(claim, pod)) continue;
      if (allocation) await this.modify(claim, NO_SUBRESOURCE, withFinalizer);
      await this.modify(claim, "status", (latest) => this.withReservation(latest, pod, allocation));
      if (mappings) await this.updatePodStatus(pod, claim, mappings);
    }
    return names;
  }

  /**
   * Adds the pod's reservation, and the allocation if one was planned, to the latest version of a claim. Throws if the
   * claim has changed in a way that invalidates the plan.
   */
  private withReservation(claim: ResourceClaim, pod: Pod, allocation: ClaimChoice["allocation"]): ResourceClaim {
    if (claim.metadata.deletionTimestamp) throw new Error(`claim ${nameOfClaim(claim)} got deleted in the meantime`);
    if (allocation && claim.status?.allocation)
      throw new Error(`claim ${nameOfClaim(claim)} got allocated elsewhere in the meantime`);
    const newAllocation = allocation && { ...allocation, allocationTimestamp: formatTime(this.now()) };
    const effectiveAllocation = newAllocation ?? claim.status?.allocation;
    if (!effectiveAllocation) throw new Error(`claim ${nameOfClaim(claim)} got deallocated elsewhere in the meantime`);

    const { name = "", uid = "" } = pod.metadata;
    const reservedFor = [...(claim.status?.reservedFor ?? [])];
    if (!isReservedFor(claim, pod)) reservedFor.push({ resource: "pods", name, uid });
    return { ...claim, status: { ...claim.status, allocation: effectiveAllocation, reservedFor } };
  }

  private async createClaim(plannedClaim: ResourceClaim): Promise<ResourceClaim> {
    const { name: _, uid: _uid, ...metadata } = plannedClaim.metadata;
    const claim = await this.client
      .resource<ResourceClaim>(RESOURCE_CLAIMS)
      .create(metadata.namespace ?? "", { ...plannedClaim, metadata });
    this.createdClaims.set(plannedClaim, claim);
    return claim;
  }

  /** Records in the pod's status which claim was created for its extended resources. */
  private async updatePodStatus(
    pod: Pod,
    claim: ResourceClaim,
    mappings: readonly ContainerExtendedResourceRequest[],
  ): Promise<void> {
    const extendedResourceClaimStatus = {
      requestMappings: [...mappings],
      resourceClaimName: claim.metadata.name ?? "",
    };
    const { namespace = "", name = "", uid } = pod.metadata;
    const withClaimStatus = (latest: Pod): Pod | undefined =>
      latest.metadata.uid === uid
        ? { ...latest, status: { ...latest.status, extendedResourceClaimStatus } }
        : undefined;
    await this.client.resource(PODS).modify(namespace, name, withClaimStatus, { subresource: "status" });
  }

  /**
   * Removes the pod's reservations after a failed binding. Its claims stay allocated, except that a claim created for
   * extended resources is deleted.
   */
  async unreserve(pod: Pod, choices: readonly ClaimChoice[]): Promise<void> {
    for (const { claim, mappings } of choices) {
      const created = this.createdClaims.get(claim);
      if (created) await this.deallocate(created);
      if (mappings) continue;
      await this.modify(claim, "status", (latest) => {
        if (!isReservedFor(latest, pod)) return undefined;
        const { reservedFor = [], ...status } = latest.status ?? {};
        const remaining = reservedFor.filter(({ uid }) => uid !== pod.metadata.uid);
        return { ...latest, status: { ...status, ...(remaining.length ? { reservedFor: remaining } : {}) } };
      }).catch(ignoreErrors(isNotFound));
    }
  }

  /**
   * Deallocates a claim whose allocation keeps its only pod from being scheduled. A claim for extended resources is
   * deleted instead, and is recreated later.
   */
  async deallocate(claim: ResourceClaim): Promise<void> {
    if (claim.metadata.annotations?.[EXTENDED_CLAIM_ANNOTATION] === "true") {
      const { namespace = "", name = "" } = claim.metadata;
      await this.modify(claim, NO_SUBRESOURCE, withoutFinalizer).catch(ignoreErrors(isNotFound));
      await this.client.resource(RESOURCE_CLAIMS).delete(namespace, name).catch(ignoreErrors(isNotFound));
      return;
    }
    await this.modify(claim, "status", (latest) =>
      latest.metadata.resourceVersion === claim.metadata.resourceVersion ? { ...latest, status: {} } : undefined,
    ).catch(ignoreErrors(isNotFound));
  }

  /** Modifies a claim, unless it was replaced by one with another UID. */
  private async modify(
    claim: ResourceClaim,
    subresource: string,
    change: (latest: ResourceClaim) => ResourceClaim | undefined,
  ): Promise<void> {
    await modifyIfSameUid(this.client.resource<ResourceClaim>(RESOURCE_CLAIMS), claim, change, subresource);
  }
}
