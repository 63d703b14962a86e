/**
 * The garbage collector. It watches the served resources and keeps a graph from owners to their dependents. An object
 * is queued when its owners change or disappear, or when it is being deleted with the orphan or foreground finalizer.
 * `planGarbageCollection` in plan.ts chooses an action, and this file performs it.
 */
import { groupOf, referenceNamesOf } from "../../api/kinds/kind.js";
import type { ApiObject, OwnerReference } from "../../api/kinds/object.js";
import { KINDS } from "../../api/kinds/registry.js";
import type { Informer, ResourceRef } from "../../client/client.js";
import type {
  Controller,
  ControllerContext,
  ReconcileResult,
  RunningController,
} from "../../client/controller/types.js";
import { ignoreErrors, isConflict, isNotFound } from "../../client/errors.js";
import type { DecisionStatement } from "../../client/explanations/journal.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { createWorkQueue } from "../../client/workqueue/work-queue.js";
import {
  groupResourceKey,
  type ServedResources,
  syncWatchedResources,
  type WatchedResource,
} from "../runtime/served-resources.js";
import { explainLostOwner, isRoutineDependent } from "./causes.js";
import { explainDeletion } from "./explanations.js";
import { formatGraphKey, type GraphKey, OwnerGraph, parseGraphKey } from "./graph.js";
import {
  blocksDeletionOf,
  FOREGROUND_FINALIZER,
  type GarbageDecision,
  invalidNamespaceMessage,
  isInForegroundDeletion,
  ORPHAN_FINALIZER,
  type OwnerState,
  planGarbageCollection,
  sameReferences,
} from "./plan.js";

const USER = "system:serviceaccount:kube-system:generic-garbage-collector";
/** Events are never collected: DefaultIgnoredResources in graph_builder.go. */
const isIgnored = (resource: ResourceRef): boolean =>
  resource.resource === "events" && (resource.group === "" || resource.group === "events.k8s.io");

/** A reference's key, such as `apps/Deployment`, is one of the keys of the resource that it refers to. */
const resourceKindKeys = (resource: WatchedResource["resource"]): string[] =>
  referenceNamesOf(resource).map((kind) => `${resource.group}/${kind}`);
const ownerKindKey = (ref: OwnerReference): string => `${groupOf(ref.apiVersion)}/${ref.kind}`;

/** Returns the references to owners that `others` does not refer to. */
const withoutOwners = (refs: readonly OwnerReference[], others: readonly OwnerReference[]): OwnerReference[] =>
  refs.filter((ref) => !others.some(({ uid }) => uid === ref.uid));

/** If the object is being deleted, returns the finalizer that the collector must remove. */
function pendingFinalizer({ metadata }: ApiObject): string | undefined {
  if (!metadata.deletionTimestamp) return undefined;
  return metadata.finalizers?.find((name) => name === ORPHAN_FINALIZER || name === FOREGROUND_FINALIZER);
}

/** Deletes objects that have lost all their owners, and completes foreground and orphaning deletions. */
export function createGarbageCollector(resources: ServedResources): Controller {
  return { name: "garbage-collector", readsAllKinds: true, start: (ctx) => new GarbageCollector(ctx, resources) };
}

/** The collector's watch on one resource. */
interface ResourceMonitor extends WatchedResource {
  readonly informer: Informer;
  stop: () => void;
}

