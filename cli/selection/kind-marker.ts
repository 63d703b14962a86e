/**
 * Records which named clusters mockube's `kind` command has created. It lists and deletes no others. The marker holds
 * the cluster's KindSettings, so that `mockube up` resumes with them.
 */
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import type { FlagValues } from "../../cluster/options/flags/types.js";
import type { ClusterOptions } from "../../cluster/options/index.js";
import type { KindSettings } from "../../cluster/options/kind-settings.js";
import { LAUNCHER_SETTINGS, type LauncherOptions, launcherSettings } from "../../cluster/options/launcher-settings.js";
import { hasCluster } from "../../cluster/state/up-options.js";
import { removeFileSync, removeTreeSync } from "../../host/files/remove-tree.js";
import { replaceFileSync } from "../../host/files/replace-file.js";
import { hasKindMarker, KIND_AUDIT_FOLDER, KIND_MARKER_FILE } from "../../host/named-clusters.js";
import { UserError } from "../../host/user-error.js";

/** What that command sends to the cluster's process. */
export interface KindUpConfig extends FlagValues {
  readonly kindSettings?: KindSettings;
}

/** Throws if the folder has a cluster. */
export function assertFreeForKind(state: string): void {
  const name = path.basename(state);
  if (hasCluster(state))
    throw new UserError(
      hasKindMarker(state)
        ? `node(s) already exist for a cluster with the name "${name}"`
        : `\`mockube up\` has already created a cluster with the name "${name}": choose another name`,
    );
}

/** Marks the folder of a cluster that is about to be created. Hold the start lock, so that only one creation succeeds. */
export function markForKind(state: string, { kindSettings }: KindUpConfig = {}): void {
  replaceFileSync(path.join(state, KIND_MARKER_FILE), JSON.stringify(kindSettings) ?? "", { flush: true });
}

/** Returns undefined for other clusters, and for those of mockube 1.4, whose marker is empty. */
function readKindSettings(state: string | undefined): KindSettings | undefined {
  if (state === undefined || !hasKindMarker(state)) return undefined;
  const file = path.join(state, KIND_MARKER_FILE);
  const text = readFileSync(file, "utf8");
  try {
    return text ? JSON.parse(text) : undefined;
  } catch {
    throw new UserError(`${file} is damaged: empty it to start without the settings that it held`);
  }
}

export function withKindSettings(options: ClusterOptions): LauncherOptions {
  const kind = readKindSettings(options.state);
  if (!kind) return options;
  return {
    ...options,
    admission: { podSecurity: kind.podSecurity, ...options.admission },
    [LAUNCHER_SETTINGS]: { ...launcherSettings(options), kind, nodePorts: kind.nodePorts },
  };
}

/** Removes the marker of a creation that failed or was killed, so that the next cluster does not inherit it. */
export function removeStaleKindMarker(state: string): void {
  const file = path.join(state, KIND_MARKER_FILE);
  if (!existsSync(file) || hasCluster(state)) return;
  removeTreeSync(path.join(state, KIND_AUDIT_FOLDER));
  removeFileSync(file);
}
