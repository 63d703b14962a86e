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
    const pod = step.do === "create" ? newPod(set, step.ordinal, step.revision) : step.pod;
    await new ReplicaWriter(this.deps, set, pod)[step.do]();
  }
}

/** Writes one pod and its claims. It has a public method for each kind of step. */
class ReplicaWriter {
  private readonly namespace: string;
  private readonly podName: string;
  /** How Events refer to the pod. */
  private readonly subject: string;

  constructor(
    private readonly deps: EffectsDeps,
    private readonly set: StatefulSet,
    private readonly pod: Pod,
  ) {
    this.namespace = set.metadata.namespace ?? "";
    this.podName = pod.metadata.name ?? "";
    this.subject = `Pod ${this.podName} in StatefulSet ${set.metadata.name}`;
  }

  async create(): Promise<void> {
    await this.reportFailure("Create", this.provideClaims());
    const creation = this.deps.pods.create(this.namespace, this.pod);
    // The claims get their owners even if the pod is refused. AlreadyExists only means that the informer lags.
    await creation.catch((error: unknown) => {
      if (isAlreadyExists(error)) throw error;
    });
    await this.reportFailure("Update", this.retain());
    await this.reportOutcome("Create", creation);
  }

  delete(): Promise<void> {
    return this.reportOutcome("Delete", this.deps.pods.delete(this.namespace, this.podName));
  }

  async claims(): Promise<void> {
    await this.provideClaims();
    await this.reportFailure("Update", this.retain());
  }

  async correct(): Promise<void> {
    if (!storageMatches(this.set, this.pod)) await this.reportFailure("Update", this.provideClaims());
    await this.reportFailure("Update", this.retain());
    const update = this.deps.pods.modify(this.namespace, this.podName, (stored) => correctedPod(this.set, stored));
    await this.reportOutcome("Update", update);
  }

  /** Gives the existing claims the owners that the retention policy requires. */
  async retain(): Promise<void> {
    for (const name of claimNames(this.set, ordinalOf(this.pod))) {
      const claim = this.deps.claimInformer.get(this.namespace, name);
      if (claim) await this.setOwners(name, claim);
    }
  }

  private async setOwners(name: string, claim: PersistentVolumeClaim): Promise<void> {
    const { set, pod } = this;
    if (hasUnexpectedController(claim, set, pod)) {
      // The typo is upstream's.
      const message = `PersistentVolumeClaim ${name} has a conflicting OwnerReference that acts as a manging controller, the retention policy is ignored for this claim`;
      this.record("Warning", "ConflictingController", message);
    }
    if (isOwnerUpToDate(claim, set, pod)) return;
    try {
      await this.deps.claims.modify(this.namespace, name, (stored) => withDesiredOwners(stored, set, pod));
    } catch (error) {
      throw new Error(`could not update claim ${name} for delete policy ownerRefs: ${errorMessage(error)}`);
    }
  }

  /** Tries every claim, and then throws all problems together. */
  private async provideClaims(): Promise<void> {
    const problems: unknown[] = [];
    for (const claim of buildClaims(this.set, ordinalOf(this.pod)))
      await this.provideClaim(claim).catch((problem: unknown) => problems.push(problem));
    if (problems.length > 0) throw aggregateErrors(problems);
  }

  private async provideClaim(claim: PersistentVolumeClaim): Promise<void> {
    const { name = "" } = claim.metadata;
    const existing = this.deps.claimInformer.get(this.namespace, name);
    if (existing?.metadata.deletionTimestamp) throw new Error(`pvc ${name} is being deleted`);
    if (existing) return;
    try {
      await this.deps.claims.create(this.namespace, claim);
    } catch (error) {
      if (!isAlreadyExists(error)) this.recordFailure("Create", `Claim ${name} for ${this.subject}`, error);
      throw new Error(`failed to create PVC ${name}: ${errorMessage(error)}`);
    }
    this.record("Normal", "SuccessfulCreate", `Create Claim ${name} ${this.subject} success`);
  }

  /** Awaits an action, and records an Event about the pod if it fails. */
  private async reportFailure(verb: WriteVerb, action: Promise<unknown>): Promise<void> {
    try {
      await action;
    } catch (error) {
      this.recordFailure(verb, this.subject, error);
      throw error;
    }
  }

  /** Like `reportFailure`, but also records a success. */
  private async reportOutcome(verb: WriteVerb, action: Promise<unknown>): Promise<void> {
    await this.reportFailure(verb, action);
    this.record("Normal", `Successful${verb}`, `${verb} ${this.subject} successful`);
  }

  private recordFailure(verb: WriteVerb, subject: string, error: unknown): void {
    this.record("Warning", `Failed${verb}`, `${verb} ${subject} failed error: ${errorMessage(error)}`);
  }

  private record(type: "Normal" | "Warning", reason: string, message: string): void {
    this.deps.recorder.event(withGvk(this.set, STATEFUL_SET), type, reason, message);
  }
}

function correctedPod(set: StatefulSet, stored: Pod): Pod {
  const pod = { ...stored, metadata: { ...stored.metadata }, spec: { ...stored.spec } };
  if (!identityMatches(set, pod)) setIdentity(set, pod);
  if (!storageMatches(set, pod)) setStorage(set, pod);
  return pod;
}

function withDesiredOwners(claim: PersistentVolumeClaim, set: StatefulSet, pod: Pod): PersistentVolumeClaim {
  const { ownerReferences: _, ...metadata } = claim.metadata;
  const ownerReferences = desiredClaimOwners(claim, set, pod);
  return { ...claim, metadata: ownerReferences ? { ...metadata, ownerReferences } : metadata };
}
