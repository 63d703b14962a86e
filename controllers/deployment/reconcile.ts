/** Reconciles one Deployment. Source: pkg/controller/deployment/deployment_controller.go syncDeployment. */

import { labelSelectorAsSelector } from "../../api/kinds/labels.js";
import type { DeploymentCondition, DeploymentStatus } from "../../api/kinds/schema/api/apps.v1.js";
import { type Int64, parseInt64 } from "../../api/machinery/int64.js";
import {
  DEPLOYMENTS,
  type Deployment,
  PODS,
  type Pod,
  REPLICA_SETS,
  type ReplicaSet,
  splitKey,
  withGvk,
} from "../../client/api.js";
import type { Informer, ResourceClient } from "../../client/client.js";
import type { Reconcile, ReconcileResult } from "../../client/controller/types.js";
import {
  errorMessage,
  ignoreErrors,
  isAlreadyExists,
  isNamespaceTerminating,
  isNotFound,
} from "../../client/errors.js";
import type { DecisionStatement } from "../../client/explanations/journal.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import { addControllerIndex, claimObjects, listControlledBy, listOrphans } from "../runtime/adoption.js";
import type { ReconcilerDeps } from "../runtime/reconciler-deps.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import {
  annotationsAfterRollback,
  previousRevision,
  REVISION_ANNOTATION,
  ROLLBACK_TO,
  revisionOf,
} from "./annotations.js";
import { explainFailedSync, explainRollout } from "./explanations.js";
import {
  allSets,
  type DeploymentReplicaSets,
  HASH_LABEL,
  isScalingEvent,
  planCleanup,
  planNewSet,
  planOldSets,
  planRecreate,
  planScaling,
  type ScaleStep,
  sameTemplate,
  splitNewAndOld,
} from "./plan.js";
import { desiredReplicas, replicasOf } from "./replica-counts.js";
import { DEPLOYMENT, newReplicaSet, refreshNewSet, scaleSet } from "./sets.js";
import {
  calculateRolloutStatus,
  calculateStatus,
  condition,
  findCondition,
  hasHistoryLimit,
  hasProgressDeadline,
  isComplete,
  nextProgressCheck,
  pauseCondition,
  sameStatus,
  withCondition,
} from "./status.js";

interface DeploymentContext extends ReconcilerDeps {
  readonly deployments: ResourceClient<Deployment>;
  readonly replicaSets: ResourceClient<ReplicaSet>;
  readonly sets: Informer<ReplicaSet>;
  readonly pods: Informer<Pod>;
}

export function createReconcile(deps: ReconcilerDeps): Reconcile {
  const informer = deps.informers.informer(DEPLOYMENTS);
  const context: DeploymentContext = {
    ...deps,
    deployments: deps.client.resource(DEPLOYMENTS),
    replicaSets: deps.client.resource(REPLICA_SETS),
    sets: deps.informers.informer(REPLICA_SETS),
    pods: deps.informers.informer(PODS),
  };
  addControllerIndex(context.sets);
  addControllerIndex(context.pods);
  return async (key) => {
    const { namespace, name } = splitKey(key);
    const deployment = informer.get(namespace, name);
    if (!deployment) return deps.notes.record(key);
    const owned = await claimObjects({
      owner: deployment,
      ownerGvk: DEPLOYMENT,
      selector: labelSelectorAsSelector(deployment.spec.selector),
      candidateKind: "ReplicaSet",
      candidates: [
        ...listControlledBy(context.sets, deployment.metadata.uid ?? ""),
        ...listOrphans(context.sets, namespace),
      ],
      resource: context.replicaSets,
      getLatestOwner: () => context.deployments.get(namespace, name),
    });
    const sync = new DeploymentSync(context, deployment, owned);
    try {
      const result = await sync.run();
      deps.notes.record(key, sync.explain());
      return result;
    } catch (error) {
      // The Deployment was deleted during the sync.
      if (isNotFound(error) && !informer.get(namespace, name)) return;
      deps.notes.record(key, [explainFailedSync(deployment, error)]);
      throw error;
    }
  };
}

type DeploymentSyncMode = "observe" | "scale" | "rollback" | "recreate" | "roll";

function chooseMode(deployment: Deployment, sets: DeploymentReplicaSets): DeploymentSyncMode {
  if (deployment.metadata.deletionTimestamp) return "observe";
  if (deployment.spec.paused) return "scale";
  if (requestedRollbackRevision(deployment) !== undefined) return "rollback";
  if (isScalingEvent(deployment, sets)) return "scale";
  return deployment.spec.strategy?.type === "Recreate" ? "recreate" : "roll";
}

