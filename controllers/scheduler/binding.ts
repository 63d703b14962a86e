/**
 * Binds a pod to its chosen node: volumes first, then the pod. Source: pkg/scheduler bindingCycle, volumebinding
 * BindPodVolumes.
 */

import type { Binding } from "../../api/kinds/schema/api/core.v1.js";
import {
  keyOf,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PODS,
  type Pod,
} from "../../client/api.js";
import type { Client } from "../../client/client.js";
import type { Timer } from "../../client/component/types.js";
import type { ControllerContext } from "../../client/controller/types.js";
import { errorMessage } from "../../client/errors.js";
import type { EventSeriesRecorder } from "../../client/events/series.js";
import { RESOURCE_CLAIMS } from "../../client/helpers/resource-claims.js";
import { annotation, SELECTED_NODE_ANNOTATION } from "../volume/api.js";
import { volumeFitsNode } from "../volume/match.js";
import { createWriter, type VolumeWriter } from "../volume/write.js";
import type { SchedulingChoice } from "./filters.js";
import { claimReadiness, hasBindingConditions, READY_WITHIN_MS } from "./readiness.js";
import { DeviceReservations } from "./reservations.js";
import { isFullyBound, type VolumeChoice } from "./volumes.js";

/** The default bind timeout of the VolumeBinding plugin. */
const VOLUME_TIMEOUT = { ms: 600_000, message: "binding volumes: context deadline exceeded" };

interface BindingWaiter {
  /** Evaluates the condition that the binding is waiting for, and ends the wait if it is met or has failed. */
  check(): void;
}

export class BindingCycle {
  private readonly volumeWriter: VolumeWriter;
  readonly reservations: DeviceReservations;
  /** The waiting bindings, by the keys of their claims and the name of their node. A change rechecks them. */
  private readonly waiters = new Map<string, Set<BindingWaiter>>();
  private readonly timers = new Set<Timer>();
  /** Maps the UID of each pod that is waiting for volumes or devices to a function that cancels the wait. */
  private readonly cancelByPodUid = new Map<string, (error: Error) => void>();

  constructor(
    private readonly ctx: ControllerContext,
    private readonly client: Client,
    private readonly events: EventSeriesRecorder,
  ) {
    this.volumeWriter = createWriter(client);
    this.reservations = new DeviceReservations(client, () => ctx.clock.now());
  }

  /** Abandons all pending bindings. After a restart, they resume from the stored state. */
  stop(): void {
    for (const timer of this.timers) this.ctx.clock.clearTimeout(timer);
    this.timers.clear();
    this.waiters.clear();
    this.cancelByPodUid.clear();
  }

  /**
   * Rechecks the bindings that depend on a node, a PersistentVolumeClaim or a ResourceClaim. Call this after a change
   * to the object, or to a volume or pod that refers to it. A node's key is its name.
   */
  recheck(key: string): void {
    for (const waiter of this.waiters.get(key) ?? []) waiter.check();
  }

  /**
   * Fails a pod's pending wait for volumes or devices with the message `cause`. Returns false if the pod was not
   * waiting.
   */
  cancel(pod: Pod, cause: string): boolean {
    const cancel = this.cancelByPodUid.get(pod.metadata.uid ?? "");
    cancel?.(new Error(cause));
    return cancel !== undefined;
  }

  /**
   * Binds the pod's volumes, reserves its devices, and then binds the pod. On failure, the error's message is meant for
   * the pod's condition. Time spent waiting for volumes or devices does not count as cluster activity.
   */
  async run(pod: Pod, node: string, choice: SchedulingChoice): Promise<void> {
    if (choice.bindings.length || choice.provisions.length) {
      await this.nominate(pod, node);
      try {
        await this.bindVolumes(pod, node, choice);
      } catch (error) {
        throw new Error(`running PreBind plugin "VolumeBinding": ${errorMessage(error)}`, { cause: error });
      }
    }
    if (choice.devices) {
      try {
        const claimNames = await this.reservations.reserve(pod, choice.devices);
        await this.awaitDevices(pod, node, claimNames);
      } catch (error) {
        throw new Error(`running PreBind plugin "DynamicResources": ${errorMessage(error)}`, { cause: error });
      }
    }

    const { namespace = "", name = "", uid } = pod.metadata;
    try {
      const binding: Binding = {
        apiVersion: "v1",
        kind: "Binding",
        metadata: { namespace, name, uid },
        target: { kind: "Node", name: node },
      };
      await this.client.resource(PODS).createSubresource(namespace, name, "binding", binding);
    } catch (error) {
      throw new Error(`binding rejected: running Bind plugin "DefaultBinder": ${errorMessage(error)}`, {
        cause: error,
      });
    }
  }

