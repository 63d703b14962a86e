/** Prepares this machine for the `realImages` option. This file and `runtimes/oci` are loaded only for it. */

import type { Logger } from "../../client/component/types.js";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { openClusterCgroup } from "../../runtimes/oci/cgroups/delegation.js";
import type { ClusterServices } from "../../runtimes/oci/context.js";
import { requireImageHost } from "../../runtimes/oci/host.js";
import { OciRuntime } from "../../runtimes/oci/runtime.js";
import { openUserNamespace } from "../../runtimes/oci/sandbox.js";
import { requireStep } from "../../runtimes/oci/setup-errors.js";
import { PodmanStore } from "../../runtimes/oci/store.js";
import { proveMachine } from "../../runtimes/oci/trial.js";
import { WorkFolder } from "../../runtimes/oci/work-folder.js";
import { RealImageUsage } from "./real-image-usage.js";

const MAX_REMEMBERED_NOTICES = 1000;

interface RealImageSettings {
  readonly names: readonly string[];
  readonly enforcesLimits: boolean;
  readonly stateFolder: string | undefined;
  readonly log: Logger;
  notify(notice: string): void;
}

/** What a cluster shares with its forks. */
export interface RealImages extends Pick<WorkFolder, "reservePath"> {
  readonly usage: RealImageUsage;
  /** Opens the work folder, and rejects if no pod could run. Call it once the cluster owns its state folder. */
  prepare(): Promise<void>;
  createRuntime(cluster: ClusterServices): OciRuntime;
}

/** Throws if this machine cannot run real images. */
export async function openRealImages(
  { names, enforcesLimits, stateFolder, log, notify }: RealImageSettings,
  shutdown: ShutdownStack,
): Promise<RealImages> {
  const notices = new Set<string>();
  const warn = (notice: string): void => {
    if (!notices.has(notice)) notify(notice);
    if (notices.size >= MAX_REMEMBERED_NOTICES) notices.clear();
    notices.add(notice);
  };
  const host = await requireImageHost(log, warn);
  // This comes first, so that all helper processes are in the scope.
  const cgroup = enforcesLimits ? await openClusterCgroup(log, shutdown) : undefined;
  const userNamespace = await requireStep("userNamespace", openUserNamespace(host, shutdown), host.tools);
  const store = new PodmanStore(host, warn);
  shutdown.add(() => store.close());
  const workFolder = new WorkFolder(host, stateFolder);
  const machine = { names, host, store, userNamespace, workFolder, cgroup, warn };

  return {
    usage: new RealImageUsage(names),
    async prepare() {
      shutdown.add(() => workFolder.close());
      await proveMachine(machine);
    },
    reservePath: () => workFolder.reservePath(),
    createRuntime: (cluster) => new OciRuntime(machine, cluster),
  };
}