class GarbageCollector implements RunningController {
  private readonly client;
  private readonly recorder;
  private readonly graph = new OwnerGraph();
  /** The monitors by group and resource name, which is the `resource` of a GraphKey. */
  private readonly monitors = new Map<string, ResourceMonitor>();
  private readonly monitorsByKind = new Map<string, ResourceMonitor>();
  /**
   * The queue keys of dependents that have an owner reference whose apiVersion is not served. They are requeued when
   * the served resources change.
   */
  private readonly dependentsOfUnservedOwners = new Set<string>();
  /**
   * The objects whose foreground deletion has begun, by UID. They stay here after their finalizer is removed, until they
   * are gone. Source: graph.go deletingDependents.
   */
  private readonly foregroundDeletions = new Map<string | undefined, GraphKey>();
  private readonly queue;
  private readonly unsubscribe: (() => void) | undefined;
  private readonly stopExplaining: () => void;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly resources: ServedResources,
  ) {
    this.client = ctx.client.as(USER, "kube-controller-manager");
    this.recorder = ctx.recorder("garbage-collector-controller");
    this.queue = createWorkQueue(ctx, {
      name: "garbage-collector",
      workers: 64,
      reconcile: (key) => this.reconcile(parseGraphKey(key)),
    });
    this.stopExplaining = ctx.journal.registerSource("garbage-collector-controller", (object) => this.explain(object));
    this.syncMonitors();
    this.unsubscribe = resources.onChange?.(() => this.onServedResourcesChange());
  }

  stop(): void {
    this.unsubscribe?.();
    this.stopExplaining();
    for (const monitor of this.monitors.values()) monitor.stop();
    this.queue.stop();
  }

  private onServedResourcesChange(): void {
    for (const key of this.dependentsOfUnservedOwners) this.queue.add(key);
    this.dependentsOfUnservedOwners.clear();
    this.syncMonitors();
  }

  /** Stops the monitors of resources that are no longer served, and starts monitors for new resources. */
  private syncMonitors(): void {
    const wanted = this.resources.list().filter((resource) => !isIgnored(resource));
    const added = syncWatchedResources(this.monitors, wanted).map((resource): ResourceMonitor => {
      const monitor: ResourceMonitor = { resource, informer: this.ctx.informers.informer(resource), stop: () => {} };
      this.monitors.set(groupResourceKey(resource), monitor);
      for (const key of resourceKindKeys(resource)) this.monitorsByKind.set(key, monitor);
      return monitor;
    });
    // Add the handlers only after every monitor is registered. Otherwise an object could be processed before its
    // owner's kind has a monitor, and the owner would not be found.
    for (const monitor of added) this.startMonitor(monitor);
  }

  private startMonitor(monitor: ResourceMonitor): void {
    const resourceKey = groupResourceKey(monitor.resource);
    const removeHandler = monitor.informer.handle(
      {
        add: (object) => this.onAdd(resourceKey, object),
        update: (object, old) => this.onUpdate(resourceKey, object, old),
        delete: (object) => this.onDelete(resourceKey, object),
      },
      // Only objects whose JSON contains one of these keys can need collection. The opening quotes are omitted to
      // make the text search faster.
      ['ownerReferences"', 'deletionTimestamp"'],
    );
    monitor.stop = () => {
      removeHandler();
      for (const key of resourceKindKeys(monitor.resource)) this.monitorsByKind.delete(key);
    };
  }

  /** Explains what the deletion of an object is waiting for. */
  private explain(about: NamedObject): DecisionStatement[] {
    const monitor = [...this.monitors.values()].find(({ resource }) => resource.kind === about.kind);
    const object = monitor?.informer.get(about.namespace ?? "", about.name);
    if (!object?.metadata.deletionTimestamp) return [];
    const blocking = this.graph.dependentsOf(object.metadata.uid).filter((graphKey) => {
      const dependent = this.getObject(graphKey);
      return dependent !== undefined && blocksDeletionOf(dependent, object);
    });
    // The others are deleted as soon as a terminating one is gone, so they are not the cause.
    const terminating = blocking.filter((graphKey) => this.getObject(graphKey)?.metadata.deletionTimestamp);
    const dependentRefs = (terminating.length > 0 ? terminating : blocking).map(
      (graphKey): NamedObject => ({
        kind: this.monitors.get(graphKey.resource)?.resource.kind ?? graphKey.resource,
        ...(graphKey.namespace ? { namespace: graphKey.namespace } : {}),
        name: graphKey.name,
      }),
    );
    return explainDeletion(about, object, dependentRefs);
  }

  private graphKey(resource: string, object: ApiObject): GraphKey {
    return { resource, namespace: object.metadata.namespace ?? "", name: object.metadata.name ?? "" };
  }

  private enqueue(graphKey: GraphKey): void {
    this.queue.add(formatGraphKey(graphKey));
  }

  /** Looks up the owner of a dependent in `namespace`. `graphKey` is set only if the owner exists. */
  private resolveOwner(ref: OwnerReference, namespace: string): { owner: OwnerState; graphKey?: GraphKey } {
    const monitor = this.findMonitor(ref);
    if (!monitor) return { owner: { kind: this.graph.isDangling(ref, namespace) ? "absent" : "unknown" } };
    // A cluster-scoped object cannot have a namespaced owner. Upstream does not collect such an object
    // (namespacedOwnerOfClusterScopedObjectErr).
    if (monitor.resource.namespaced && !namespace) return { owner: { kind: "unknown" } };
    const ownerNamespace = monitor.resource.namespaced ? namespace : "";
    const object = monitor.informer.get(ownerNamespace, ref.name);
    if (object?.metadata.uid !== ref.uid) return { owner: { kind: "absent" } };
    return {
      owner: { kind: "there", object },
      graphKey: { resource: groupResourceKey(monitor.resource), namespace: ownerNamespace, name: ref.name },
    };
  }

  /** Finds the monitor of an owner's kind, if the reference's apiVersion is served. Source: operations.go apiResource. */
  private findMonitor(ref: OwnerReference): ResourceMonitor | undefined {
    const monitor = this.monitorsByKind.get(ownerKindKey(ref));
    return monitor && this.resources.serves?.(ref.apiVersion, monitor.resource.kind) !== false ? monitor : undefined;
  }

  private onAdd(resource: string, object: ApiObject): void {
    const graphKey = this.graphKey(resource, object);
    const refs = object.metadata.ownerReferences;
    if (refs?.length) {
      this.graph.link(graphKey, refs);
      this.checkNewReferences(graphKey, object, refs);
    }
    // After a restart or a restore, the object's dependents may be added later in this turn.
    if (pendingFinalizer(object)) queueMicrotask(() => this.onFinalizationStart(graphKey));
  }

  private onUpdate(resource: string, object: ApiObject, old: ApiObject): void {
    if (!sameReferences(object.metadata.ownerReferences, old.metadata.ownerReferences))
      this.onReferencesChange(this.graphKey(resource, object), object, old);
    // Only the start of the deletion counts. Source: graph_builder.go deletionStartsWithFinalizer.
    const finalizer = pendingFinalizer(object);
    if (finalizer && finalizer !== pendingFinalizer(old)) this.onFinalizationStart(this.graphKey(resource, object));
  }

  private onReferencesChange(graphKey: GraphKey, object: ApiObject, old: ApiObject): void {
    const refs = object.metadata.ownerReferences ?? [];
    const oldRefs = old.metadata.ownerReferences ?? [];
    this.graph.link(graphKey, refs);
    this.graph.unlink(graphKey, withoutOwners(oldRefs, refs));

    // Source: graph_builder.go addUnblockedOwnersToDeleteQueue.
    const isBlocking = (ref: OwnerReference): boolean => ref.blockOwnerDeletion === true;
    for (const ref of withoutOwners(oldRefs.filter(isBlocking), refs.filter(isBlocking))) {
      const ownerKey = this.foregroundDeletions.get(ref.uid) ?? this.resolveOwner(ref, graphKey.namespace).graphKey;
      if (ownerKey) this.enqueue(ownerKey);
    }
    this.checkNewReferences(graphKey, object, withoutOwners(refs, oldRefs));
    // Upstream keeps retrying such an object, and so notices when its reference is corrected or removed.
    if (this.dependentsOfUnservedOwners.delete(formatGraphKey(graphKey))) this.enqueue(graphKey);
  }

  /**
   * Queues a dependent unless its new references name existing owners exactly. So a new dependent of an owner in
   * foreground deletion, such as a StatefulSet's recreated ControllerRevision, stays until another dependent is gone.
   * Source: graph_builder.go addDependentToOwners.
   */
  private checkNewReferences(graphKey: GraphKey, object: ApiObject, refs: readonly OwnerReference[]): void {
    const suspectRefs = refs.filter(
      (ref) =>
        this.resolveOwner(ref, graphKey.namespace).owner.kind !== "there" ||
        this.monitorsByKind.get(ownerKindKey(ref))?.resource.kind !== ref.kind,
    );
    if (suspectRefs.length === 0) return;
    this.reportCrossNamespaceOwners(graphKey, object, suspectRefs);
    this.enqueue(graphKey);
  }

  /**
   * A foreground deletion begins with all dependents, including those that do not block it. Source: graph_builder.go
   * processTransitions.
   */
  private onFinalizationStart(graphKey: GraphKey): void {
    const object = this.getObject(graphKey);
    if (object && isInForegroundDeletion(object)) {
      this.foregroundDeletions.set(object.metadata.uid, graphKey);
      for (const dependent of this.graph.dependentsOf(object.metadata.uid)) this.enqueue(dependent);
    }
    this.enqueue(graphKey);
  }

  private onDelete(resource: string, object: ApiObject): void {
    const graphKey = this.graphKey(resource, object);
    const { uid, ownerReferences } = object.metadata;
    this.graph.unlink(graphKey, ownerReferences);
    this.dependentsOfUnservedOwners.delete(formatGraphKey(graphKey));
    this.foregroundDeletions.delete(uid);
    for (const dependent of this.graph.dependentsOf(uid)) {
      // The owner's CRD may be gone before the dependent's turn comes.
      const ref = this.getObject(dependent)?.metadata.ownerReferences?.find((candidate) => candidate.uid === uid);
      if (ref && this.resolveOwner(ref, dependent.namespace).owner.kind === "absent")
        this.graph.markDangling(ref, dependent.namespace);
      this.enqueue(dependent);
    }
    for (const ownerKey of this.findWaitingOwners(object)) this.enqueue(ownerKey);
  }

  /** Finds the object's owners that are in foreground deletion. They wait for it even if its reference is invalid. */
  private findWaitingOwners(object: ApiObject): GraphKey[] {
    return (object.metadata.ownerReferences ?? []).flatMap(({ uid }) => this.foregroundDeletions.get(uid) ?? []);
  }

  private getObject(graphKey: GraphKey): ApiObject | undefined {
    return this.monitors.get(graphKey.resource)?.informer.get(graphKey.namespace, graphKey.name);
  }

  /** Looks up an object's owners. If an owner's API version is not served, also marks the object for a later retry. */
  private resolveOwners(graphKey: GraphKey, object: ApiObject): [OwnerReference, OwnerState][] {
    return (object.metadata.ownerReferences ?? []).map((ref) => {
      if (!this.findMonitor(ref)) this.dependentsOfUnservedOwners.add(formatGraphKey(graphKey));
      return [ref, this.resolveOwner(ref, graphKey.namespace).owner];
    });
  }

  private async reconcile(graphKey: GraphKey): Promise<ReconcileResult> {
    const object = this.getObject(graphKey);
    if (!object) return;
    const owners = this.resolveOwners(graphKey, object);
    const dependentKeys = this.graph.dependentsOf(object.metadata.uid);
    const dependents = dependentKeys.map((key) => this.getObject(key)).filter((dependent) => dependent !== undefined);
    const decision = planGarbageCollection(object, owners, dependents, ({ metadata }) =>
      this.foregroundDeletions.has(metadata.uid),
    );
    if (decision.do === "nothing") return;
    await this.applyDecision(graphKey, object, decision, dependentKeys).catch(ignoreErrors(isNotFound));
  }

  /** Records in the journal why an object was collected, unless it is a routine dependent such as a Job's pod. */
  private recordDeletion({ resource, namespace, name }: GraphKey, { metadata }: ApiObject): void {
    const kind = this.monitors.get(resource)?.resource.kind ?? resource;
    const ref = metadata.ownerReferences?.find((owner) => !isRoutineDependent(kind, owner));
    if (!ref) return;
    const candidates = this.monitorsByKind.get(ownerKindKey(ref))?.informer.list() ?? [];
    this.ctx.journal.garbageCollected.add({ kind, namespace, name, ...explainLostOwner(ref, namespace, candidates) });
  }

  private async applyDecision(
    graphKey: GraphKey,
    object: ApiObject,
    decision: GarbageDecision,
    dependents: readonly GraphKey[],
  ): Promise<void> {
    switch (decision.do) {
      case "orphan dependents":
        await Promise.all(dependents.map((key) => this.dropReferences(key, [object.metadata.uid ?? ""])));
        return this.dropFinalizer(graphKey, object, ORPHAN_FINALIZER);
      case "wait for dependents":
        for (const key of dependents) {
          const dependent = this.getObject(key);
          // Terminating dependents are left alone, or the members of a cycle would queue each other forever.
          if (dependent && !dependent.metadata.deletionTimestamp && blocksDeletionOf(dependent, object))
            this.enqueue(key);
        }
        return;
      case "drop finalizer":
        return this.dropFinalizer(graphKey, object, FOREGROUND_FINALIZER);
      case "drop references":
        return this.dropReferences(graphKey, decision.uids, object.metadata.uid);
      case "unblock owners":
        await this.unblockOwners(graphKey);
        if (sameReferences(this.getObject(graphKey)?.metadata.ownerReferences, object.metadata.ownerReferences))
          return this.applyDecision(graphKey, object, { do: "delete", policy: "Foreground" }, dependents);
        // Upstream's deletion conflicts with the changed references. By its retry, the owners have usually gone ahead.
        await Promise.all(this.findWaitingOwners(object).map((key) => this.reconcile(key)));
        return this.enqueue(graphKey);
      case "delete":
        await this.delete(graphKey, object, decision.policy);
        return this.recordDeletion(graphKey, object);
      default:
    }
  }

  private clientFor(graphKey: GraphKey) {
    return this.client.resource((this.monitors.get(graphKey.resource) as ResourceMonitor).resource);
  }

  /** Applies `change` to the stored object. If `uid` is given, an object with another UID is left alone. */
  private async modifyObject(
    graphKey: GraphKey,
    uid: string | undefined,
    change: (object: ApiObject) => ApiObject | undefined,
  ): Promise<void> {
    await this.clientFor(graphKey)
      .modify(graphKey.namespace, graphKey.name, (object) =>
        uid === undefined || object.metadata.uid === uid ? change(object) : undefined,
      )
      .catch(ignoreErrors(isNotFound));
  }

  /** Removes the references to the owners in `ownerUids`. `expectedUid` is the UID of the dependent itself. */
  private dropReferences(graphKey: GraphKey, ownerUids: readonly string[], expectedUid?: string): Promise<void> {
    return this.modifyObject(graphKey, expectedUid, (object) => {
      const kept = (object.metadata.ownerReferences ?? []).filter((owner) => !ownerUids.includes(owner.uid));
      if (kept.length === (object.metadata.ownerReferences ?? []).length) return undefined;
      const { ownerReferences: _, ...metadata } = object.metadata;
      return { ...object, metadata: kept.length > 0 ? { ...metadata, ownerReferences: kept } : metadata };
    });
  }

  private dropFinalizer(graphKey: GraphKey, { metadata: { uid } }: ApiObject, finalizer: string): Promise<void> {
    return this.modifyObject(graphKey, uid, (object) => {
      const kept = (object.metadata.finalizers ?? []).filter((f) => f !== finalizer);
      if (kept.length === (object.metadata.finalizers ?? []).length) return undefined;
      const { finalizers: _, ...metadata } = object.metadata;
      return { ...object, metadata: kept.length > 0 ? { ...metadata, finalizers: kept } : metadata };
    });
  }

  /**
   * Sets `blockOwnerDeletion` to false in the object's owner references. A custom object also gets the field where it was
   * absent. Source: patch.go unblockOwnerReferencesJSONMergePatch.
   */
  private unblockOwners(graphKey: GraphKey): Promise<void> {
    const isCustom = !KINDS.some((kind) => groupResourceKey(kind) === graphKey.resource);
    const needsChange = (ref: OwnerReference): boolean => ref.blockOwnerDeletion ?? isCustom;
    return this.modifyObject(graphKey, undefined, (object) => {
      const refs = object.metadata.ownerReferences ?? [];
      if (!refs.some(needsChange)) return undefined;
      const ownerReferences = refs.map((owner) =>
        needsChange(owner) ? { ...owner, blockOwnerDeletion: false } : owner,
      );
      return { ...object, metadata: { ...object.metadata, ownerReferences } };
    });
  }

  /**
   * Deletes an object, with its resourceVersion as a precondition. If the object has changed but still has the same
   * owner references, it is deleted anyway. Source: operations.go deleteObject.
   */
  private async delete(
    graphKey: GraphKey,
    object: ApiObject,
    propagationPolicy: "Background" | "Foreground" | "Orphan",
  ): Promise<void> {
    const { uid, resourceVersion } = object.metadata;
    const resource = this.clientFor(graphKey);
    try {
      await resource.delete(graphKey.namespace, graphKey.name, {
        propagationPolicy,
        preconditions: { uid, ...(resourceVersion ? { resourceVersion } : {}) },
      });
    } catch (error) {
      if (!isConflict(error)) throw error;
      const current = this.getObject(graphKey);
      if (current?.metadata.uid !== uid) return;
      if (!sameReferences(current?.metadata.ownerReferences, object.metadata.ownerReferences)) throw error;
      await resource.delete(graphKey.namespace, graphKey.name, { propagationPolicy, preconditions: { uid } });
    }
  }

  private isOwnerInOtherNamespace(ref: OwnerReference, namespace: string): boolean {
    const monitor = this.monitorsByKind.get(ownerKindKey(ref));
    if (!monitor?.resource.namespaced) return false;
    return monitor.informer.list().some(({ metadata }) => metadata.uid === ref.uid && metadata.namespace !== namespace);
  }

  /**
   * Records an Event about an owner that exists, but not in the dependent's namespace. Source: graph_builder.go
   * reportInvalidNamespaceOwnerRef.
   */
  private reportCrossNamespaceOwners(graphKey: GraphKey, object: ApiObject, refs: readonly OwnerReference[]): void {
    for (const ref of refs) {
      if (!this.isOwnerInOtherNamespace(ref, graphKey.namespace)) continue;
      const { group, version, kind } = (this.monitors.get(graphKey.resource) as ResourceMonitor).resource;
      const involvedObject = object.kind
        ? object
        : { apiVersion: group ? `${group}/${version}` : version, kind, ...object };
      this.recorder.event(
        involvedObject,
        "Warning",
        "OwnerRefInvalidNamespace",
        invalidNamespaceMessage(ref, graphKey.namespace),
      );
    }
  }
}