  /**
   * Sets `status.nominatedNodeName`. Binding volumes can take a while, and other components, such as an autoscaler, can
   * see the chosen node in the meantime.
   */
  private async nominate(pod: Pod, node: string): Promise<void> {
    await this.client
      .resource(PODS)
      .modify(
        pod.metadata.namespace ?? "",
        pod.metadata.name ?? "",
        (latest) =>
          latest.spec.nodeName || latest.status?.nominatedNodeName === node
            ? undefined
            : { ...latest, status: { ...latest.status, nominatedNodeName: node } },
        { subresource: "status" },
      );
  }

  /** Waits until the binding conditions of the devices are met. */
  private async awaitDevices(pod: Pod, node: string, claimNames: readonly string[]): Promise<void> {
    const { namespace = "", name: podName = "", uid = "" } = pod.metadata;
    const { informers } = this.ctx;
    const claimOf = (name: string) => informers.informer(RESOURCE_CLAIMS).get(namespace, name);
    const pendingClaimNames = claimNames.filter((name) => {
      const claim = claimOf(name);
      return claim !== undefined && hasBindingConditions(claim);
    });
    if (pendingClaimNames.length === 0) return;
    this.events(
      pod,
      "Normal",
      "BindingConditionsPending",
      "Scheduling",
      `waiting for binding conditions for device on node ${node}`,
    );

    const areReady = (): boolean => {
      if (informers.informer(PODS).get(namespace, podName)?.metadata.uid !== uid)
        throw new Error(`pod "${podName}" not found`);
      return pendingClaimNames.every((name) => {
        const claim = claimOf(name);
        if (!claim) throw new Error(`resourceclaim "${name}" not found`);
        const readiness = claimReadiness(claim);
        if (typeof readiness === "string") throw new Error(readiness);
        return readiness;
      });
    };
    const claimKeys = pendingClaimNames.map((name) => `${namespace}/${name}`);
    await this.waitUntil(uid, claimKeys, areReady, {
      ms: READY_WITHIN_MS,
      message: "device binding timeout: context deadline exceeded",
    });
  }

  private async bindVolumes(pod: Pod, node: string, choice: VolumeChoice): Promise<void> {
    for (const { claim, volume } of choice.bindings) await this.volumeWriter.bindVolume(volume, claim);
    for (const claim of choice.provisions)
      await this.volumeWriter.updateClaim(claim, (latest) =>
        annotation(latest, SELECTED_NODE_ANNOTATION) === node
          ? undefined
          : {
              ...latest,
              metadata: {
                ...latest.metadata,
                annotations: { ...latest.metadata.annotations, [SELECTED_NODE_ANNOTATION]: node },
              },
            },
      );
    const claimKeys = [...choice.bindings.map(({ claim }) => keyOf(claim)), ...choice.provisions.map(keyOf)];
    await this.waitUntil(pod.metadata.uid ?? "", [node, ...claimKeys], () => this.areClaimsBound(pod, node, choice));
  }

  /** Whether all claims in `choice` are bound. Throws if the binding can no longer succeed. */
  private areClaimsBound(pod: Pod, node: string, choice: VolumeChoice): boolean {
    const { namespace = "", name = "", uid } = pod.metadata;
    if (!this.ctx.informers.informer(NODES).get("", node))
      throw new Error(`binding volumes: failed to get node "${node}": node "${node}" not found`);
    if (this.ctx.informers.informer(PODS).get(namespace, name)?.metadata.uid !== uid)
      throw new Error(`binding volumes: pod does not exist any more: pod "${name}" not found`);
    const currentClaims = [
      ...choice.bindings.map(({ claim, volume }) => this.verifyVolumeBinding(namespace, claim, volume, node)),
      ...choice.provisions.map((claim) => this.verifyProvisioning(namespace, claim, node)),
    ];
    return currentClaims.every(isFullyBound);
  }

