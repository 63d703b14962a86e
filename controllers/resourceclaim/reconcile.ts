/**
 * Creates the claims of pods from templates, and keeps reservations up to date. Source:
 * pkg/controller/resourceclaim/controller.go.
 */

import type { PodResourceClaim } from "../../api/kinds/schema/api/core.v1.js";
import { PODS, type Pod, splitKey, withGvk } from "../../client/api.js";
import type { Client, Informer, ResourceClient } from "../../client/client.js";
import type { EventRecorder } from "../../client/component/types.js";
import { errorMessage, ignoreErrors, isNotFound } from "../../client/errors.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import {
  isClaimForPod,
  RESOURCE_CLAIMS,
  type ResourceClaim,
  type ResourceClaimTemplate,
  resolvePodClaim,
} from "../../client/helpers/resource-claims.js";
import { buildClaim, buildReservation, DELETE_PROTECTION_FINALIZER, POD_CLAIM_ANNOTATION, planClaim } from "./plan.js";

/** The index of claims by the UID of the pod that they were made for. */
export const CLAIMS_BY_POD_INDEX = "resourceclaim/pod";
const FIELD_MANAGER = "ResourceClaimController";

/** An item of a pod's `status.resourceClaimStatuses`: the claim that was generated for an entry of its spec. */
interface GeneratedClaimStatus {
  readonly name: string;
  readonly resourceClaimName: string;
}

const isInPodStatus = (pod: Pod, { name, resourceClaimName }: GeneratedClaimStatus): boolean =>
  (pod.status?.resourceClaimStatuses ?? []).some(
    (status) => status.name === name && status.resourceClaimName === resourceClaimName,
  );

/** Returns the claim with the pod added to `reservedFor`, or undefined if no reservation is needed. */
function withReservation(claim: ResourceClaim, pod: Pod): ResourceClaim | undefined {
  const consumer = buildReservation(pod, claim);
  if (!consumer) return undefined;
  const reservedFor = [...(claim.status?.reservedFor ?? []), consumer];
  return { ...claim, status: { ...claim.status, reservedFor } };
}

/** Returns the claim without its finalizer, or undefined if the claim is allocated and must keep it. */
function withoutFinalizer(claim: ResourceClaim): ResourceClaim | undefined {
  if (claim.status?.allocation) return undefined;
  const finalizers = claim.metadata.finalizers?.filter((finalizer) => finalizer !== DELETE_PROTECTION_FINALIZER);
  return { ...claim, metadata: { ...claim.metadata, finalizers } };
}

export class ResourceClaims {
  private readonly claimClient: ResourceClient<ResourceClaim>;
  private readonly podClient: ResourceClient<Pod>;

  constructor(
    client: Client,
    private readonly pods: Informer<Pod>,
    private readonly claims: Informer<ResourceClaim>,
    private readonly templates: Informer<ResourceClaimTemplate>,
    private readonly events: EventRecorder,
  ) {
    this.claimClient = client.resource<ResourceClaim>(RESOURCE_CLAIMS);
    this.podClient = client.resource(PODS);
  }

  /**
   * Creates a pod's missing ResourceClaims and records them in its status. If the pod is scheduled, also reserves its
   * allocated claims.
   */
  async syncPod(key: string): Promise<void> {
    const { namespace, name } = splitKey(key);
    const pod = this.pods.get(namespace, name);
    if (!pod || pod.metadata.deletionTimestamp || isPodTerminal(pod)) return;

    const claimStatuses: GeneratedClaimStatus[] = [];
    for (const entry of pod.spec.resourceClaims ?? []) {
      try {
        const claimName = await this.ensureClaim(namespace, pod, entry);
        if (claimName) claimStatuses.push({ name: entry.name, resourceClaimName: claimName });
      } catch (error) {
        const text = `PodResourceClaim ${entry.name}: ${errorMessage(error)}`;
        this.events.event(
          withGvk(pod, { apiVersion: "v1", kind: "Pod" }),
          "Warning",
          "FailedResourceClaimCreation",
          text,
        );
        throw error;
      }
    }

    if (claimStatuses.some((status) => !isInPodStatus(pod, status)))
      await this.updatePodStatus(namespace, name, claimStatuses);
    if (pod.spec.nodeName) await this.reserveClaims(namespace, pod);
  }

