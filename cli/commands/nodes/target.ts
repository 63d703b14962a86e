/** The target cluster of `mockube nodes`, and its simulated nodes. */
import { existsSync } from "node:fs";
import path from "node:path";
import type { Node } from "../../../client/api.js";
import { kubectlFiles } from "../../../client/kubeconfig/locations.js";
import { type ClusterApi, connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { UserError } from "../../../host/user-error.js";
import { confirm, isInteractive } from "../../output/confirm.js";

interface NodesTarget extends ClusterApi {
  /** A unique ID of the cluster. */
  readonly id: string;
  readonly nodes: readonly Node[];
}

const NODES = "/api/v1/nodes";

/** Connects with the given kubeconfig, or with kubectl's default. */
export async function connectTo(kubeconfig: string | undefined, context: string | undefined): Promise<NodesTarget> {
  const files = kubeconfig ? [path.resolve(kubeconfig)] : kubectlFiles();
  if (!files.some((file) => existsSync(file)))
    throw new UserError(`no kubeconfig at ${files.join(" or ")}: specify one with --kubeconfig`);

  const isInProcess = false;
  const api = await connect(files, isInProcess, context);
  // Kubernetes clusters have no ID. By convention, the UID of the kube-system namespace is used instead.
  const { metadata } = await requireSuccess(api.request("GET", "/api/v1/namespaces/kube-system"));
  const { items } = await requireSuccess(api.request("GET", NODES));
  return { ...api, id: metadata.uid, nodes: items };
}

/** Asks for confirmation before writing to a cluster that has real nodes. */
export async function confirmRealNodes(
  { access, nodes }: NodesTarget,
  isConfirmed: boolean,
  hasTerminal = isInteractive(),
): Promise<void> {
  const { isReal } = await import("../../../cluster/remote-nodes/simulated.js");
  const real = nodes.filter(isReal).map(({ metadata }) => metadata.name);
  if (isConfirmed || real.length === 0) return;
  const shownNames = real.length > 3 ? `${real.slice(0, 3).join(", ")} and ${real.length - 3} more` : real.join(", ");
  const fact = `${access.url} has ${real.length === 1 ? "a node that is" : "nodes that are"} not simulated: ${shownNames}`;
  if (!hasTerminal) throw new UserError(`${fact}. Add --yes to join simulated nodes to it`);
  await confirm(`${fact}. Join simulated nodes to it?`);
}

/** Deletes the simulated Node objects and returns their count. The cluster's controllers clean up their pods. */
export async function removeNodes({ request, nodes }: NodesTarget): Promise<number> {
  const [{ isSimulated }, { forEachConcurrently }] = await Promise.all([
    import("../../../cluster/remote-nodes/simulated.js"),
    import("../../../api/machinery/concurrently.js"),
  ]);
  const simulated = nodes.filter(isSimulated);
  await forEachConcurrently(simulated, async ({ metadata }) => {
    const { code, body } = await request("DELETE", `${NODES}/${metadata.name}`);
    // Ignore a node that is already gone. Check the reason rather than the code, because a gateway can also respond
    // with 404.
    if (code >= 300 && body?.reason !== "NotFound")
      throw new UserError(body?.message ?? `the server responded with ${code}`);
  });
  return simulated.length;
}