  /** Throws if the claim can no longer be bound to the existing volume. Otherwise returns the current claim. */
  private verifyVolumeBinding(
    namespace: string,
    claim: PersistentVolumeClaim,
    volume: PersistentVolume,
    node: string,
  ): PersistentVolumeClaim {
    const { informers } = this.ctx;
    const currentVolume = informers.informer(PERSISTENT_VOLUMES).get("", volume.metadata.name ?? "");
    if (!currentVolume)
      throw new Error(
        `binding volumes: failed to check binding: could not find v1.PersistentVolume "${volume.metadata.name}"`,
      );
    this.verifyNodeAffinity(currentVolume, node);
    if (!currentVolume.spec.claimRef?.uid)
      throw new Error(`binding volumes: ClaimRef got reset for pv "${volume.metadata.name}"`);

    const currentClaim = informers.informer(PERSISTENT_VOLUME_CLAIMS).get(namespace, claim.metadata.name ?? "");
    if (!currentClaim)
      throw new Error(
        `binding volumes: failed to check binding: could not find v1.PersistentVolumeClaim "${keyOf(claim)}"`,
      );
    return currentClaim;
  }

  /** Throws if the claim can no longer get a new volume on the node. Otherwise returns the current claim. */
  private verifyProvisioning(namespace: string, claim: PersistentVolumeClaim, node: string): PersistentVolumeClaim {
    const { informers } = this.ctx;
    const current = informers.informer(PERSISTENT_VOLUME_CLAIMS).get(namespace, claim.metadata.name ?? "");
    if (!current)
      throw new Error(
        `binding volumes: failed to check provisioning pvc: could not find v1.PersistentVolumeClaim "${keyOf(claim)}"`,
      );
    if (!current.metadata.annotations)
      throw new Error(`binding volumes: selectedNode annotation reset for PVC "${claim.metadata.name}"`);
    if (annotation(current, SELECTED_NODE_ANNOTATION) !== node)
      throw new Error(`binding volumes: provisioning failed for PVC "${claim.metadata.name}"`);

    // Recheck node affinity, because a cloned volume inherits the topology of its source.
    const { volumeName } = current.spec;
    const provisioned = volumeName ? informers.informer(PERSISTENT_VOLUMES).get("", volumeName) : undefined;
    if (provisioned) this.verifyNodeAffinity(provisioned, node);
    return current;
  }

  private verifyNodeAffinity(volume: PersistentVolume, node: string): void {
    if (!volumeFitsNode(volume, this.ctx.informers.informer(NODES).get("", node)?.metadata.labels ?? {}))
      throw new Error(
        `binding volumes: pv "${volume.metadata.name}" node affinity doesn't match node "${node}": no matching NodeSelectorTerms`,
      );
  }

  /**
   * Resolves once `condition` is true, rechecking it whenever an object in `keys` changes. Rejects if `condition`
   * throws, or on timeout or cancellation.
   */
  private waitUntil(
    uid: string,
    keys: readonly string[],
    condition: () => boolean,
    timeout = VOLUME_TIMEOUT,
  ): Promise<void> {
    const { activity, clock } = this.ctx;
    return new Promise((resolve, reject) => {
      let timer: Timer;
      let hasEnded = false;
      const endWait = (finish: () => void): void => {
        if (hasEnded) return;
        hasEnded = true;
        clock.clearTimeout(timer);
        this.timers.delete(timer);
        this.cancelByPodUid.delete(uid);
        this.removeWaiter(waiter, keys);
        // Balances the `activity.end()` below.
        activity.begin();
        finish();
      };
      const waiter: BindingWaiter = {
        check() {
          try {
            if (condition()) endWait(resolve);
          } catch (error) {
            endWait(() => reject(error));
          }
        },
      };

      this.addWaiter(waiter, keys);
      this.cancelByPodUid.set(uid, (error) => endWait(() => reject(error)));
      timer = clock.setTimeout(() => endWait(() => reject(new Error(timeout.message))), timeout.ms);
      this.timers.add(timer);
      // Waiting does not count as activity, or `cluster.settle()` would hang on a missing provisioner.
      activity.end();
      waiter.check();
    });
  }

  private addWaiter(waiter: BindingWaiter, keys: readonly string[]): void {
    for (const key of keys) {
      const waiters = this.waiters.get(key) ?? new Set();
      waiters.add(waiter);
      this.waiters.set(key, waiters);
    }
  }

  private removeWaiter(waiter: BindingWaiter, keys: readonly string[]): void {
    for (const key of keys) {
      const waiters = this.waiters.get(key);
      waiters?.delete(waiter);
      if (waiters?.size === 0) this.waiters.delete(key);
    }
  }
}
