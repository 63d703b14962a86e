/** Finds out whether this machine can give a local program the pod's network, with the code that does so for a container. */
import { createShutdownStack, type ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../host/temporary/index.js";
import { runCommand } from "../../common/commands.js";
import { findNamespaceTools, NoNamespacesError, openMountNamespaces, refusedNamespaces } from "./mounts.js";
import { startGateway } from "./pod-network.js";

/** From the range for documentation. It exists only in the trial's own namespaces. */
const TRIAL_ADDRESS = "192.0.2.1";

async function openNamespaces(cleanup: ShutdownStack): Promise<void> {
  const tools = await findNamespaceTools({ hasNetwork: true });
  const folder = createTemporaryFolder();
  cleanup.add(() => removeTemporaryFolder(folder));
  const description = { mounts: [], machineAccess: "write", isolatesProcesses: true, workingDir: "/" } as const;
  const namespaces = await openMountNamespaces(tools, folder, description, { hostname: "trial" });
  cleanup.add(() => namespaces.close());
  namespaces.privateWrites.close();
  const gateway = await startGateway(tools, namespaces.holderPid, TRIAL_ADDRESS);
  cleanup.add(() => gateway.close());
  // The process gets its IDs from a second user namespace.
  await runCommand([...namespaces.enter, ...namespaces.becomeUser, "true"], {}).catch(refusedNamespaces("namespaces"));
}

/** A success is a fact about the machine, so the other clusters of this process need not wait for a trial. */
let hasSucceeded = false;

/** Returns only what keeps every container from starting. Any other failure, such as a full disk, may pass. */
export async function tryPodNetwork(): Promise<NoNamespacesError | undefined> {
  if (hasSucceeded) return undefined;
  const cleanup = createShutdownStack();
  try {
    await openNamespaces(cleanup);
    hasSucceeded = true;
    return undefined;
  } catch (error) {
    return error instanceof NoNamespacesError ? error : undefined;
  } finally {
    await cleanup.unwind();
  }
}
