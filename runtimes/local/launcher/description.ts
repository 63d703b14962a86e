/** What one start of a local program needs, as plain data. */
import type { MountAccess, PlannedMount, ProcessDescription } from "../../common/description.js";
import type { UserIds } from "../../common/user-ids.js";
import type { ImageMapping } from "../mapping.js";
import type { RunContainer, ShownCommand } from "../messages.js";

export interface RunSettings extends Omit<ImageMapping, "image" | "server" | "env"> {
  readonly cwd: string;
  /** The API server's URL. */
  readonly server: string;
  /** The namespace of a workload. The container of a mapped image carries its own namespace. */
  readonly namespace?: string;
  /** Set if the user's IDs differ from this process's IDs, as they do in Podman's user namespace. */
  readonly outerIds?: UserIds | undefined;
  /** Set for a cluster in memory, such as a test's, which usually ends before the user edits a file. */
  readonly isShortLived?: boolean;
  readonly warn: (line: string) => void;
  /** Also gets each warning that names files whose changes are discarded. */
  readonly onDiscard?: (notice: string) => void;
  /** Finds the Service for which the cluster holds a TCP port of this machine. */
  readonly findServiceAt?: (port: number) => Promise<string | undefined>;
}

/** Describes a process that sees this machine's root folder. */
export interface LocalDescription extends ProcessDescription {
  /** The container's command, if `argv` only prepares for that. */
  readonly innerArgv?: readonly string[];
  /** The process's access to the files that no mount covers. */
  readonly machineAccess: MountAccess;
  /** Whether the process gets its own PID and IPC namespaces. */
  readonly isolatesProcesses: boolean;
  /** The real paths of the user's folders whose new files must outlive the process. */
  readonly keptFolders?: readonly string[] | undefined;
  /** Set if the process has the private view of a manifest's command, which `kubectl exec` can therefore share. */
  readonly isManifestCommand?: boolean;
  /** Set if the process must reach neither this machine nor other hosts. */
  readonly staysInCluster?: boolean;
  /** The container's path of an optional file that says whether the server takes clients, as PostgreSQL's `postmaster.pid` does. */
  readonly statusFile?: string;
  /** Is sent in place of the container's stop signal. */
  readonly stopSignal?: NodeJS.Signals | undefined;
  /** The file of this machine in which a server's entry point names the mark of a first start that did not finish. */
  readonly unfinishedSetupFile?: string;
  /** The file of this machine in which the entry point of Redis records how to ask it to save. */
  readonly redisSettingsFile?: string | undefined;
  /** Set for a mapped image. */
  readonly shown?: ShownCommand;
  readonly notice?: string | undefined;
}

/** The inputs from which a `LocalDescription` is built. */
export interface LocalStart {
  readonly container: RunContainer;
  readonly settings: RunSettings;
  /** The temporary folder of this start. */
  readonly folder: string;
  /** The user's command, with the path of its program first. */
  readonly argv: readonly string[];
  readonly volumes: readonly PlannedMount[];
  /** Whether the process gets a mount namespace. If not, the description's mounts are ignored. */
  readonly hasMounts: boolean;
}