  /**
   * Finds or creates the claim for an entry of `spec.resourceClaims`, and returns its name. Returns undefined if the
   * entry needs no generated claim.
   */
  private async ensureClaim(namespace: string, pod: Pod, entry: PodResourceClaim): Promise<string | undefined> {
    const templateName = entry.resourceClaimTemplateName;
    const reference = resolvePodClaim(pod, entry);
    if (!templateName || reference === "unneeded") return undefined;
    if (reference !== "missing") {
      const claim = this.claims.get(namespace, reference.name);
      if (claim && isClaimForPod(pod, claim)) return reference.name;
    }

    // The claim may already have been created, even if the pod's status does not list it yet.
    const unlistedClaim = this.claims
      .byIndex(CLAIMS_BY_POD_INDEX, pod.metadata.uid ?? "")
      .find((claim) => claim.metadata.annotations?.[POD_CLAIM_ANNOTATION] === entry.name);
    if (unlistedClaim) return unlistedClaim.metadata.name;

    const claimTemplate = this.templates.get(namespace, templateName);
    if (!claimTemplate)
      throw new Error(
        `resource claim template "${templateName}": resourceclaimtemplate.resource.k8s.io "${templateName}" not found`,
      );
    try {
      return (await this.claimClient.create(namespace, buildClaim(claimTemplate, pod, entry))).metadata.name;
    } catch (error) {
      // The claim's name is missing before the colon, as in upstream's message.
      throw new Error(`create ResourceClaim : ${errorMessage(error)}`, { cause: error });
    }
  }

  private async updatePodStatus(
    namespace: string,
    name: string,
    resourceClaimStatuses: readonly GeneratedClaimStatus[],
  ): Promise<void> {
    const patch = { apiVersion: "v1", kind: "Pod", metadata: { name, namespace }, status: { resourceClaimStatuses } };
    await this.podClient.patch(namespace, name, "application/apply-patch+yaml", patch, {
      subresource: "status",
      fieldManager: FIELD_MANAGER,
      force: true,
    });
  }

  /**
   * Reserves the pod's allocated claims for it. Stops at the first claim that does not exist or was generated for
   * another pod.
   */
  private async reserveClaims(namespace: string, pod: Pod): Promise<void> {
    const current = this.pods.get(namespace, pod.metadata.name ?? "") ?? pod;
    for (const entry of current.spec.resourceClaims ?? []) {
      const reference = resolvePodClaim(current, entry);
      if (reference === "missing" || reference === "unneeded") continue;
      const claim = this.claims.get(namespace, reference.name);
      if (!claim) return;
      if (reference.isGenerated && !isClaimForPod(current, claim)) return;
      if (!buildReservation(current, claim)) continue;
      await this.modifyClaim(namespace, reference.name, (latest) => withReservation(latest, current), "status");
    }
  }

  /** Removes the reservations of deleted or terminated pods, and deletes a claim that was generated for such a pod. */
  async syncClaim(key: string): Promise<void> {
    const { namespace, name } = splitKey(key);
    const claim = this.claims.get(namespace, name);
    if (!claim) return;
    const podOf = (pod: string): Pod | undefined => this.pods.get(namespace, pod);
    const plan = planClaim(claim, podOf);
    const withPlannedStatus = (latest: ResourceClaim): ResourceClaim | undefined => {
      const { status } = planClaim(latest, podOf);
      return status && { ...latest, status };
    };

    if (plan.status) await this.modifyClaim(namespace, name, withPlannedStatus, "status");
    if (plan.shouldRemoveFinalizer) await this.modifyClaim(namespace, name, withoutFinalizer);
    if (plan.shouldDelete) await this.claimClient.delete(namespace, name).catch(ignoreErrors(isNotFound));
  }

  /** Modifies a claim, ignoring NotFound. */
  private async modifyClaim(
    namespace: string,
    name: string,
    change: (claim: ResourceClaim) => ResourceClaim | undefined,
    subresource = "",
  ): Promise<void> {
    await this.claimClient.modify(namespace, name, change, { subresource }).catch(ignoreErrors(isNotFound));
  }
}