/** What one sync contributes to a rollout. */
interface RolloutMove {
  readonly steps: readonly ScaleStep[];
  /** When old revisions may be deleted, provided that the rollout is complete. */
  readonly prune: "never" | "unlessResized" | "always";
  /** Whether the status is written after a failed step even in releases without DeploymentStatusAfterScaleError. */
  readonly isBestEffort?: boolean;
}

function planRollingMove(deployment: Deployment, sets: DeploymentReplicaSets): RolloutMove {
  if (!sets.newSet) return { steps: [], prune: "never" };
  const steps = planNewSet(deployment, sets.newSet, sets);
  if (steps.length > 0) return { steps, prune: "unlessResized" };
  return { steps: planOldSets(deployment, sets.newSet, sets), prune: "unlessResized", isBestEffort: true };
}

/**
 * One sync of one Deployment. Its fields are updated after each write, so that later steps see the result. The "new
 * set" is the ReplicaSet with the Deployment's current template; the others are "old sets".
 */
class DeploymentSync {
  constructor(
    private readonly context: DeploymentContext,
    private deployment: Deployment,
    private ownedSets: readonly ReplicaSet[],
  ) {}

  async run(): Promise<ReconcileResult> {
    const mode = chooseMode(this.deployment, this.sets());
    const pauseChange = mode !== "observe" && pauseCondition(this.deployment, this.context.clock.now());
    if (pauseChange) await this.writeCondition(pauseChange);
    if (mode === "rollback") return this.rollback();

    await this.syncNewSet({ createIfMissing: false });
    if (mode === "recreate") return this.advance(await this.prepareRecreateMove());
    if (mode === "roll") {
      await this.syncNewSet({ createIfMissing: true });
      return this.advance(planRollingMove(this.deployment, this.sets()));
    }

    const sets = this.sets();
    if (mode === "scale") {
      await this.scaleAll(planScaling(this.deployment, sets));
      // A pending rollback may need an old revision.
      const mayPrune = this.deployment.spec.paused && requestedRollbackRevision(this.deployment) === undefined;
      if (mayPrune) await this.deleteOldRevisions(sets);
    }
    return this.writeStatusIfChanged(
      calculateStatus(this.deployment, allSets(sets), sets.newSet, this.context.clock.now()),
    );
  }

  /** Plans a move of the Recreate strategy. Creates the new ReplicaSet once the old pods are gone. */
  private async prepareRecreateMove(): Promise<RolloutMove> {
    const sets = this.sets();
    const steps = planRecreate(sets);
    if (steps.length > 0 || this.hasOldPods(sets)) return { steps, prune: "never" };
    if (!sets.newSet) await this.syncNewSet({ createIfMissing: true });
    const set = this.sets().newSet;
    return { steps: set ? [{ set, replicas: desiredReplicas(this.deployment) }] : [], prune: "always" };
  }

  /** Carries out a move. The status describes the ReplicaSets before it; resizing them triggers another sync. */
  private async advance({ steps, prune, isBestEffort }: RolloutMove): Promise<ReconcileResult> {
    const sets = this.sets();
    let resizedCount = 0;
    try {
      resizedCount = await this.scaleAll(steps);
    } catch (error) {
      const reportsFailure = this.context.release.features.DeploymentStatusAfterScaleError;
      if (reportsFailure || isBestEffort) await this.updateRolloutStatus(sets);
      throw error;
    }
    const mayPrune = prune === "always" || (prune === "unlessResized" && resizedCount === 0);
    if (mayPrune && isComplete(this.deployment, this.deployment.status)) await this.deleteOldRevisions(sets);
    return this.updateRolloutStatus(sets);
  }

  /** Explains what the rollout is still waiting for. */
  explain(): DecisionStatement[] {
    const sets = this.sets();
    return explainRollout(
      this.deployment,
      sets,
      this.deployment.spec.strategy?.type === "Recreate" && this.hasOldPods(sets),
    );
  }

  private sets(): DeploymentReplicaSets {
    return splitNewAndOld(this.deployment, this.ownedSets);
  }

  /** Whether an old ReplicaSet still has or reports pods. Terminating pods count, but finished ones do not. */
  private hasOldPods({ newSet, oldSets }: DeploymentReplicaSets): boolean {
    if (oldSets.some((set) => (set.status?.replicas ?? 0) > 0)) return true;
    return this.ownedSets.some(
      (set) =>
        set.metadata.uid !== newSet?.metadata.uid &&
        listControlledBy(this.context.pods, set.metadata.uid ?? "").some((pod) => !isPodTerminal(pod)),
    );
  }

