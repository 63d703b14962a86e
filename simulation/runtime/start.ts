import type { ImageReference } from "../../api/machinery/image-reference.js";
import { type ContainerConfig, LOWEST_PORT_SYSCTL, type RunningContainer } from "../../containers/contract/index.js";
import { computeCapabilities, includesCapability } from "../files/capabilities.js";
import { resolveHostPath } from "../files/mounts.js";
import type { FileOwner } from "../files/node.js";
import { FileQuota } from "../files/quota.js";
import { CarriedChanges } from "../files/saved/carried.js";
import { SavedChanges } from "../files/saved/changes.js";
import type { ClientChanges } from "../files/saved/client-changes.js";
import { OwnFiles } from "../files/saved/restore.js";
import { ChangeStore } from "../files/saved/store.js";
import type { TreeMount } from "../files/tree.js";
import type { Image } from "../images/image.js";
import { ServerSettings } from "../kernel/checkpoint/server-settings.js";
import { Kernel } from "../kernel/kernel.js";
import type { KernelOptions } from "../kernel/options.js";
import type { PidNamespaces } from "../kernel/pids.js";
import type { ThrottleTerms } from "../kernel/scheduling/throttle.js";
import { DEV_NULL, logDescriptor } from "../kernel/streams/descriptor.js";
import { DEFAULT_PATH } from "../kernel/supervision/real-image.js";
import { resolveAccount } from "./account.js";
import { ContainerClock } from "./clock.js";
import { Continuation } from "./continuation/index.js";
import { ContainerInput } from "./input.js";
import { MainProcess } from "./main-process.js";
import { ContainerOutput } from "./output.js";
import { type ContainerStorage, createRootFileSystem } from "./root.js";
import { KernelContainer } from "./running.js";
import { createStdio, setForeground, terminalStdio } from "./stdio.js";

const CPU_PERIOD_MICROSECONDS = 100_000;
/** The size of a terminal until the client sends its own. */
const DEFAULT_TERMINAL_SIZE = { columns: 80, rows: 24 };

/** Builds the container's environment variables, in the order that containerd sets them. */
const buildEnvironment = (
  { env, hostname, tty, externalProgram }: ContainerConfig,
  image: Image,
  home: string,
): Map<string, string> =>
  new Map([
    ["PATH", DEFAULT_PATH],
    ["HOSTNAME", hostname],
    ...(tty ? [["TERM", "xterm"] as const] : []),
    ...Object.entries({ ...image.env, ...externalProgram?.imageEnv }),
    ["HOME", image.env?.HOME ?? home],
    ...env,
  ]);

/** Creates the container's streams, to which clients attach, and `stdio`, which connects the main process to them. */
function createStreams(config: ContainerConfig, kernel: Kernel, time: KernelOptions["clock"]) {
  const hasStdin = config.stdin === true;
  const stdout = new ContainerOutput(config.stdout, time, hasStdin);
  const stderr = new ContainerOutput(config.stderr, time, hasStdin);
  // `stdinOnce` has no effect with a terminal. Source: containerd, internal/cri/io/container_io.go Attach
  const isOnce = config.stdinOnce === true && !config.tty;
  const input = hasStdin ? new ContainerInput(isOnce) : undefined;
  const stdin = input?.reader ?? DEV_NULL;
  const stdio = config.tty
    ? terminalStdio(kernel, DEFAULT_TERMINAL_SIZE, input?.reader.source, stdout)
    : createStdio(stdin, logDescriptor(stdout), logDescriptor(stderr));
  return { stdout, stderr, input, isOnce, stdio };
}

/** A user other than root gets a capability only from the program's file, which is unknown unless it is built in. */
function mayBindLowPorts(
  { externalProgram }: ContainerConfig,
  image: Image,
  uid: number,
  capabilities: bigint,
): boolean {
  if (externalProgram || image.isUnknown) return true;
  return (uid === 0 || image.hasBindCapability === true) && includesCapability(capabilities, "NET_BIND_SERVICE");
}

interface ContainerStartOptions extends Omit<KernelOptions, "hostname"> {
  readonly isStrict: boolean;
}

function createChanges(
  { changesFolder, memory }: ContainerConfig,
  kernel: Kernel,
  { disks }: ContainerStorage,
  ownMounts: readonly TreeMount[],
): ClientChanges | undefined {
  if (!kernel.tasks.root) return undefined;
  const hasListened = (): boolean => kernel.sockets.hasListened;
  if (changesFolder)
    return new SavedChanges(new OwnFiles(kernel.tasks.root), new ChangeStore(changesFolder, disks), hasListened);
  if (!memory) return undefined;
  const files = new OwnFiles(
    kernel.tasks.root,
    ownMounts.map(({ path, volume }) => [path, volume.root] as const),
  );
  return new CarriedChanges(files, memory.inherited?.files, hasListened);
}

/** Lets probes and sidecars with the same user read the private files that a local process writes to its volumes. */
function setLocalOwner({ mounts }: ContainerConfig, { disks }: ContainerStorage, user: FileOwner): void {
  for (const { source, readOnly } of mounts) {
    if (source.kind !== "folder" || readOnly) continue;
    const { disk, path } = disks.locate(source.folder);
    disk.setLocalOwner(path, user);
  }
}

