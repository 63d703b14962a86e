/** What one start of a process needs, as plain data. A workload, a mapping and a real image each produce it. */
import type { UserIds } from "./user-ids.js";

/** With `private`, the process can write, but its changes end with it. */
export type MountAccess = "write" | "read" | "private";

export interface PlannedMount {
  /** The path in the container. */
  readonly path: string;
  /** The path on the host. */
  readonly source: string;
  readonly access: MountAccess;
  /** Set if the source belongs to the user, so that no mount point may be created in it. */
  readonly isUsers?: boolean;
}

/** An entry to create in a process's temporary folder: a file, a link or, if neither field is set, a folder. */
export interface GeneratedFile {
  readonly path: string;
  readonly text?: string;
  readonly linkTo?: string;
  readonly mode?: number;
}

export interface ProcessDescription {
  readonly argv: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly workingDir: string;
  readonly stdin: "inherit" | "pipe" | "ignore";
  /** Default: the user's own IDs. */
  readonly user?: UserIds | undefined;
  readonly files: readonly GeneratedFile[];
  /** If several mounts have the same path, the last one applies. */
  readonly mounts: readonly PlannedMount[];
}
