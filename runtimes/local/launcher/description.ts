/** What one start of a local program needs, as plain data. */
import type { MountAccess, PlannedMount, ProcessDescription } from "../../host/description.js";
import type { UserIds } from "../../host/user-ids.js";
import type { ImageMapping } from "../mapping.js";
import type { RunContainer } from "../messages.js";

export interface RunSettings extends Omit<ImageMapping, "image"> {
  readonly cwd: string;
  /** The API server's URL. */
  readonly server: string;
  /** The namespace of a workload. The container of a mapped image names its own. */
  readonly namespace?: string;
  /** Set if the user has other IDs than this process. */
  readonly outerIds?: UserIds | undefined;
  readonly warn: (line: string) => void;
}

/** A process whose root folder is that of this machine. */
export interface LocalDescription extends ProcessDescription {
  /** The access to whatever no mount covers. */
  readonly machineAccess: MountAccess;
  /** Whether it gets PID and IPC namespaces. */
  readonly isolatesProcesses: boolean;
  /** Whether it fails if another program has one of its ports, instead of starting with a warning. */
  readonly needsFreePorts: boolean;
  /** The real paths of the user's folders whose new files must outlive the process. */
  readonly keptFolders?: readonly string[] | undefined;
  readonly notice?: string | undefined;
}

/** What a description is made from. */
export interface LocalStart {
  readonly container: RunContainer;
  readonly settings: RunSettings;
  /** The temporary folder of this start. */
  readonly folder: string;
  /** The user's command, with the path of its program first. */
  readonly argv: readonly string[];
  readonly volumes: readonly PlannedMount[];
  /** Without mounts, those of the description are ignored. */
  readonly hasMounts: boolean;
}
