/** Prepares this machine for the `realImages` option. This file and `runtimes/oci` are loaded only for it. */
import type { Logger } from "../../client/component/types.js";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { UserError } from "../../client/user-error.js";
import type { ClusterServices } from "../../runtimes/oci/context.js";
import { requireImageHost } from "../../runtimes/oci/host.js";
import { OciRuntime } from "../../runtimes/oci/runtime.js";
import { openUserNamespace } from "../../runtimes/oci/sandbox.js";
import { PodmanStore } from "../../runtimes/oci/store.js";
import { WorkFolder } from "../../runtimes/oci/work-folder.js";

const MAX_REMEMBERED_NOTICES = 1000;

interface RealImageSettings {
  readonly names: readonly string[];
  readonly stateFolder: string | undefined;
  readonly log: Logger;
  notify(notice: string): void;
}

/** What a cluster shares with its forks. */
export interface RealImages extends Pick<WorkFolder, "reservePath"> {
  /** Call it once the cluster owns its state folder. */
  openWorkFolder(): Promise<void>;
  createRuntime(cluster: ClusterServices): OciRuntime;
}

/** Throws if this machine cannot run real images. */
export async function openRealImages(
  { names, stateFolder, log, notify }: RealImageSettings,
  shutdown: ShutdownStack,
): Promise<RealImages> {
  const notices = new Set<string>();
  const warn = (notice: string): void => {
    if (!notices.has(notice)) notify(notice);
    if (notices.size >= MAX_REMEMBERED_NOTICES) notices.clear();
    notices.add(notice);
  };
  const host = requireImageHost(log);
  const userNamespacePid = await openUserNamespace(host, shutdown).catch((error: Error) => {
    throw new UserError(`real images need permission to create user namespaces: ${error.message}`);
  });
  const store = new PodmanStore(host);
  shutdown.add(() => store.close());
  const workFolder = new WorkFolder(host, stateFolder);

  return {
    async openWorkFolder() {
      shutdown.add(() => workFolder.close());
      // A cluster must start on a full disk. Its first container tries again.
      await workFolder.open().catch((error: Error) => warn(error.message));
    },
    reservePath: () => workFolder.reservePath(),
    createRuntime: (cluster) => new OciRuntime({ names, host, store, userNamespacePid, workFolder, warn }, cluster),
  };
}
