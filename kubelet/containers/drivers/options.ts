/** What the cluster gives the kubelet to run programs with. */

import type { Container } from "../../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../../client/api.js";
import type { Containers, ExternalProgram, UnsavedData } from "../../../containers/contract/index.js";
import type { ChangeFolders } from "../../folders/change-folders.js";
import type { ContainerLogs } from "../../logs/index.js";
import type { ContainerMode } from "../../placeholder/annotations.js";
import type { RealRuntime } from "../../pod/real-runtime.js";
import type { SkippedCommand } from "../../pod/skips.js";

/** The log functions that the kubelet needs. */
export type LogStorage = Pick<ContainerLogs, "openWriter" | "tail" | "forget" | "listOrphans" | "skipped">;

export interface SimulationOptions {
  /** `simulated` by default. A pod's annotation overrides it. */
  readonly containerMode?: ContainerMode | undefined;
  /** Whether a pod has the mode `opaque`, whatever `containerMode` says. */
  readonly isOpaque?: ((pod: Pod) => boolean) | undefined;
  /** Whether a Secret's real data is missing, because mockube skipped the program that would have stored it. */
  readonly isSecretUnknown?: ((namespace: string, name: string) => boolean) | undefined;
  /** Whether a placeholder in this pod must not succeed unasked, because the pod is a test. */
  readonly needsResult?: ((pod: Pod) => boolean) | undefined;
  /** Called when a command in a container is skipped because it is not simulated. */
  readonly onSkip?: ((pod: Pod, container: string, skip: SkippedCommand) => void) | undefined;
}

/** The container runtime and log storage with which the kubelet runs programs. */
export interface ProgramOptions extends SimulationOptions {
  readonly containers: Containers;
  readonly logs: LogStorage;
  /** If set, what exec and attach change outside volumes is saved at once. */
  readonly changeFolders?: ChangeFolders | undefined;
  /** Set if the cluster has real images. */
  readonly realRuntime?: RealRuntime | undefined;
  /** Returns a program that replaces the image's program in a new container, if any. */
  externalProgramFor?(pod: Pod, container: Container): ExternalProgram | undefined;
  /** Whether a local program stands for an image, which is then present on every node. */
  isMappedImage?(image: string): boolean;
  /** Returns undefined unless the container runs its real image. */
  realImagesFor?(pod: Pod, container: Container): RealRuntime | undefined;
  /** Called when the kubelets stop, with the data that was lost because programs could not save it. */
  onStopped?(unsaved: readonly UnsavedData[]): void;
}
