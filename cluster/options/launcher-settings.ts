/** Private settings of `startCluster`, for mockube's `kind` command, envtest, worker threads, labs and tests. */

import type { Pod } from "../../client/api.js";
import type { Controller } from "../../client/controller/types.js";
import type { ControlEndpoints } from "../../server/http/control.js";
import type { PortRange } from "../../server/pipeline/resources/node-ports.js";
import type { DiskLimit } from "../../simulation/files/disk-budget.js";
import type { ClusterOptions } from "./index.js";
import type { KindSettings } from "./kind-settings.js";

export const LAUNCHER_SETTINGS = Symbol("launcher settings");

interface LauncherSettings {
  /** Wraps the control API of the cluster and of its forks. */
  readonly wrapControlRoutes?: (routes: ControlEndpoints) => ControlEndpoints;
  /** Wraps each component of the cluster and of its forks, so that a test can tell their requests apart. */
  readonly wrapComponent?: (component: Controller) => Controller;
  /** Whether the files that exec and attach change outside volumes survive a stop. Copies then keep nothing else. */
  readonly savesExecChanges?: boolean;
  /** Leaves out the notices about Jobs, init containers and what a copy loses. A lab takes its own snapshots. */
  readonly omitsInterruptedWork?: boolean;
  /** Whether advice is read in terminals that reach only this cluster, so that its commands name no kubeconfig. */
  readonly hasOwnTerminals?: boolean;
  /** Whether Ingresses are served at ports 80 and 443 of the simulated nodes. */
  readonly servesIngressOnNodes?: boolean;
  /** Whether Ingresses are served on the ports of the environment `local`, unless `publishIngress` names others. */
  readonly opensLocalIngress?: boolean;
  /** The nodes that get the control plane's pods, outside mockube's `kind` command. */
  readonly controlPlaneNodes?: readonly string[];
  /** Whether the metrics API is built in even with `kind-full`. */
  readonly keepsMetrics?: boolean;
  /**
   * Set if the cluster shares its disk and its process with those of other people, as in a class. It limits the files of
   * all pods together. A restore then copies in slices, and empties the files that it replaces if the disk is full.
   */
  readonly sharedDisk?: DiskLimit;
  /** Selects the pods that run no simulated program, as if they had the container mode `opaque`. */
  readonly isOpaque?: (pod: Pod) => boolean;
  /** Set if no person uses the cluster. It then has no warnings for tutorials, and no OpenAPI for `kubectl explain`. */
  readonly isUnattended?: boolean;
  /** How long a new container stays unready, unless the user has chosen a pace. */
  readonly defaultUnreadyMs?: number;
  readonly nodePorts?: PortRange;
  readonly kind?: KindSettings;
  /** Set if the launcher itself writes the kubeconfig that a config file names. */
  readonly writesKubeconfig?: boolean;
  /** Set if the launcher has locked the state folder, and keeps the lock until the cluster has stopped. */
  readonly holdsFolderLock?: boolean;
  /** Warnings for the API server to send once, as `Warning` response headers. */
  readonly warnings?: readonly string[];
}

export interface LauncherOptions extends ClusterOptions {
  readonly [LAUNCHER_SETTINGS]?: LauncherSettings;
}

export const launcherSettings = (options: LauncherOptions): LauncherSettings => options[LAUNCHER_SETTINGS] ?? {};
