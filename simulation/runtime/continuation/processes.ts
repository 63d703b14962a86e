/** The processes of a container, as a fork or a snapshot continues them. */

import type { SavedEffects } from "../../kernel/checkpoint/container-effects.js";
import type { SavedProcess } from "../../kernel/checkpoint/saved-process.js";
import type { SavedKnowledge } from "../../kernel/supervision/knowledge.js";
import type { Gap, SavedSupervisor } from "../../kernel/supervision/supervisor.js";

/** What the supervision of a container's command has found out so far. */
export interface SavedCommand {
  readonly supervisor: SavedSupervisor;
  readonly knowledge: SavedKnowledge;
  /** The gaps that the kubelet was told of. */
  readonly gaps: readonly Gap[];
  /** Set if a placeholder has replaced the command. `failure` is the error that this has overridden. */
  readonly abandoned: { readonly failure: string | undefined } | undefined;
  readonly wasSignalled: boolean;
}

export interface ContainerProcesses {
  readonly first: SavedProcess;
  /** The processes that have outlived the program that started them. */
  readonly orphans: readonly SavedProcess[];
  readonly hook: { readonly process: SavedProcess; readonly supervisor: SavedSupervisor | undefined } | undefined;
  readonly command: SavedCommand;
  readonly history: Readonly<SavedEffects>;
  readonly lastPid: number;
}
