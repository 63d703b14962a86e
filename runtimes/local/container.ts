/** Describes a container to the local process that replaces it. */

import { posix } from "node:path";
import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type { ContainerConfig, ExternalProgram, ReplacedImage, VolumeFile } from "../../containers/contract/index.js";
import { type BaseImage, envOfUnknownRelease } from "../../containers/databases/derived-images.js";
import { ownProbePort } from "../../kubelet/placeholder/ports.js";
import { tryCall } from "../../simulation/errors.js";
import { readUsers } from "../../simulation/files/users.js";
import type { Process } from "../../simulation/kernel/program.js";
import { DEFAULT_PATH } from "../../simulation/kernel/supervision/real-image.js";
import { toVolumeMount, type VolumeMount } from "../common/volumes.js";
import { DATA_VARIABLES, type RunContainer, type RunFile, type RunImage, type RunMount } from "./messages.js";
import type { ServerFolders } from "./server-volumes.js";

/** What reports show of a process that has started. */
export type StartedProgram = Pick<
  ExternalProgram,
  "commandLine" | "otherRelease" | "hasPrivateView" | "unfinishedSetupMark"
>;

/** A running container whose program is a local process. */
export interface RunContainerState extends Partial<ServerFolders> {
  readonly pod: Pod;
  readonly container: Container;
  readonly config: ContainerConfig;
  /** The simulated process that represents the local process. */
  readonly process: Process;
  /** Set if the container's image is mapped. */
  readonly image?: ReplacedImage;
  /** Set if the mapping runs this machine's server. */
  readonly base?: BaseImage | undefined;
  /** A later call adds to an earlier one. */
  onStarted?(started: StartedProgram): void;
}

export const toRunFiles = (files: readonly VolumeFile[]): RunFile[] =>
  files.map(({ path, mode, uid, content }) => ({ path, mode, uid, content: Buffer.from(content).toString("base64") }));

const toRunMount = (mount: VolumeMount): RunMount =>
  mount.kind === "files" ? { ...mount, files: toRunFiles(mount.files) } : mount;

/** Returns the TCP port numbers that the container's spec mentions in `ports`, in probes or in lifecycle hooks. */
export function referencedPorts(container: Container): number[] {
  const { ports = [], startupProbe, readinessProbe, livenessProbe, lifecycle } = container;
  const probes = [startupProbe, readinessProbe, livenessProbe];
  const handlerPorts = [...probes, lifecycle?.postStart, lifecycle?.preStop].map(
    (handler) => handler && ownProbePort(container, handler),
  );
  const declaredPorts = ports.flatMap(({ containerPort, protocol = "TCP" }) =>
    protocol === "TCP" ? [containerPort] : [],
  );
  const allPorts = [...declaredPorts, ...handlerPorts].filter((port) => port !== undefined);
  return [...new Set(allPorts)];
}

/** A Job often declares the ports of the server whose template it shares, and never opens them unless it is probed there. */
export const needsItsPorts = ({ container, config }: RunContainerState): boolean =>
  !config.isExpectedToExit || referencedPorts({ ...container, ports: [] }).length > 0;

/** Whether the simulated image has a program of this name. */
const hasProgram = ({ env, files }: Process, name: string): boolean =>
  (env.get("PATH") ?? DEFAULT_PATH)
    .split(":")
    .some(
      (folder) =>
        posix.dirname(posix.resolve(folder, name)) === folder && files.kind(posix.resolve(folder, name)) === "file",
    );

export const listPrograms = ({ env, files }: Process): string[] =>
  (env.get("PATH") ?? DEFAULT_PATH).split(":").flatMap((folder) => tryCall(() => files.names(folder)) ?? []);

function toRunImage(state: RunContainerState, image: ReplacedImage): RunImage {
  const { pod, container, config, process, base } = state;
  const { files } = process;
  const { uid, gid } = files.user;
  const name = readUsers(files).find(({ id }) => id === uid)?.name ?? `user${uid}`;
  return {
    reference: config.image,
    database: base?.database.image,
    derivedFrom: base?.isDerived ? { tag: base.tag } : undefined,
    carryFolder: state.carryFolder,
    isKnown: image.isKnown,
    isResumed: config.isResumed === true,
    namespace: pod.metadata.namespace ?? "",
    container: container.name,
    user: config.uid === undefined ? undefined : { uid, gid, name },
    workingDir: files.folder,
    hasWorkingDir: Boolean(config.workingDir),
    home: image.isKnown ? process.env.get("HOME") : config.env.get("HOME"),
    dataFolders: Object.fromEntries([...process.env].filter(([variable]) => DATA_VARIABLES.includes(variable))),
    isRootReadOnly: config.isRootReadOnly,
    isDataFolder: !config.workingDir && files.folder !== "/",
    startsWithProgram: image.isKnown && hasProgram(process, config.args?.[0] ?? ""),
    stopSignal: `SIG${image.stopSignal}`,
    terminationMessagePath: posix.resolve("/", config.terminationMessagePath ?? "/dev/termination-log"),
    hasStdin: container.stdin === true,
    graceSeconds: Number(pod.spec.terminationGracePeriodSeconds ?? 30),
    needsItsPorts: needsItsPorts(state),
  };
}

export function toRunContainer(state: RunContainerState): RunContainer {
  const { pod, container, config, image, base, imageVolumes = [] } = state;
  const { command = [], args = [], env, hostname, address, mounts } = config;
  return {
    pod: pod.metadata.name ?? "",
    command,
    args,
    env: { ...(base && envOfUnknownRelease(base)), ...config.externalProgram?.imageEnv, ...Object.fromEntries(env) },
    hostname,
    address,
    mounts: [
      ...mounts.map((mount, index) => toRunMount(toVolumeMount(mount, config.hostPaths?.[index]))),
      ...imageVolumes,
    ],
    ports: referencedPorts(container),
    watchesPorts: Boolean(container.ports?.length),
    image: image && toRunImage(state, image),
  };
}
