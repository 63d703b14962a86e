/**
 * Carries out the steps of a plan, with upstream's Events. Source: pkg/controller/statefulset/stateful_pod_control.go.
 */

import { type PersistentVolumeClaim, type Pod, type StatefulSet, withGvk } from "../../client/api.js";
import type { Informer, ResourceClient } from "../../client/client.js";
import type { EventRecorder } from "../../client/component/types.js";
import { aggregateErrors, errorMessage, isAlreadyExists } from "../../client/errors.js";
import {
  buildClaims,
  claimNames,
  identityMatches,
  newPod,
  ordinalOf,
  STATEFUL_SET,
  setIdentity,
  setStorage,
  storageMatches,
} from "./identity.js";
import type { StatefulSetStep } from "./plan.js";
import { desiredClaimOwners, hasUnexpectedController, isOwnerUpToDate } from "./retention.js";

interface EffectsDeps {
  readonly pods: ResourceClient<Pod>;
  readonly claims: ResourceClient<PersistentVolumeClaim>;
  readonly claimInformer: Informer<PersistentVolumeClaim>;
  readonly recorder: EventRecorder;
}

type WriteVerb = "Create" | "Update" | "Delete";

export class StatefulSetStepRunner {
  constructor(private readonly deps: EffectsDeps) {}

  /** Performs one step. If a write fails, this throws the error, and usually records a Warning Event first. */
  async run(set: StatefulSet, step: StatefulSetStep): Promise<void> {
    switch (step.do) {
      case "create":
        return this.createPod(set, newPod(set, step.ordinal, step.revision));
      case "delete":
        return this.deletePod(set, step.pod);
      case "claims":
        await this.createClaims(set, step.pod);
        return this.withFailureEvent("Update", set, step.pod, () => this.setClaimOwners(set, step.pod));
      case "correct":
        return this.correctPod(set, step.pod);
      case "retain":
        return this.setClaimOwners(set, step.pod);
    }
  }

  private async createPod(set: StatefulSet, pod: Pod): Promise<void> {
    await this.withFailureEvent("Create", set, pod, () => this.createClaims(set, pod));

    let failure: unknown;
    try {
      await this.deps.pods.create(set.metadata.namespace ?? "", pod);
    } catch (error) {
      // A pod of another owner has this name. Retry without recording an Event.
      if (isAlreadyExists(error)) throw error;
      failure = error;
    }

    // The claims' owners are set even if the pod could not be created.
    await this.withFailureEvent("Update", set, pod, () => this.setClaimOwners(set, pod));
    this.recordPodEvent("Create", set, pod, failure);
    if (failure) throw failure;
  }

  private async deletePod(set: StatefulSet, pod: Pod): Promise<void> {
    // As upstream, deleting a pod that no longer exists is an error.
    await this.withFailureEvent("Delete", set, pod, () =>
      this.deps.pods.delete(set.metadata.namespace ?? "", pod.metadata.name ?? ""),
    );
    this.recordPodEvent("Delete", set, pod);
  }

  private async correctPod(set: StatefulSet, pod: Pod): Promise<void> {
    if (!storageMatches(set, pod)) await this.withFailureEvent("Update", set, pod, () => this.createClaims(set, pod));
    await this.withFailureEvent("Update", set, pod, () => this.setClaimOwners(set, pod));
    // Update the pod and record an Event even if only its claims needed a correction.
    await this.withFailureEvent("Update", set, pod, () =>
      this.deps.pods.modify(set.metadata.namespace ?? "", pod.metadata.name ?? "", (current) => {
        const next: Pod = { ...current, metadata: { ...current.metadata }, spec: { ...current.spec } };
        if (!identityMatches(set, current)) setIdentity(set, next);
        if (!storageMatches(set, current)) setStorage(set, next);
        return next;
      }),
    );
    this.recordPodEvent("Update", set, pod);
  }

  /** Creates the pod's missing claims. Throws when a claim is being deleted, because a new pod must not use it. */
  private async createClaims(set: StatefulSet, pod: Pod): Promise<void> {
    const errors: unknown[] = [];
    for (const claim of buildClaims(set, ordinalOf(pod))) {
      const { namespace = "", name = "" } = claim.metadata;
      const existing = this.deps.claimInformer.get(namespace, name);
      if (existing) {
        if (existing.metadata.deletionTimestamp) errors.push(new Error(`pvc ${name} is being deleted`));
        continue;
      }

      let failure: unknown;
      try {
        await this.deps.claims.create(namespace, claim);
      } catch (error) {
        failure = error;
        errors.push(new Error(`failed to create PVC ${name}: ${errorMessage(error)}`));
      }
      if (!failure || !isAlreadyExists(failure)) this.recordClaimEvent(set, pod, name, failure);
    }

    const failure = aggregateErrors(errors);
    if (failure) throw failure;
  }

  /** Sets the claims' owner references for the retention policy. */
  private async setClaimOwners(set: StatefulSet, pod: Pod): Promise<void> {
    const namespace = set.metadata.namespace ?? "";
    for (const name of claimNames(set, ordinalOf(pod))) {
      const claim = this.deps.claimInformer.get(namespace, name);
      if (!claim) continue;
      if (hasUnexpectedController(claim, set, pod)) {
        const message = `PersistentVolumeClaim ${name} has a conflicting OwnerReference that acts as a manging controller, the retention policy is ignored for this claim`;
        this.deps.recorder.event(withGvk(set, STATEFUL_SET), "Warning", "ConflictingController", message);
      }
      if (isOwnerUpToDate(claim, set, pod)) continue;
      try {
        await this.deps.claims.modify(namespace, name, (current) => {
          const { ownerReferences: _, ...metadata } = current.metadata;
          const owners = desiredClaimOwners(current, set, pod);
          return { ...current, metadata: owners ? { ...metadata, ownerReferences: owners } : metadata };
        });
      } catch (error) {
        throw new Error(`could not update claim ${name} for delete policy ownerRefs: ${errorMessage(error)}`);
      }
    }
  }

  private async withFailureEvent(
    verb: WriteVerb,
    set: StatefulSet,
    pod: Pod,
    run: () => Promise<unknown>,
  ): Promise<void> {
    try {
      await run();
    } catch (error) {
      this.recordPodEvent(verb, set, pod, error);
      throw error;
    }
  }

  private recordPodEvent(verb: WriteVerb, set: StatefulSet, pod: Pod, error?: unknown): void {
    const text = `${verb} Pod ${pod.metadata.name} in StatefulSet ${set.metadata.name}`;
    this.recordWriteEvent(
      verb,
      set,
      error,
      error ? `${text} failed error: ${errorMessage(error)}` : `${text} successful`,
    );
  }

  private recordClaimEvent(set: StatefulSet, pod: Pod, claim: string, error?: unknown): void {
    const podDescription = `Pod ${pod.metadata.name} in StatefulSet ${set.metadata.name}`;
    const message = error
      ? `Create Claim ${claim} for ${podDescription} failed error: ${errorMessage(error)}`
      : `Create Claim ${claim} ${podDescription} success`;
    this.recordWriteEvent("Create", set, error, message);
  }

  private recordWriteEvent(verb: WriteVerb, set: StatefulSet, error: unknown, message: string): void {
    this.deps.recorder.event(
      withGvk(set, STATEFUL_SET),
      error ? "Warning" : "Normal",
      `${error ? "Failed" : "Successful"}${verb}`,
      message,
    );
  }
}