  /**
   * Applies scaling steps in order, each to the latest version of its ReplicaSet. Returns the number of steps that
   * changed a size.
   */
  private async scaleAll(steps: readonly ScaleStep[]): Promise<number> {
    let resizedCount = 0;
    for (const step of steps) {
      const set = this.ownedSets.find((owned) => owned.metadata.uid === step.set.metadata.uid) ?? step.set;
      const from = replicasOf(set);
      const updatedSet = await scaleSet(this.context.replicaSets, this.context.recorder, this.deployment, {
        ...step,
        set,
      });
      if (!updatedSet) continue;
      this.replaceOwnedSet(updatedSet);
      if (from !== step.replicas) resizedCount++;
    }
    return resizedCount;
  }

  private async deleteOldRevisions(sets: DeploymentReplicaSets): Promise<void> {
    if (!hasHistoryLimit(this.deployment)) return;
    for (const { metadata } of planCleanup(this.deployment, sets)) {
      await this.context.replicaSets
        .delete(metadata.namespace ?? "", metadata.name ?? "")
        .catch(ignoreErrors(isNotFound));
    }
  }

  /**
   * Updates the new ReplicaSet's annotations and the Deployment's revision. Optionally creates a missing ReplicaSet.
   */
  private async syncNewSet({ createIfMissing }: { createIfMissing: boolean }): Promise<void> {
    const { newSet, oldSets } = this.sets();
    if (!newSet) {
      if (createIfMissing) await this.createNewSet(oldSets);
      return;
    }
    const pendingUpdate = refreshNewSet(
      this.context.replicaSets,
      this.deployment,
      newSet,
      oldSets,
      this.context.release,
    );
    if (pendingUpdate) {
      // This write triggers another sync, which updates the Deployment's revision.
      this.replaceOwnedSet(await pendingUpdate);
      return;
    }
    const foundCondition =
      hasProgressDeadline(this.deployment) && !findCondition(this.deployment.status?.conditions, "Progressing")
        ? condition(
            "Progressing",
            "True",
            "FoundNewReplicaSet",
            `Found new replica set "${newSet.metadata.name}"`,
            this.context.clock.now(),
          )
        : undefined;
    await this.writeRevision(newSet.metadata.annotations?.[REVISION_ANNOTATION], foundCondition);
  }

  private async createNewSet(oldSets: readonly ReplicaSet[]): Promise<void> {
    const deployment = this.deployment;
    const wanted = newReplicaSet(deployment, oldSets, this.context.release);
    const { namespace = "", name = "" } = wanted.metadata;
    const revision = wanted.metadata.annotations?.[REVISION_ANNOTATION];
    const now = this.context.clock.now();

    let newSet: ReplicaSet;
    try {
      newSet = await this.context.replicaSets.create(namespace, wanted);
    } catch (error) {
      if (isAlreadyExists(error)) {
        await this.useExistingSet(namespace, name, error);
        await this.writeRevision(revision, undefined);
        return;
      }
      if (!isNamespaceTerminating(error)) await this.reportCreateFailure(name, error, now);
      throw error;
    }

    this.ownedSets = [...this.ownedSets, newSet];
    const size = replicasOf(newSet);
    if (size > 0) {
      const message = `Scaled up replica set ${newSet.metadata.name} from 0 to ${size}`;
      this.context.recorder.event(withGvk(deployment, DEPLOYMENT), "Normal", "ScalingReplicaSet", message);
    }
    const createdCondition = hasProgressDeadline(deployment)
      ? condition(
          "Progressing",
          "True",
          "NewReplicaSetCreated",
          `Created new replica set "${newSet.metadata.name}"`,
          now,
        )
      : undefined;
    await this.writeRevision(revision, createdCondition);
  }

  /**
   * Uses the ReplicaSet that already has the new set's name. Throws `createError` if that ReplicaSet has another owner
   * or template.
   */
  private async useExistingSet(namespace: string, name: string, createError: unknown): Promise<void> {
    const deployment = this.deployment;
    const existing = await this.context.replicaSets.get(namespace, name);
    const isHashCollision =
      controllerOf(existing)?.uid !== deployment.metadata.uid ||
      !sameTemplate(existing.spec.template, deployment.spec.template);
    if (isHashCollision) {
      // Increment the collision count, so that the retry gets a different name.
      await this.writeStatus({
        ...deployment.status,
        collisionCount: (deployment.status?.collisionCount ?? 0) + 1,
      });
      throw createError;
    }
    this.ownedSets = [...this.ownedSets, existing];
  }

  private async reportCreateFailure(name: string, error: unknown, now: number): Promise<void> {
    const deployment = this.deployment;
    const message = `Failed to create new replica set "${name}": ${errorMessage(error)}`;
    if (hasProgressDeadline(deployment)) {
      const failure = condition("Progressing", "False", "ReplicaSetCreateError", message, now);
      await this.writeCondition(failure).catch(() => {});
    }
    this.context.recorder.event(withGvk(deployment, DEPLOYMENT), "Warning", "ReplicaSetCreateError", message);
  }

