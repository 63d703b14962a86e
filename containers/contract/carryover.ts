/** What a simulated container hands to its copy in a fork or a snapshot, and what it cannot hand over. */

import type { SimulationType } from "./simulation-types.js";

/** It is plain data that nothing modifies, so copies share it, and a snapshot can store it. */
export interface ContainerMemory {
  /** Set if the copy continues the container. Otherwise its command and its hooks run again. */
  readonly processes?: SimulationType<"processes"> | undefined;
  /** What has changed outside volumes. Without `processes`, only the changes of clients. */
  readonly files: SimulationType<"files"> | undefined;
  /** The settings of its servers, by keys that those choose. */
  readonly settings: ReadonlyMap<string, SimulationType<"setting">> | undefined;
  /** Whether the container differs from a new one, so that nothing can be predicted from its image. */
  readonly isChanged: boolean;
}

export type RerunReason = "files" | "kernel" | "attached" | "starting" | "process";

export type ContainerLoss =
  /** A process of a client, by the name of its program. */
  | { readonly kind: "process"; readonly name: string }
  /** The files beyond the limits, of which this is the first. */
  | { readonly kind: "files"; readonly path: string }
  /** A client's mount, kernel setting, or write into the files of another container. */
  | { readonly kind: "kernel"; readonly path: string }
  /** The container's command runs again, although it has had effects. */
  | { readonly kind: "rerun"; readonly reason: RerunReason }
  /** A command in progress starts again, although it has had effects, or has read more input than it can get again. */
  | { readonly kind: "command" | "input"; readonly name: string }
  /** The memory of a user's module. */
  | { readonly kind: "module" };
