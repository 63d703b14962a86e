/** Settings that only the envtest launcher passes to `startCluster`. They are not part of the library's API. */
import type { PortRange } from "../server/pipeline/resources/node-ports.js";
import type { ClusterOptions } from "./options/index.js";

export const LAUNCHER_SETTINGS = Symbol("launcher settings");

interface LauncherSettings {
  readonly nodePorts?: PortRange;
  /** Sent once, as `Warning` headers. */
  readonly warnings?: readonly string[];
}

export interface LauncherOptions extends ClusterOptions {
  readonly [LAUNCHER_SETTINGS]?: LauncherSettings;
}

export const launcherSettings = (options: LauncherOptions): LauncherSettings => options[LAUNCHER_SETTINGS] ?? {};
