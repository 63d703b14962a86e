/** What the parts of the runtime share. */

import type { Clock } from "../../client/component/types.js";
import type { Informers } from "../../client/index.js";
import type { Containers } from "../../containers/contract/index.js";
import type { NamespaceFiles } from "../common/namespace-files.js";
import type { ImageHost } from "./host.js";
import type { RoutedCluster } from "./network/state.js";
import type { Pauses } from "./pausing.js";
import type { PodmanStore } from "./store.js";
import type { WorkFolder } from "./work-folder.js";

/** What a cluster shares with its forks. */
export interface ImageMachine {
  /** The image names in the `realImages` option. */
  readonly names: readonly string[];
  readonly host: ImageHost;
  readonly store: PodmanStore;
  /** The user namespace of all pods, with an empty network. */
  readonly userNamespace: NamespaceFiles;
  readonly workFolder: WorkFolder;
  /** The parent of the pods' cgroups, if limits are enforced. */
  readonly cgroup?: string | undefined;
  /** Tells the user of a failure that no status can show. */
  warn(notice: string): void;
}

/** Local programs have network namespaces of their own, so mockube forwards ports between them and real containers. */
interface LocalPrograms {
  readonly hasLaunchers: boolean;
  listeningPortsOf(uid: string): readonly number[];
  setRealPorts(uid: string, ports: readonly number[]): void;
}

/** What the runtime needs from one cluster or fork. */
export interface ClusterServices extends Pick<RoutedCluster, "routing" | "isReal"> {
  readonly clock: Clock;
  informers(): Informers;
  readonly containers: Pick<
    Containers,
    | "networkStackOf"
    | "connect"
    | "relayUdp"
    | "resolveMount"
    | "ensureVolumeSource"
    | "storeSharedFile"
    | "resetSharedFile"
  >;
  readonly localPrograms: LocalPrograms;
  /** The folder that is copied and removed with a pod. */
  podFolder(uid: string): string;
  /** A folder for a node's settings, which is copied with the cluster. */
  nodeFolder(name: string): string;
}

export interface RuntimeContext extends ImageMachine, ClusterServices {
  readonly pauses: Pauses;
}