  /**
   * Performs a rollback that was requested through the deprecated rollback annotation. Source:
   * pkg/controller/deployment/rollback.go.
   */
  private async rollback(): Promise<ReconcileResult> {
    await this.syncNewSet({ createIfMissing: true });
    const replicaSets = allSets(this.sets());
    const revision = requestedRollbackRevision(this.deployment) || previousRevision(replicaSets);
    const target = revision === 0 ? undefined : replicaSets.find((set) => revisionOf(set) === revision);
    const { namespace = "", name = "" } = this.deployment.metadata;
    const hasSameTemplate = target !== undefined && sameTemplate(target.spec.template, this.deployment.spec.template);

    const warn = (reason: string, message: string): void =>
      this.context.recorder.event(withGvk(this.deployment, DEPLOYMENT), "Warning", reason, message);
    if (revision === 0) warn("DeploymentRollbackRevisionNotFound", "Unable to find last revision.");
    else if (!target) warn("DeploymentRollbackRevisionNotFound", "Unable to find the revision to rollback to.");
    else if (hasSameTemplate)
      warn(
        "DeploymentRollbackTemplateUnchanged",
        `The rollback revision contains the same template as current deployment "${name}"`,
      );

    await this.context.deployments.modify(namespace, name, (current) => {
      const { [ROLLBACK_TO]: _, ...annotations } = current.metadata.annotations ?? {};
      if (!target || hasSameTemplate) return { ...current, metadata: { ...current.metadata, annotations } };
      const template = structuredClone(target.spec.template ?? { spec: { containers: [] } });
      delete template.metadata?.labels?.[HASH_LABEL];
      return {
        ...current,
        metadata: {
          ...current.metadata,
          annotations: annotationsAfterRollback(current, target, this.context.release.features),
        },
        spec: { ...current.spec, template },
      };
    });
    if (target && !hasSameTemplate) {
      this.context.recorder.event(
        withGvk(this.deployment, DEPLOYMENT),
        "Normal",
        "DeploymentRollback",
        `Rolled back deployment "${name}" to revision ${revision}`,
      );
    }
  }

  private replaceOwnedSet(set: ReplicaSet): void {
    this.ownedSets = this.ownedSets.map((owned) => (owned.metadata.uid === set.metadata.uid ? set : owned));
  }

  private async updateRolloutStatus({ newSet, oldSets }: DeploymentReplicaSets): Promise<ReconcileResult> {
    const now = this.context.clock.now();
    const status = calculateRolloutStatus(this.deployment, allSets({ newSet, oldSets }), newSet, now);
    if (!sameStatus(this.deployment.status, status)) return this.writeStatusIfChanged(status);
    const delayMs = nextProgressCheck(this.deployment, status, now);
    return delayMs === undefined ? undefined : { requeueAfterMs: delayMs };
  }

  private async writeStatusIfChanged(status: DeploymentStatus): Promise<ReconcileResult> {
    if (!sameStatus(this.deployment.status, status)) await this.writeStatus(status);
    return undefined;
  }

  private async writeCondition(newCondition: DeploymentCondition): Promise<void> {
    await this.writeStatus({
      ...this.deployment.status,
      conditions: [...withCondition(this.deployment.status?.conditions ?? [], newCondition)],
    });
  }

  /** Saves the Deployment's revision annotation and an optional condition in one write. */
  private async writeRevision(
    revision: string | undefined,
    newCondition: DeploymentCondition | undefined,
  ): Promise<void> {
    const isRevisionCurrent =
      revision === undefined || this.deployment.metadata.annotations?.[REVISION_ANNOTATION] === revision;
    if (isRevisionCurrent && !newCondition) return;
    const conditions = newCondition
      ? { conditions: [...withCondition(this.deployment.status?.conditions ?? [], newCondition)] }
      : {};
    await this.writeStatus({ ...this.deployment.status, ...conditions }, isRevisionCurrent ? undefined : revision);
  }

  /**
   * Writes the status and, optionally, the revision annotation. The status subresource accepts annotation changes
   * without incrementing the generation.
   */
  private async writeStatus(status: DeploymentStatus, revision?: string): Promise<void> {
    const change = (current: Deployment): Deployment => ({
      ...current,
      metadata:
        revision === undefined
          ? current.metadata
          : { ...current.metadata, annotations: { ...current.metadata.annotations, [REVISION_ANNOTATION]: revision } },
      status,
    });
    await modifyIfSameUid(this.context.deployments, this.deployment, change, "status");
    this.deployment = change(this.deployment);
  }
}

/**
 * Reads the revision from the rollback annotation, where 0 means the previous revision. Returns undefined if no
 * rollback is requested.
 */
const requestedRollbackRevision = (deployment: Deployment): Int64 | undefined =>
  parseInt64(deployment.metadata.annotations?.[ROLLBACK_TO] ?? "");