/** An image with an entry point has its server as the default command. The server loads its data before it listens. */
const isServerAtWork = ({ entrypoint, command }: Image, kernel: Kernel): boolean =>
  entrypoint !== undefined &&
  command !== undefined &&
  (kernel.sockets.isInSession || (!kernel.sockets.hasListened && kernel.tasks.isRunning(command[0])));

const createThrottleTerms = (
  config: ContainerConfig,
  image: Image,
  kernel: Kernel,
  main: MainProcess,
): ThrottleTerms => ({
  limitInCores() {
    const { cpuQuota = 0 } = config.limits?.() ?? {};
    return cpuQuota > 0 ? cpuQuota / CPU_PERIOD_MICROSECONDS : undefined;
  },
  isExpectedToEnd: () =>
    !config.isBackgroundWork ||
    kernel.tasks.hasExtraCommand ||
    main.supervisor.options.knowledge.servers.isInFirstStart,
  isProcessingData: () => isServerAtWork(image, kernel),
});

/** Makes a container and starts its program. Throws SystemError when the program does not exist. */
export function startContainer(
  config: ContainerConfig,
  imageOf: (reference: ImageReference) => Image,
  { isStrict, ...kernelOptions }: ContainerStartOptions,
  storage: ContainerStorage,
  pidNamespaces: PidNamespaces,
): RunningContainer {
  const image = imageOf(config.image);
  const clock = new ContainerClock(
    kernelOptions.clock,
    config.startedAt,
    config.isBackgroundWork === true,
    config.onWakeUp,
  );
  const settings = config.memory && new ServerSettings(config.memory.inherited?.settings);
  const kernel: Kernel = new Kernel({
    ...kernelOptions,
    settings,
    dateLagMs: config.dateLagMs,
    printsStackTraces: image.main !== undefined,
    hostname: config.hostname,
    pod: config.pod,
    container: config.name,
    noNewPrivileges: config.noNewPrivileges,
    memoryLimit: () => config.limits?.().memoryBytes,
    capabilities: computeCapabilities(config.isPrivileged, config.capabilities),
    pids: config.pidNamespace && pidNamespaces.getOrCreate(config.pidNamespace),
    clock,
  });

  // Attach this quota to the shared quota only after the program has started, so that a failed start leaks no space.
  const quota = new FileQuota({});
  const { root, writableRoot, start, ownMounts, rootQuota } = createRootFileSystem(config, imageOf, kernel, {
    ...storage,
    quota,
  });
  const { user, home } = resolveAccount(config, image.uid ?? 0, root);
  if (config.externalProgram?.mapping) setLocalOwner(config, storage, user);
  image.prepareFiles?.(writableRoot);
  const files = start.fork(user);
  files.lacksChownCapability = !includesCapability(kernel.capabilities, "CHOWN");
  if (!mayBindLowPorts(config, image, user.uid, kernel.capabilities))
    kernel.sockets.denyPortsBelow(Number(config.sysctls?.get(LOWEST_PORT_SYSCTL) ?? 0));

  const env = buildEnvironment(config, image, home);
  const { stdio, ...streams } = createStreams(config, kernel, kernelOptions.clock);
  const changes = createChanges(config, kernel, storage, ownMounts);
  // The main process acts for a client while one is attached to its standard input.
  files.saving = changes && { changes, isClient: () => streams.input?.hasClients === true };
  const skip = (name?: string): boolean => {
    config.onSkipped?.(name);
    return !isStrict;
  };
  const carried = changes instanceof CarriedChanges ? changes : undefined;
  if (config.memory?.inherited?.processes) carried?.restoreAll();
  const role = carried && ("command" as const);
  const context = { owner: "kubelet", skip, onAttempt: config.onAttempt } as const;
  const initialState = { ...context, env, files, descriptors: stdio.descriptors, role };
  const hostPaths = config.externalProgram && config.mounts.map((mount) => resolveHostPath(mount, storage.disks));
  const main = new MainProcess(kernel, hostPaths ? { ...config, hostPaths } : config, image, initialState, {
    isStrict,
    root,
  });

  const { changeCount: changesAtStart } = quota;
  quota.attach(storage.quota);
  void main.exited.then(() => quota.detach());
  setForeground(stdio, main.pid);
  if (!config.externalProgram) kernel.work.throttle.terms = createThrottleTerms(config, image, kernel, main);
  void kernel.whenIdle("brief").then(() => clock.backdate(undefined));
  return new KernelContainer({
    kernel,
    clock,
    main,
    initialState,
    root,
    rootQuota,
    settings,
    carried,
    continuation:
      carried &&
      config.memory &&
      new Continuation({ config: config.memory, kernel, main, streams: stdio.descriptors, root, carried }),
    hasWritten: () => quota.changeCount !== changesAtStart,
    ...streams,
    terminal: stdio.terminal,
    terminationMessagePath: config.terminationMessagePath ?? "/dev/termination-log",
  });
}
