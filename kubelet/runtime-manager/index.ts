/**
 * Knows which containers run on the nodes, and starts and stops them. Source:
 * pkg/kubelet/kuberuntime/kuberuntime_manager.go.
 */

import type { Volume } from "../../api/kinds/schema/api/core.v1.js";
import { PODS, type Pod } from "../../client/api.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import type { ProgramOptions } from "../containers/drivers/options.js";
import { findStorageExcess } from "../containers/ephemeral-storage.js";
import { Runner } from "../containers/runner.js";
import type { KubeletEnvironment } from "../launch-config/pod-environment.js";
import { createRuntimeHelper, type RuntimeHelperOptions } from "../launch-config/runtime-helper.js";
import { listVolumeSources } from "../launch-config/start.js";
import { validateHostname } from "../network/hostname.js";
import type { Behaviour } from "../placeholder/behaviour.js";
import type { PodEvent } from "../pod/events.js";
import { allContainers, type PodRecord } from "../pod/records.js";
import type { ConfigKind, ConfigObject } from "../pod/start-inputs.js";
import type { ProbePauses } from "../prober/pauses.js";
import { ProbeSender, takeMissedProbes } from "../prober/sender.js";
import { applyCheckpoint } from "../restore/apply.js";
import { capturePods } from "../restore/capture.js";
import type { ContainersCheckpoint } from "../restore/checkpoint.js";
import { RealRestore } from "../restore/real/tracker.js";
import { recoverPodRecord } from "../restore/recover.js";
import { prepareResume, recoverRealContainer } from "../restore/resume.js";
import { validateEnvironment } from "../volume-manager/config.js";
import { validateSandboxUser } from "./sandbox.js";
import { validateSeccompProfile } from "./seccomp.js";
import type { RuntimeServices } from "./view.js";

export interface RuntimeManagerOptions extends RuntimeHelperOptions {
  /**
   * What is needed to run programs in containers. `environment` has the cluster's DNS settings, folders and tokens. If
   * absent, no programs run.
   */
  readonly programRuntime?: ProgramOptions & {
    readonly environment: KubeletEnvironment;
    /** Makes probes wait while real processes are paused for a copy. */
    readonly probePauses?: ProbePauses | undefined;
  };
  /** Returns the rules that predict how containers behave on a node, such as when they exit. */
  behaviourOn(node: string): Behaviour;
  /** What the containers had before the fork or restore from which they resume. */
  readonly inherited?: ContainersCheckpoint | undefined;
  /** Default: every node is. */
  isNodeOnline?(name: string): boolean;
  /** Called for each pod that the kubelet sees for the first time, including after a restart. */
  onRecovered(pod: Pod, podRecord: PodRecord): void;
  /** Called when a program changes something that requires a sync of the pod. */
  onChange(podRecord: PodRecord): void;
  recordEvents(podRecord: PodRecord, events: readonly PodEvent[]): void;
}

export interface RuntimeManager extends RunningController, RuntimeServices {
  /** Runs programs in the containers; undefined if no programs run. */
  readonly runner: Runner | undefined;
  readonly probeSender?: ProbeSender | undefined;
  /** Undefined unless the cluster has real images. */
  readonly realRestore?: RealRestore | undefined;
  /** The runtime of a pod, which is created on the first call. */
  getOrCreate(pod: Pod): PodRecord;
  find(uid: string): PodRecord | undefined;
  list(): Iterable<PodRecord>;
  /** Collects what the containers of a fork or a snapshot must keep. */
  captureContainers(): ContainersCheckpoint;
  /** Lets the volumes of these pods keep the files of a ConfigMap or Secret that has just been deleted. */
  keepMounted(pods: readonly Pod[], kind: ConfigKind, deleted: ConfigObject): void;
  /** Releases everything that a deleted pod holds. */
  forget(pod: Pod): void;
}

/** Removes the logs of pods that were deleted while no kubelet ran. Source: kuberuntime_gc.go evictPodLogsDirectories. */
function removeOrphanedLogs({ informers }: ControllerContext, { logs }: ProgramOptions): void {
  const pods = informers.informer<Pod>(PODS);
  for (const uid of logs.listOrphans(() => pods.list().map(({ metadata }) => metadata.uid ?? ""))) logs.forget(uid);
}

