/** The interface between the kubelet and the runtime of real images, as the CRI is upstream. `runtimes/oci` implements it. */

import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type {
  ContainerConfig,
  NetworkAddress,
  RunningContainer,
  SharedSysctls,
  ShutdownTerms,
} from "../../containers/contract/index.js";

export interface StoredImage {
  /** The name with its digest, as in the `imageID` of a container status. */
  readonly id: string;
  readonly sizeBytes: number;
  readonly user: number | string;
}

/** Called with an error, such as a registry's refusal, after which the pull goes on. */
export type OnPullRetry = (error: string) => void;

export interface ImageStore {
  find(image: string): Promise<StoredImage | undefined>;
  pull(image: string, onRetry: OnPullRetry): Promise<StoredImage>;
}

/** A real init container that has succeeded, perhaps in an earlier sandbox of its pod. */
export interface CompletedInit {
  readonly spec: Container;
  readonly restartCount: number;
  /** Whether it must have run in the sandbox before the requested container, because it can change the network. */
  readonly mustRepeat: boolean;
  describe(): Omit<ContainerConfig, "stdout" | "stderr">;
}

export interface RealContainerRequest {
  readonly pod: Pod;
  readonly spec: Container & { readonly targetContainerName?: string };
  /** A fork, a restore and a resume continue a container, so they repeat its count. */
  readonly restartCount: number;
  readonly config: ContainerConfig;
  /** Set for an init container that is no sidecar. */
  readonly isInit?: boolean;
  readonly completedInits: readonly CompletedInit[];
  /** Called when `isImageRemoved` has become true. */
  onImageRemoved(): void;
  /** Called whenever its /dev/shm is found to hold more than a node allows. */
  onLargeSharedMemory?(): void;
}

export interface ContainerUser {
  readonly uid: number;
  readonly gid: number;
  readonly additionalGids: readonly number[];
}

/** A kernel setting that a privileged container has changed for its simulated node only. */
export interface PrivateSysctl {
  readonly name: string;
  readonly value: string;
  /** False if a kernel would have refused the value. */
  readonly isValid: boolean;
  readonly machineValue: string;
}

export interface NodeSysctls extends SharedSysctls {
  listChanged(): PrivateSysctl[];
}

/** What is known of a container that runs its real image. */
export interface RealRun {
  /** The fields of its pod that have no effect. */
  readonly ignoredFields: readonly string[];
  /** Whether it continues a container that was ready before a fork, a restore or a restart. */
  readonly wasReady: boolean;
  readonly isPrivileged: boolean;
  readonly sysctls: NodeSysctls;
  user?: ContainerUser | undefined;
  /** Whether a client has used exec or attach, and so may have caused its exit. */
  hasClients?: boolean;
  /** Whether its /dev/shm has held more than a node allows. */
  hasLargeSharedMemory?: boolean;
}

/** Its `kill` sends SIGKILL alone. */
export interface RealContainer extends RunningContainer {
  /** Whether the image's files were deleted under the running container. */
  readonly isImageRemoved: boolean;
  /** Whether it can write to a volume, including a VOLUME of its image. */
  readonly hasData: boolean;
  /** Known once its process runs. */
  readonly user: ContainerUser | undefined;
  /** When its process began to run, from `performance.now()`. */
  readonly startedAt: number | undefined;
  /** The init container that is running again, so that this container can start in a new sandbox. */
  readonly awaitedInit: string | undefined;
  /** Lets the container that replaces it have the same VOLUMEs. */
  keepImageVolumes(): void;
  /** Tells the user that the files of its VOLUMEs are out of reach, if it has any. */
  reportLostImageVolumes(): void;
  /** Changes its limits and its pod's, if they are enforced. Returns an error message if it cannot. */
  resize(pod: Pod, spec: Container): string | undefined;
  /** The TCP listeners of its pod, while it runs. */
  listSockets(): readonly NetworkAddress[] | undefined;
  /** Suspends it, and makes the `kill` that follows wait until no packet can leave its pod. */
  powerOff(): void;
  /** Leaves the container to the runtime, which stops it together with all others. */
  handOver(terms: ShutdownTerms): void;
}

export interface RealRuntime {
  readonly store: ImageStore;
  /** Returns an error message if the container cannot be created. */
  checkSupport(pod: Pod, container: Container): string | undefined;
  /** The fields of the pod that have no effect on the container. */
  listIgnoredFields(pod: Pod, container: Container): readonly string[];
  /** The kernel settings that the pod's privileged containers, real or simulated, can change for real ones. */
  sysctlsOf(pod: Pod): NodeSysctls;
  /** Returns at once. `config.onLaunched` is called when the process runs, or cannot. */
  start(request: RealContainerRequest): RealContainer;
}
