/** Carries out the description of a local process: creates its files, namespaces and network. */

import { once } from "node:events";
import { existsSync, realpathSync } from "node:fs";
import type { Socket } from "node:net";
import path from "node:path";
import { createShutdownStack, type ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import { readHead } from "../../../host/files/read-head.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../host/temporary/index.js";
import { UserError } from "../../../host/user-error.js";
import { createFiles, readTerminationMessage, refuseCrlfScript } from "../../common/files.js";
import { readListeningPorts } from "../../common/tcp-sockets.js";
import { withIds } from "../../common/user-ids.js";
import {
  linkMountedVolumes,
  linkVolumes,
  listStoredVolumes,
  placeVolumes,
  updateVolume,
} from "../../common/volumes.js";
import {
  type CommandRequest,
  decodeFiles,
  decodeMount,
  type RequestedPort,
  type RunContainer,
  type RunFile,
} from "../messages.js";
import { resolveProgram } from "../resolve-program.js";
import { waitForAbandonedProcesses } from "../watchdog.js";
import { trackAddedFiles } from "./added-files.js";
import { describeMapping } from "./describe-mapping.js";
import { describeWorkload } from "./describe-workload.js";
import type { LocalDescription, LocalStart, RunSettings } from "./description.js";
import { reportDiscardedFiles } from "./discarded-files.js";
import { createExecSites, type PreparedCommand, prepareCommand } from "./exec-site.js";
import { findNamespaceTools, type MountNamespaces, NoNamespacesError, openMountNamespaces } from "./mounts.js";
import { ownFileOnHost } from "./pod-context.js";
import { type ClusterNetworkAccess, connectToMachine, openPodNetwork, type PodNetwork } from "./pod-network.js";
import { type OutputHandler, startProcess, type UserProcess } from "./process.js";
import { RedisCopy } from "./redis/copy.js";
import { findRedisSettings, type RedisSettings } from "./redis/save.js";
import type { ServerProgram } from "./server-process.js";
import { describeServer } from "./servers/describe.js";
import { findMappedServer, type InstalledServer } from "./servers/find.js";
import { hasStartScript } from "./start-script.js";

export interface RunSurroundings extends Pick<LocalDescription, "shown" | "stopSignal"> {
  /** Returns why the command must be simulated, or undefined if all of the container's must. */
  prepareCommand(request: CommandRequest): Promise<PreparedCommand | string | undefined>;
  start(onOutput: OutputHandler): Promise<UserProcess>;
  readonly network: Omit<PodNetwork, "close"> | undefined;
  /** Connects to the process at a port of the pod; undefined if it does not listen there. */
  connect(requested: RequestedPort): Promise<Socket | undefined>;
  /** The pod's ports on which the process is known to listen. */
  listeningPorts(): Promise<number[]>;
  /** For a process that is a Redis or Valkey. Resolves to undefined if it has no port that is known to be its own. */
  findRedisSettings(): Promise<RedisSettings | undefined>;
  /** Set if the process may be this machine's Redis or Valkey. */
  readonly redis: RedisCopy | undefined;
  /** Set if the process may be another server of this machine. */
  readonly serverProgram: ServerProgram | undefined;
  /** The container's path of the mark that an unfinished first start has left in a server's data, while it exists. */
  findUnfinishedSetup(): string | undefined;
  /** Replaces a volume's files. `mount` is an index into the container's mounts. */
  updateFiles(mount: number, files: readonly RunFile[]): void;
  readTerminationMessage(): string;
  close(): Promise<void>;
}

async function connectLocally(port: number): Promise<Socket | undefined> {
  const socket = connectToMachine(port);
  return once(socket, "connect").then(
    () => socket,
    () => undefined,
  );
}

/**
 * Finds pod ports that another host program already listens on. Forwarding to them would make probes succeed against
 * the wrong program.
 */
async function findAndReportTakenPorts({ container: { ports, image }, settings }: LocalStart): Promise<number[]> {
  const hostPort = (port: number): number => settings.ports?.[port] ?? port;
  const sockets = await Promise.all(ports.map((port) => connectLocally(hostPort(port))));
  for (const socket of sockets) socket?.destroy();
  const taken = ports.filter((_, i) => sockets[i]);
  if (image?.needsItsPorts === false) return taken;
  for (const port of taken) {
    const service = await settings.findServiceAt?.(hostPort(port));
    const problem = `port ${hostPort(port)} is in use on this machine${service ? `, where it leads to service ${service}` : ""}`;
    const remedy = service ? "Change that Service's port" : "Stop the program that has it";
    if (image) throw new UserError(`${problem}. ${remedy}, or use the pod's network`);
    settings.warn(
      `${problem}. Use --network pod, or let the program listen on another port and pass --port ${port}=PORT`,
    );
  }
  return taken;
}

const MAX_STATUS_BYTES = 8192;

async function openNamespaces(
  start: LocalStart,
  description: LocalDescription,
  cluster: ClusterNetworkAccess,
  cleanup: ShutdownStack,
): Promise<MountNamespaces & { readonly network?: PodNetwork }> {
  const { container, settings, folder } = start;
  const hasNetwork = settings.network === "pod";
  const tools = await findNamespaceTools({ hasNetwork });
  const namespaces = await openMountNamespaces(tools, folder, description, {
    hostname: hasNetwork ? container.hostname : undefined,
  });
  cleanup.add(trackAddedFiles(namespaces.root, description.keptFolders ?? [], settings.warn));
  cleanup.add(() => namespaces.close());
  cleanup.add(reportDiscardedFiles(start, namespaces.privateWrites));
  if (namespaces.readOnlyInstead.includes(settings.cwd))
    settings.warn(
      `${settings.cwd} is read-only for the commands of manifests, because this machine cannot mount an overlay on it`,
    );
  if (!hasNetwork) return namespaces;

  const network = await openPodNetwork(tools, namespaces.holderPid, container, cluster, description);
  cleanup.add(() => network.close());
  return { ...namespaces, network };
}

/**
 * PostgreSQL opens its port before it has recovered, which it must do in every fork, and MongoDB's temporary server has one
 * too. Such a port counts as closed, so that the pod does not seem to serve too early.
 */
function isStarting({ statusFile }: LocalDescription, namespaces: MountNamespaces | undefined): boolean {
  const status = statusFile && namespaces ? readHead(namespaces.onHost(statusFile), MAX_STATUS_BYTES) : "";
  return status !== "" && !/^(?:ready|standby|stopping) *$/m.test(status);
}

function openRedisCopy(
  { container, folder }: LocalStart,
  description: LocalDescription,
  namespaces: MountNamespaces | undefined,
  network: PodNetwork | undefined,
): RedisCopy | undefined {
  const carryFolder = container.image?.carryFolder;
  if (!carryFolder || !namespaces || !network) return undefined;
  return new RedisCopy({
    container,
    carryFolder,
    startFolder: ownFileOnHost(folder, "server/carried"),
    async findSettings() {
      const ports = await network.listeningPorts();
      return ports.length > 0 ? findRedisSettings(description, ports) : undefined;
    },
    connect: (port) => network.connect({ port, isNamed: true, isLocal: true }),
    onHost: namespaces.onHost,
  });
}

function toServerProgram(server: InstalledServer | undefined): ServerProgram | undefined {
  if (!server || server.isInMemory) return undefined;
  return { name: path.basename(realpathSync(server.program)), stopSignal: `SIG${server.stopSignal ?? "TERM"}` };
}

async function carryOut(
  start: LocalStart,
  server: InstalledServer | undefined,
  cluster: ClusterNetworkAccess,
  cleanup: ShutdownStack,
): Promise<RunSurroundings> {
  const { container, settings, folder, volumes, hasMounts } = start;
  const description = describeProcess(start, server);
  const { argv, env, stdin, workingDir, isolatesProcesses, notice } = description;
  createFiles(description.files);
  (hasMounts ? linkMountedVolumes : linkVolumes)(ownFileOnHost(folder, "root"), volumes);
  const namespaces = hasMounts ? await openNamespaces(start, description, cluster, cleanup) : undefined;
  const network = namespaces?.network;
  const taken = network ? [] : await findAndReportTakenPorts(start);
  if (notice) settings.warn(notice);
  const allowsCommands = namespaces && network && settings.args !== false;
  const findExecSite = allowsCommands ? createExecSites(start, { namespaces, description }, cleanup) : undefined;
  const redis = openRedisCopy(start, description, namespaces, network);
  cleanup.add(() => redis?.close());
  const launch = {
    argv: namespaces ? [...namespaces.enter, ...namespaces.becomeUser, ...argv] : withIds(argv, settings.outerIds),
    env,
    cwd: namespaces ? settings.cwd : workingDir,
    stdin,
    temporaryFolder: folder,
    volumes: listStoredVolumes(container.mounts),
    pidNamespace:
      namespaces && isolatesProcesses ? { init: namespaces.holderPid, kill: () => void namespaces.close() } : undefined,
  };
  return {
    start: (onOutput) => startProcess(launch, onOutput),
    network,
    redis,
    serverProgram: toServerProgram(server),
    shown: description.shown && {
      ...description.shown,
      hasStartScript: hasStartScript(description.innerArgv ?? argv, env),
    },
    stopSignal: description.stopSignal,
    async prepareCommand(request) {
      const site = await findExecSite?.();
      return site && prepareCommand(start, site, request);
    },
    async connect(requested) {
      const mappedPort = settings.ports?.[requested.port];
      const port = mappedPort ?? requested.port;
      if (network) {
        const socket = await network.connect({ ...requested, port });
        if (!isStarting(description, namespaces) && !redis?.refusesClients) return socket;
        socket?.destroy();
        return undefined;
      }
      // Forward only ports that the container or a Service declares, or that the user has mapped. They must also have
      // been free at startup. Otherwise pods could reach unrelated programs on this machine.
      const mayForward = (requested.isNamed || mappedPort !== undefined) && !taken.includes(requested.port);
      return mayForward ? connectLocally(port) : undefined;
    },
    async listeningPorts() {
      if (network) {
        const ports = await network.listeningPorts();
        const mapped = Object.entries(settings.ports ?? {}).filter(([, port]) => ports.includes(port));
        const podPorts = new Set([...ports, ...mapped.map(([podPort]) => Number(podPort))]);
        return isStarting(description, namespaces) || redis?.isResuming ? [] : [...podPorts];
      }
      const open = await readListeningPorts();
      return container.ports.filter((port) => open.includes(settings.ports?.[port] ?? port));
    },
    async findRedisSettings() {
      const ports = network ? await network.listeningPorts() : container.ports;
      return ports.length > 0 ? findRedisSettings(description, ports) : undefined;
    },
    findUnfinishedSetup() {
      const { unfinishedSetupFile } = description;
      const mark = unfinishedSetupFile && readHead(unfinishedSetupFile, MAX_STATUS_BYTES);
      return mark && namespaces && existsSync(namespaces.onHost(mark)) ? mark : undefined;
    },
    updateFiles: (mount, files) => updateVolume(folder, container.mounts, mount, decodeFiles(files)),
    readTerminationMessage: () => readTerminationMessage(folder),
    close: () => cleanup.unwind(),
  };
}

/**
 * Gives `prepare` a temporary folder, once the container's volumes are free. After a failure, the cleanup stack runs.
 */
async function withStartFolder<T>(
  { mounts }: RunContainer,
  prepare: (folder: string, cleanup: ShutdownStack) => Promise<T>,
): Promise<T> {
  await waitForAbandonedProcesses(listStoredVolumes(mounts));
  const cleanup = createShutdownStack();
  const folder = createTemporaryFolder();
  cleanup.add(() => removeTemporaryFolder(folder));
  try {
    return await prepare(folder, cleanup);
  } catch (error) {
    await cleanup.unwind();
    throw error;
  }
}

function describeProcess(start: LocalStart, server: InstalledServer | undefined): LocalDescription {
  const { image } = start.container;
  if (!image) return describeWorkload(start);
  return server ? describeServer(start, image, server) : describeMapping(start, image);
}

export async function prepareRunSurroundings(
  container: RunContainer,
  settings: RunSettings,
  cluster: ClusterNetworkAccess,
): Promise<RunSurroundings> {
  if (!existsSync(settings.cwd)) throw new UserError(`the folder ${settings.cwd} does not exist`);
  const server = await findMappedServer(container.image);
  const argv = server ? [server.program] : resolveProgram(settings.command ?? [], settings.cwd);
  refuseCrlfScript(argv[0]);
  // Files such as the pod's resolv.conf apply only on the pod's network.
  const unused = container.mounts.filter(({ kind }) => kind === "file" && settings.network !== "pod");
  const prepare = ({ hasMounts }: Pick<LocalStart, "hasMounts">): Promise<RunSurroundings> =>
    withStartFolder(container, (folder, cleanup) => {
      const volumes = placeVolumes(folder, container.mounts.map(decodeMount)).filter(
        ({ path }) => !unused.some((mount) => mount.path === path),
      );
      const start = { container, settings, folder, argv, volumes, hasMounts };
      return carryOut(start, server, cluster, cleanup);
    });

  if (settings.mounts === false) return prepare({ hasMounts: false });
  try {
    // Describing the mounts reads folders that only Linux has.
    if (process.platform !== "linux") throw new NoNamespacesError({ kind: "platform" });
    return await prepare({ hasMounts: true });
  } catch (error) {
    if (!(error instanceof NoNamespacesError)) throw error;
    if (settings.network === "pod")
      throw new UserError(
        `this machine cannot give it the pod's network: ${error.withRemedies({ hasCommand: !server })}`,
      );
    settings.warn(`the volumes are under $MOCKUBE_ROOT, because this machine cannot mount them: ${error.message}`);
    return prepare({ hasMounts: false });
  }
}
