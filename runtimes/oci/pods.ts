/** The pods of one cluster that have real containers. Each keeps its sandbox until it ends. */
import type { Duplex } from "node:stream";
import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import { PODS, type Pod } from "../../client/api.js";
import { isAddon } from "../../client/helpers/addons.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import { createShutdownStack, type ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import type { Informers } from "../../client/index.js";
import type { Limiter } from "../../client/limiter.js";
import { UserError } from "../../client/user-error.js";
import type { Containers } from "../../containers/container.js";
import { isLoopback } from "../../containers/kernel/network.js";
import type { ContainerSpec } from "../../kubelet/runtime-manager/runtime.js";
import { matchesImage } from "../host/image-names.js";
import { type RunContainerState, recordConnection } from "../local/container.js";
import type { RunEnvironment } from "../local/launcher/environment.js";
import { readResolvConf } from "../local/launcher/plan.js";
import type { RealImagePods } from "../local/mapped-images.js";
import type { RunContainer } from "../local/messages.js";
import { ImageContainer } from "./container.js";
import type { ImageHost } from "./host.js";
import { openSandbox, type PodSandbox } from "./sandbox.js";
import type { PodmanStore } from "./store.js";
import { checkSupport, listIgnoredFields } from "./support.js";

/** What a cluster shares with its forks. */
export interface ImageRuntime {
  readonly names: readonly string[];
  readonly host: ImageHost;
  readonly store: PodmanStore;
  readonly userNamespacePid: number;
}

interface RealPod {
  readonly sandbox: Promise<PodSandbox>;
  readonly cleanup: ShutdownStack;
  readonly members: Set<RunContainerState>;
}

const containerOf = ({ config }: RunContainerState): ImageContainer => config.standIn?.real as ImageContainer;

export class RealPods implements RealImagePods {
  private readonly pods = new Map<string | undefined, RealPod>();
  private readonly closing = new Set<Promise<unknown>>();
  private stopWatching: (() => void) | undefined;
  readonly store: PodmanStore;

  constructor(
    private readonly runtime: ImageRuntime,
    private readonly informers: Informers,
    private readonly network: Pick<Containers, "dial" | "connect">,
  ) {
    this.store = runtime.store;
  }

  matches(pod: Pod, image: string): boolean {
    return !isAddon(pod) && matchesImage(this.runtime.names, image);
  }

  checkSupport(pod: Pod, container: Container): string | undefined {
    return checkSupport(this.runtime.host, pod, container);
  }

  createContainer(pod: Pod, container: Container): ImageContainer {
    return new ImageContainer(listIgnoredFields(pod, container));
  }

  async prepare(container: RunContainer, state: RunContainerState, outsidePause: Limiter): Promise<RunEnvironment> {
    const { pod, config } = state;
    // A resumed container has not passed the kubelet's check.
    const unsupported = this.checkSupport(pod, state.container);
    if (unsupported) throw new UserError(unsupported);
    const image = await this.store.findAgain(config.imageId ?? config.image, config.image);
    if (!image) throw new UserError(`${config.image} is no longer in Podman's store`);

    const realPod = this.pods.get(pod.metadata.uid) ?? this.open(pod, container);
    realPod.members.add(state);
    const leave = (): void => {
      realPod.members.delete(state);
      this.closeIfEnded(pod);
    };
    try {
      const [sandbox, imageRoot] = await Promise.all([realPod.sandbox, this.store.mount(image)]);
      const joinedPid = sandbox.pause?.pid ?? findTargetPid(realPod, state.container);
      const launch = { host: this.runtime.host, sandbox, image: image.config, imageRoot, joinedPid, outsidePause };
      const environment = await containerOf(state).prepare(container, state, launch);
      return { ...environment, close: () => environment.close().finally(leave) };
    } catch (error) {
      leave();
      throw error;
    }
  }

  private open({ metadata, spec }: Pod, { address, mounts }: RunContainer): RealPod {
    const onChange = (pod: Pod): void => this.closeIfEnded(pod);
    this.stopWatching ??= this.informers
      .informer<Pod>(PODS)
      .handle({ update: (_, old) => onChange(old), delete: onChange });
    const members = new Set<RunContainerState>();
    const cleanup = createShutdownStack();
    const connect = (host: string, port: number): Promise<Duplex> => {
      const connecting = isLoopback(host)
        ? this.network.connect(address, port)
        : this.network.dial(host, port, address);
      // Of several containers, it is not known which one has connected.
      return members.size === 1 ? recordConnection([...members][0], host, port, connecting) : connecting;
    };
    const traffic = {
      address,
      nameServer: readResolvConf(mounts).nameServer,
      sharesProcesses: spec.shareProcessNamespace === true,
      connect,
      queryDns: async (query: Buffer) => [...members].at(-1)?.process.machine.network.ask(query),
    };
    const realPod = {
      members,
      cleanup,
      sandbox: openSandbox(this.runtime.host, this.runtime.userNamespacePid, traffic, cleanup),
    };
    this.pods.set(metadata.uid, realPod);
    // The next container tries again.
    realPod.sandbox.catch(() => this.close(metadata.uid));
    return realPod;
  }

  private closeIfEnded({ metadata: { namespace = "", name = "", uid } }: Pod): void {
    if (this.pods.get(uid)?.members.size !== 0) return;
    const current = this.informers.informer<Pod>(PODS).get(namespace, name);
    if (!current || current.metadata.uid !== uid || isPodTerminal(current)) this.close(uid);
  }

  private close(uid: string | undefined): void {
    const realPod = this.pods.get(uid);
    if (!realPod) return;
    this.pods.delete(uid);
    const closing = Promise.allSettled([realPod.sandbox.finally(() => realPod.cleanup.unwind())]);
    this.closing.add(closing);
    void closing.then(() => this.closing.delete(closing));
  }

  async closeAll(): Promise<void> {
    this.stopWatching?.();
    this.stopWatching = undefined;
    for (const uid of this.pods.keys()) this.close(uid);
    await Promise.all(this.closing);
  }
}

/** An ephemeral container sees the processes of its target. */
function findTargetPid({ members }: RealPod, { targetContainerName }: ContainerSpec): number | undefined {
  if (!targetContainerName) return undefined;
  const target = [...members].find(({ container }) => container.name === targetContainerName);
  const pid = target && containerOf(target).main?.innerPid;
  if (!pid) throw new UserError(`its target ${targetContainerName} does not run a real image`);
  return pid;
}