export function createRuntimeManager(ctx: ControllerContext, options: RuntimeManagerOptions): RuntimeManager {
  const { network, programRuntime: programs, configLookup, onChange, recordEvents } = options;
  const helper = createRuntimeHelper(ctx, options, programs?.environment);
  if (programs) removeOrphanedLogs(ctx, programs);
  /** Pod runtimes, by pod UID. */
  const podRecords = new Map<string, PodRecord>();
  const find = (uid: string): PodRecord | undefined => podRecords.get(uid);
  /** The inherited pods that have no record yet. */
  const unseen = new Map(options.inherited?.pods);
  const runner =
    programs &&
    new Runner({
      ...programs,
      helper,
      clock: ctx.clock,
      activity: ctx.activity,
      kubernetesVersion: ctx.release.version,
      pods: () => podRecords.values(),
      find,
      takeMissedProbes,
      onChange,
      recordEvents,
    });

  const realRestore =
    programs?.realRuntime &&
    new RealRestore({
      pods: ctx.informers.informer<Pod>(PODS),
      folders: programs.environment.folders,
      hasRealContainer: (pod) =>
        [...(pod.spec.initContainers ?? []), ...pod.spec.containers].some((spec) =>
          programs.realImagesFor?.(pod, spec),
        ),
      isNodeOnline: (name) => options.isNodeOnline?.(name) ?? true,
      find,
      onChange,
      recordEvents,
    });

  return {
    runner,
    probeSender: runner && new ProbeSender(runner, programs.probePauses),
    realRestore,
    getOrCreate(pod) {
      const uid = pod.metadata.uid ?? "";
      const existing = podRecords.get(uid);
      if (existing) return existing;
      const podRecord = recoverPodRecord(pod, ctx.clock.now());
      const saved = unseen.get(uid);
      unseen.delete(uid);
      if (saved) applyCheckpoint(podRecord, saved, ctx.clock.now());
      if (saved?.tokens) helper.tokens.inherit(uid, saved.tokens);
      options.onRecovered(pod, podRecord);
      for (const container of allContainers(podRecord)) {
        const realRuntime = programs?.realImagesFor?.(pod, container.spec);
        if (realRuntime) recoverRealContainer(pod, container, realRuntime);
      }
      podRecords.set(uid, podRecord);
      if (podRecord.sandbox)
        prepareResume(pod, podRecord, options.behaviourOn(podRecord.node), runner, ctx.clock.now());
      realRestore?.adopt(podRecord);
      return podRecord;
    },
    find,
    list: () => podRecords.values(),
    captureContainers: () => ({
      pods: capturePods(podRecords.values(), unseen, helper.tokens.byPod, helper.captureMounted, ctx.clock.now()),
      config: options.history?.capture(podRecords.values(), configLookup),
    }),
    keepMounted(pods, kind, deleted) {
      const { name } = deleted.metadata;
      const isSource = (volume: Volume): boolean =>
        [...listVolumeSources(volume)].some((source) => source[0] === kind && source[1] === name);
      for (const { metadata, spec } of pods) {
        const podRecord = spec.volumes?.some(isSource) && find(metadata.uid ?? "");
        if (podRecord)
          podRecord.lastMounted = helper.captureMounted(podRecord, new Map([[`${kind}/${name}`, deleted]]));
      }
    },
    checkSandbox: (pod) =>
      validateHostname(pod, programs?.environment.dns.domain ?? "cluster.local") ?? validateSandboxUser(pod),
    checkEnvironment: (pod, container) =>
      validateEnvironment(pod, container.spec, configLookup(pod.metadata.namespace ?? "", pod.spec.nodeName)) ??
      helper.validateStart(pod, container),
    checkCreation(pod, container) {
      if (!programs) return undefined;
      const existsOnNode = (path: string): boolean =>
        programs.environment.folders.fileKindOnNode(pod.spec.nodeName ?? "", path) !== undefined;
      const unsupported = programs.realImagesFor?.(pod, container.spec)?.checkSupport(pod, container.spec);
      return unsupported ?? validateSeccompProfile(pod, container.spec, existsOnNode);
    },
    prepareMounts: (pod, podRecord, container) => programs && helper.prepareMounts(pod, podRecord, container, programs),
    checkDiskUsage: (pod, podRecord) => programs && findStorageExcess(pod, podRecord, programs),
    allocateAddress: ({ metadata: { uid = "" }, spec: { nodeName = "", hostNetwork } }) =>
      hostNetwork ? network.nodeIP(nodeName) : network.allocate(nodeName, uid),
    forget(pod) {
      const { uid = "" } = pod.metadata;
      const podRecord = podRecords.get(uid);
      if (podRecord) runner?.forget(podRecord);
      // After a restart, a pod whose node is gone or stopped has logs, but no runtime.
      else if (pod.spec?.nodeName) programs?.logs.forget(uid);
      helper.forget(pod);
      realRestore?.forget(uid);
      podRecords.delete(uid);
      unseen.delete(uid);
      network.release(uid);
    },
    stop() {
      realRestore?.stop();
      runner?.stopAll();
      podRecords.clear();
      helper.stop();
    },
  };
}
