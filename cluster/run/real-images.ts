/** Runs chosen images with Podman and runc. This folder is loaded only for the `realImages` option. */

import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import type { Informers } from "../../client/index.js";
import { UserError } from "../../client/user-error.js";
import type { RunContainerState } from "../../runtimes/local/container.js";
import { ProcessLauncher } from "../../runtimes/local/launcher/index.js";
import { requireImageHost } from "../../runtimes/oci/host.js";
import { RealPods } from "../../runtimes/oci/pods.js";
import { openUserNamespace } from "../../runtimes/oci/sandbox.js";
import { PodmanStore } from "../../runtimes/oci/store.js";
import type { SimulatedPods } from "../components/simulated-pods.js";

/** Makes a cluster or a fork run the images. */
export type AttachRealImages = (pods: SimulatedPods, informers: Informers, warn: (notice: string) => void) => void;

/** Throws if this machine cannot run real images. */
export async function openRealImages(names: readonly string[], shutdown: ShutdownStack): Promise<AttachRealImages> {
  const host = requireImageHost();
  const userNamespacePid = await openUserNamespace(host, shutdown).catch((error: Error) => {
    throw new UserError(`real images need permission to create user namespaces: ${error.message}`);
  });
  const store = new PodmanStore(host.tools);
  shutdown.add(() => store.close());

  return ({ mappedImages, network }, informers, warn) => {
    const pods = new RealPods({ names, host, store, userNamespacePid }, informers, network);
    const link = mappedImages.attachRealImages(pods, (message) => queueMicrotask(() => launcher.receive(message)));
    const launcher: ProcessLauncher = new ProcessLauncher(
      {
        warn,
        prepare: (container, { outsidePause }) =>
          pods.prepare(container, container.realState as RunContainerState, outsidePause),
      },
      link.directTransport(),
    );
  };
}
