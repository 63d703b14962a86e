/** One run of a container with a real image: its files, its main process and the commands that join it. */

import { appendFileSync, existsSync, mkdtempSync, readFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { taggedName } from "../../api/machinery/image-reference.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import type { Pod } from "../../client/api.js";
import type {
  ContainerCommand,
  NetworkAddress,
  ProcessSample,
  ProcessSession,
  ProcessStreams,
  ShutdownTerms,
  Signal,
  WindowSize,
} from "../../containers/contract/index.js";
import { signalIfAlive } from "../../host/processes/kill-group.js";
import { UserError } from "../../host/user-error.js";
import { computeLimits } from "../../kubelet/launch-config/limits.js";
import type { ContainerUser, RealContainer, RealContainerRequest } from "../../kubelet/pod/real-runtime.js";
import { SystemError } from "../../simulation/errors.js";
import { ANY_ADDRESS } from "../../simulation/kernel/network/virtual-network.js";
import { runCommand } from "../common/commands.js";
import type { PlannedMount } from "../common/description.js";
import { readTerminationMessage } from "../common/files.js";
import { listTrees, sampleProcesses, suspendProcesses } from "../common/process-tree.js";
import type { StoppingContainer } from "../common/shutdown.js";
import { listStoredVolumes, placeVolumes, toVolumeMount, updateVolume, type VolumeMount } from "../common/volumes.js";
import { writeBundle } from "./bundle.js";
import { ContainerCgroup } from "./cgroups/container.js";
import { removeCgroup } from "./cgroups/files.js";
import type { RuntimeContext } from "./context.js";
import { describeImage } from "./describe.js";
import { shareEtcFiles } from "./etc-files.js";
import { connectCommand } from "./exec.js";
import { Freezer } from "./freezer.js";
import { findRun, keepForNextRun, planImageVolumes } from "./image-volumes.js";
import { mountVolumeImages } from "./mounted-images.js";
import type { PodAttachment } from "./network/index.js";
import { readListeners } from "./network/listeners.js";
import type { PodMember, RealPod } from "./pod.js";
import { makeMountsPrivate } from "./private-mounts.js";
import { Runc, type RuncProcess } from "./runc.js";
import type { SandboxSetup, SetupClient } from "./sandbox-setup.js";
import { exceedsNodeLimit, hasLimitedSharedMemory } from "./shared-memory.js";
import { readReaction, type SignalDisposition, toSignalNumber } from "./signals.js";
import type { ImageConfig, MountedImage } from "./store.js";
import { ContainerStreams } from "./streams.js";
import { checkIds } from "./support.js";

const REAL_OWNERS = { hasRealOwners: true };
const EXIT_POLL_MS = 200;
const KILL_POLL_MS = 10;
/**
 * If a signal to all processes has ended a container, the kubelet learns of the exit only after this delay. The same
 * signal is about to stop the kubelet.
 */
const SIGNALLED_EXIT_DELAY_MS = 10_000;
/** How often the generated volumes are updated, and the image is checked. */
const POLL_MS = 1000;

interface Launched {
  readonly runc: Runc;
  readonly network: PodAttachment;
  readonly main: RuncProcess;
  readonly bundle: string;
  readonly sharedMemory: string;
  /** The container's image and its image volumes. */
  readonly images: readonly MountedImage[];
  readonly user: ContainerUser;
  readonly stopSignal: number;
  readonly sharesProcesses: boolean;
}

/** Without a PID namespace of its own or a cgroup, a container's processes are known only by the files that they have mounted. */
const hasMounted = (pid: number, bundle: string): boolean =>
  unlessThrows(() =>
    readFileSync(`/proc/${pid}/mountinfo`, "latin1").includes(`/${path.basename(bundle)}/termination-log `),
  ) ?? false;

export class OciContainer implements RealContainer, PodMember, StoppingContainer {
  readonly exited: Promise<number>;
  isOomKilled = false;
  cgroup: ContainerCgroup | undefined;
  readonly leaders = new Set<number>();
  isImageRemoved = false;
  startedAt: number | undefined;
  terms: ShutdownTerms | undefined;
  private readonly streams: ContainerStreams;
  private readonly mounts: VolumeMount[];
  private readonly killing = new AbortController();
  /**
   * The launch, which `exec` awaits, because a hook or a client may send a command before the container runs. Resolves
   * to undefined if the container never starts.
   */
  private readonly launching: Promise<Launched | undefined>;
  /** The commands that `exec` has started, and that are still running. */
  private readonly commands = new Set<RuncProcess>();
  private readonly freezer: Freezer;
  /** Set by `powerOff`. */
  private unplugged: Promise<unknown> | undefined;
  private launched: Launched | undefined;
  private setup: SandboxSetup | undefined;
  private bundle: string | undefined;
  private hasImageVolumes = false;
  private hasExited = false;
  private terminationMessage: string | undefined;
  private isStopping = false;
  /** Whether the process handled or ignored its stop signal, as last seen before the signal was sent. */
  private stopReaction: SignalDisposition | undefined;

  /** The container starts once `admit` has resolved. With `isPrivate`, its writes to volumes are discarded. */
  constructor(
    readonly request: RealContainerRequest,
    private readonly pod: RealPod,
    private readonly context: RuntimeContext,
    admit: (container: OciContainer) => Promise<unknown>,
    private readonly isPrivate = false,
  ) {
    const { config } = request;
    this.freezer = new Freezer(context.pauses, () => this.suspend());
    this.streams = new ContainerStreams(config, context.clock);
    this.mounts = config.mounts.map((mount) => toVolumeMount(mount, context.containers.resolveMount(mount)));
    this.launching = admit(this)
      .then(() => this.launch())
      .catch(({ message }: Error) => void config.onLaunched?.(message));
    this.exited = this.launching.then(async (launched) => {
      const code = launched ? await this.supervise(launched) : SIGKILL_EXIT_CODE;
      this.hasExited = true;
      // Delay the exit. Otherwise the kubelet would restart the container with an empty VOLUME, or record that its pod
      // has ended.
      if (!this.terms && this.isSignalledFromOutside)
        await sleep(SIGNALLED_EXIT_DELAY_MS, undefined, { signal: this.killing.signal }).catch(() => {});
      this.isOomKilled = this.cgroup?.isOomKilled === true;
      this.terminationMessage = this.readTerminationMessage();
      if (code === 0 && request.isInit) await this.setup?.recordSuccess(this.asSetupClient());
      return code;
    });
  }

  get podName(): string {
    return this.request.config.pod ?? "";
  }

  get innerPid(): number | undefined {
    return this.isRunning ? this.launched?.main.innerPid : undefined;
  }

  get user(): ContainerUser | undefined {
    return this.launched?.user;
  }

  get awaitedInit(): string | undefined {
    const name = this.launched ? undefined : this.setup?.repeating;
    const isNeeded = this.request.completedInits.some(({ spec, mustRepeat }) => mustRepeat && spec.name === name);
    return isNeeded ? name : undefined;
  }

  get isKilled(): boolean {
    return this.killing.signal.aborted;
  }

  get isRunning(): boolean {
    return this.launched !== undefined && !this.hasExited && !this.isKilled;
  }

  get storedVolumes(): string[] {
    return listStoredVolumes(this.mounts);
  }

  get hasData(): boolean {
    return this.hasImageVolumes || this.mounts.some(({ kind, readOnly }) => kind === "folder" && !readOnly);
  }

  private async launch(): Promise<Launched> {
    const { pod, spec, config } = this.request;
    const { host, store, pauses } = this.context;
    const { signal } = this.killing;
    const name = taggedName(config.image);
    const stored = await store.findAgain(config.imageId ?? name, name);
    if (!stored) throw new UserError(`${name} is no longer in Podman's store`);
    signal.throwIfAborted();
    const [sandbox, image, volumeImages] = await Promise.all([
      this.pod.openSandbox(this.mounts),
      store.mount(stored),
      mountVolumeImages(store, this.request),
    ]);
    await Promise.all([sandbox.network.syncSiblingPorts(), sandbox.network.awaitRules()]);
    signal.throwIfAborted();
    // A private container is a repeated init container. It is part of the sandbox's setup, so it must not wait for that
    // setup.
    if (!this.isPrivate) this.setup = this.pod.setupOf(sandbox);
    await this.setup?.prepare(this.asSetupClient());
    signal.throwIfAborted();

    const bundle = mkdtempSync(path.join(sandbox.folder, "mockube-"));
    this.bundle = bundle;
    const volumes = [
      ...shareEtcFiles(this.context.containers, config, placeVolumes(bundle, this.mounts, REAL_OWNERS)),
      ...volumeImages,
    ];
    const description = describeImage({
      ...{ pod, container: spec, config, image: stored.config, imageRoot: image.folder, folder: bundle },
      volumes: [...(await this.prepareImageVolumes(stored.config, image.folder, volumes)), ...volumes],
      sharedMemory: sandbox.sharedMemory,
    });
    const problem = checkIds(host, description.user.uid, description.user.additionalGids);
    if (problem) throw new UserError(problem);
    const joinedPid = sandbox.pause?.pid ?? this.pod.findTargetPid(spec.targetContainerName);
    if (sandbox.cgroup) this.cgroup = new ContainerCgroup(path.join(sandbox.cgroup, path.basename(bundle)));
    const { mounts, fstab } = this.isPrivate
      ? makeMountsPrivate(bundle, description.mounts)
      : { mounts: description.mounts, fstab: "" };
    writeBundle(
      bundle,
      { ...description, mounts },
      {
        config,
        host,
        cgroup: this.cgroup,
        sysctlMounts: this.pod.sysctls.prepareMounts(config),
        imageRoot: image.folder,
        joinedPid,
        hasTerminal: spec.tty === true,
      },
    );
    if (fstab) appendFileSync(path.join(bundle, "fstab"), fstab);

    const runc = new Runc({
      host,
      pauses,
      bundle,
      holderPid: sandbox.holderPid,
      hasCgroup: this.cgroup !== undefined,
      leaders: this.leaders,
    });
    const terminal = spec.tty ? this.streams.terminalSize : undefined;
    const main = await runc.run({ terminal, hasInput: config.stdin === true }, signal);
    const stopSignal = toSignalNumber(spec.lifecycle?.stopSignal ?? stored.config.StopSignal ?? "");
    return {
      runc,
      network: sandbox.network,
      main,
      bundle,
      sharedMemory: sandbox.sharedMemory,
      images: [image, ...volumeImages.map((volume) => volume.image)],
      user: description.user,
      stopSignal,
      sharesProcesses: joinedPid !== undefined,
    };
  }

  private async prepareImageVolumes(
    image: ImageConfig,
    imageRoot: string,
    volumes: readonly PlannedMount[],
  ): Promise<PlannedMount[]> {
    const { restartCount } = this.request;
    const folder = this.imageVolumesFolder;
    const { mounts, command } = planImageVolumes({ folder, restartCount, image, imageRoot, volumes });
    this.hasImageVolumes = mounts.length > 0;
    if (mounts.every(({ source }) => existsSync(source))) return mounts;

    await this.runHostCommand(command, () =>
      this.context.containers.ensureVolumeSource({ kind: "folder", folder, mode: 0o700 }),
    );
    return mounts;
  }

  private get imageVolumesFolder(): string {
    return path.join(this.context.podFolder(this.pod.uid), `image-volumes-${this.request.spec.name}`);
  }

  keepImageVolumes(): void {
    try {
      keepForNextRun(this.imageVolumesFolder, this.request.restartCount);
    } catch (error) {
      this.warnOfLostVolumes(`they cannot be kept for its restart: ${(error as Error).message}`);
    }
  }

  reportLostImageVolumes(): void {
    if (findRun(this.imageVolumesFolder, this.request.restartCount))
      this.warnOfLostVolumes("it has failed to resume, and is not restarted");
  }

  private warnOfLostVolumes(cause: string): void {
    const { name } = this.request.spec;
    this.context.warn(
      `container ${name} of pod ${this.podName} has lost the files in its image's VOLUMEs, because ${cause}`,
    );
  }

  /** Runs a command that is paused and killed with the container. */
  private async runHostCommand(argv: readonly string[], prepare?: () => void): Promise<void> {
    const { host, pauses } = this.context;
    const { signal } = this.killing;
    await pauses.whenUnpaused(() => {
      signal.throwIfAborted();
      prepare?.();
      return runCommand([...host.endWithParent, ...argv], {
        ...host,
        signal,
        onSpawn: (pid) => this.leaders.add(pid),
      }).finally(() => this.leaders.clear());
    });
  }

  private asSetupClient(): SetupClient {
    return {
      request: this.request,
      signal: this.killing.signal,
      runHostCommand: (argv) => this.runHostCommand(argv),
      runPrivately: async (request, signal) => {
        const init = new OciContainer(request, this.pod, this.context, async () => {}, /* isPrivate */ true);
        signal.addEventListener("abort", () => init.kill());
        this.pod.members.add(init);
        const code = await init.exited;
        this.pod.members.delete(init);
        // The sandbox removes whatever is left.
        await init.removeFiles().catch(() => {});
        return code;
      },
    };
  }

  /** Returns the exit code of the main process. */
  private async supervise(launched: Launched): Promise<number> {
    const { main, bundle, sharesProcesses } = launched;
    this.launched = launched;
    this.startedAt = performance.now();
    this.request.config.onProcess?.(this);
    this.request.config.onLaunched?.();
    this.pod.watchPorts();

    const mainPid = main.findHostPid();
    // In a shared PID namespace, the container's other processes survive its main process, and runc waits for their
    // output.
    const killIfExited = (): void => void (main.findHostPid() || this.killRemaining(bundle, mainPid));
    const exitTimer = sharesProcesses ? setInterval(killIfExited, EXIT_POLL_MS) : undefined;
    const pollTimer = setInterval(() => this.poll(bundle), POLL_MS);
    const [code] = await Promise.all([main.exited, this.streams.connect(main)]);
    clearInterval(exitTimer);
    clearInterval(pollTimer);
    this.checkSharedMemory();
    // A container also outlives a shim that was killed. Its replacement must not become a second writer.
    while (this.killRemaining(bundle, mainPid)) await sleep(KILL_POLL_MS);
    return code;
  }

  /** Kills the container's remaining processes, and returns whether there were any. */
  private killRemaining(bundle: string, mainPid: number | undefined): boolean {
    const candidates = [...listTrees(mainPid ? [mainPid] : []), ...this.pod.listProcessIds()];
    const remaining = candidates.filter((pid) => hasMounted(pid, bundle));
    for (const pid of remaining) signalIfAlive(pid, "SIGKILL");
    return remaining.length > 0;
  }

  private poll(bundle: string): void {
    // The files come from the kubelet, which forgets a container once it is killed or handed over for a shutdown.
    if (this.terms || this.isKilled) return;
    this.checkImage();
    this.checkSharedMemory();
    this.cgroup?.sample();
    this.recordStopReaction();
    for (const [index, { source }] of this.request.config.mounts.entries()) {
      const placed = this.mounts[index];
      if (source.kind !== "files" || placed.kind !== "files") continue;
      try {
        const files = source.files();
        if (files === placed.files) continue;
        updateVolume(bundle, this.mounts, index, files, REAL_OWNERS);
        this.mounts[index] = { ...placed, files };
      } catch (error) {
        // As on a node, the container keeps the earlier files, and the update is tried again.
        const { code, message } = error as NodeJS.ErrnoException;
        this.context.warn(`the files in ${placed.path} of pod ${this.podName} cannot be updated: ${code ?? message}`);
      }
    }
  }

  private checkImage(): void {
    if (this.isImageRemoved || !this.launched?.images.some((image) => image.isRemoved())) return;
    this.isImageRemoved = true;
    this.request.onImageRemoved();
  }

  private checkSharedMemory(): void {
    const { launched, request } = this;
    if (launched && hasLimitedSharedMemory(request) && exceedsNodeLimit(launched.sharedMemory))
      request.onLargeSharedMemory?.();
  }

  /** Removes the container's bundle. Call this after the container has exited. */
  async removeFiles(): Promise<void> {
    if (this.bundle) await runCommand(["rm", "-rf", this.bundle], this.context.host);
    if (this.cgroup) await removeCgroup(this.cgroup.folder, this.context.host.log);
  }

  resize(pod: Pod, spec: Container): string | undefined {
    if (!this.cgroup || this.hasExited) return undefined;
    if (!this.launched) return `container "${spec.name}" is still starting`;
    try {
      this.cgroup.resize(spec.name, computeLimits(pod, spec, undefined));
      this.pod.applyLimits(pod);
      return undefined;
    } catch (error) {
      return (error as Error).message;
    }
  }

  /**
   * Signals the container. TERM stands for its stop signal, which is sent only once, because a second signal often
   * aborts a shutdown.
   */
  signal(name: Signal): void {
    if (name === "TERM" && this.isStopping) return;
    if (name === "TERM") this.recordStopReaction();
    this.isStopping ||= name === "TERM";
    void this.launching.then((launched) =>
      launched?.main.signal(name === "TERM" ? launched.stopSignal : toSignalNumber(name)),
    );
  }

  private get isSignalledFromOutside(): boolean {
    return this.pod.listOutsideSignals().length > 0;
  }

  mayHaveStopSignal(): boolean {
    return this.launched !== undefined && this.pod.listOutsideSignals().includes(this.launched.stopSignal);
  }

  /**
   * Records whether the process handles its stop signal. This is polled, because the signal can come from outside at
   * any time. After a signal from outside, only a newly installed handler changes the record.
   */
  private recordStopReaction(): void {
    const pid = this.launched?.main.findHostPid();
    if (!this.launched || !pid || this.isStopping) return;
    const reaction = readReaction(pid, this.launched.stopSignal);
    if (reaction === "handles" || !this.isSignalledFromOutside) this.stopReaction = reaction;
  }

  handlesStopSignal(): boolean {
    this.recordStopReaction();
    return this.stopReaction === "handles";
  }

  hasIgnoredStopSignal(): boolean {
    // A server may remove its handler while it shuts down, so the record from before the signal takes precedence.
    if (!this.launched || this.stopReaction === "handles") return false;
    if (this.stopReaction !== "ignores" && this.isSignalledFromOutside) return false;
    const pid = this.launched.main.findHostPid();
    return pid !== undefined && readReaction(pid, this.launched.stopSignal) === "ignores";
  }

  repeatLostStopSignal(): boolean {
    const { launched } = this;
    if (!launched || !this.isStopping || this.stopReaction !== "ignores") return false;
    const pid = launched.main.findHostPid();
    if (pid === undefined || readReaction(pid, launched.stopSignal) !== "handles") return false;
    this.stopReaction = "handles";
    launched.main.signal(launched.stopSignal);
    return true;
  }

  kill(): void {
    this.killing.abort();
    if (this.unplugged) void this.unplugged.then(() => this.signal("KILL"));
    else this.signal("KILL");
  }

  powerOff(): void {
    this.unplugged ??= Promise.all([this.freezer.freeze(), this.pod.unplug()]).catch(({ message }: Error) =>
      this.context.warn(`the peers of pod ${this.podName} may notice its power-off: ${message}`),
    );
  }

  get isFrozen(): boolean {
    return this.freezer.isFrozen;
  }

  setFrozen(isFrozen: boolean): Promise<void> {
    return isFrozen ? this.freezer.freeze() : this.freezer.thaw();
  }

  listRuncs(): number[] {
    return [this.launched?.main, ...this.commands].flatMap((command) => command?.findRunc() ?? []);
  }

  /** Suspends the container's processes. runc keeps running, so that it still reports a process that is killed. */
  private async suspend(): Promise<() => void> {
    const launched = await this.launching;
    // In a shared PID namespace, a daemon does not descend from runc.
    const daemons = launched?.sharesProcesses
      ? this.pod.listProcessIds().filter((pid) => hasMounted(pid, launched.bundle))
      : [];
    return suspendProcesses([
      ...this.listRuncs().map((init) => ({ init })),
      ...daemons.map((pid) => ({ leader: pid, init: pid })),
    ]);
  }

  handOver(terms: ShutdownTerms): void {
    this.terms = terms;
  }

  exec(command: readonly string[], streams: ProcessStreams, terminal?: WindowSize): ContainerCommand {
    if (this.hasExited) throw new SystemError("ESRCH");
    this.checkImage();
    return connectCommand(async (signal) => {
      const launched = await this.launching;
      if (!launched) throw new Error("the container has not started");
      await launched.network.awaitRules();
      const running = await launched.runc.exec(command, { terminal, hasInput: streams.stdin !== undefined }, signal);
      this.commands.add(running);
      void running.exited.then(() => this.commands.delete(running));
      return running;
    }, streams);
  }

  attach(streams: ProcessStreams): ProcessSession {
    return this.streams.attach(streams, this.exited);
  }

  listSockets(): NetworkAddress[] | undefined {
    return this.launched && this.isRunning ? readListeners(this.launched.network.owner.holderPid) : undefined;
  }

  /** Loopback does not count, because an entry point may run its init scripts against a temporary server there. */
  listensOn(port: number): boolean {
    return this.listSockets()?.some((socket) => socket.port === port && socket.address === ANY_ADDRESS) === true;
  }

  /** Leaves out probes and other commands, which would make an idle container look busy. */
  async sample(): Promise<ProcessSample | undefined> {
    const pid = this.launched?.main.findHostPid();
    return pid ? sampleProcesses(listTrees([pid])) : undefined;
  }

  markLogRead(): void {
    this.streams.markLogRead();
  }

  readTerminationMessage(): string {
    return this.terminationMessage ?? (this.bundle ? readTerminationMessage(this.bundle) : "");
  }

  /** Resolves at once, because mockube cannot tell when a real process is idle. */
  async whenIdle(): Promise<void> {}

  /** Always true, so that a deleted pod gets its whole grace period at every pace. */
  handlesSignal(): boolean {
    return true;
  }
}
