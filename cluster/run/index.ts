/**
 * The routes of `mockube run`, which replaces a workload's container with a local process. The cluster never connects
 * to the user's machine.
 */

import type { Duplex } from "node:stream";
import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { DeploymentSpec } from "../../api/kinds/schema/api/apps.v1.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { quote } from "../../api/machinery/field.js";
import { PODS, type Pod, SERVICES } from "../../client/api.js";
import { type Informers, isNotFound } from "../../client/index.js";
import { badRequest, customError, notFound } from "../../server/errors.js";
import { ConnectionHijack, type ControlRoutes, requiredParameter } from "../../server/http/control.js";
import type { ClusterMethods } from "../calls/index.js";
import type { SimulatedPods } from "../components/simulated-pods.js";
import type { ControlPlane } from "../types.js";
import { pipeBothWays } from "./messages.js";
import { watchClusterPorts } from "./ports.js";
import { RunSession } from "./session.js";

const WORKLOAD_KINDS = ["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"];
const DEFAULT_CONTAINER_ANNOTATION = "kubectl.kubernetes.io/default-container";

/**
 * Returns the container that kubectl would choose. Source: kubectl pkg/cmd/util/podcmd FindOrDefaultContainerByName.
 */
function findOrDefaultContainer(
  { metadata, spec }: DeploymentSpec["template"],
  requested: string | null,
  workload: string,
): string {
  const names = spec?.containers.map(({ name }) => name) ?? [];
  if (requested && !names.includes(requested))
    throw badRequest(`container ${requested} not found in ${workload}, which has: ${names.join(", ")}`);
  if (requested) return requested;
  const annotated = metadata?.annotations?.[DEFAULT_CONTAINER_ANNOTATION];
  return names.find((name) => name === annotated) ?? names[0];
}

/** Lists the numeric target ports of the Services that select a pod. */
const serviceTargetPorts = (informers: Informers, { metadata }: Pod): number[] =>
  informers
    .informer<Service>(SERVICES)
    .list(metadata.namespace)
    .filter(({ spec }) => spec?.selector && matchesLabelSelector({ matchLabels: spec.selector }, metadata.labels))
    .flatMap(({ spec }) => spec?.ports ?? [])
    .flatMap(({ targetPort }) => (typeof targetPort === "number" ? [targetPort] : []));

/** The container that a session replaces in each pod of a workload. */
interface ReplacedContainer {
  /** Also serves as the session's ID. */
  readonly id: string;
  readonly namespace: string;
  readonly container: string;
  /** Whether a pod belongs to the workload. */
  isSelected(pod: Pod): boolean;
}

/** Finds the container to replace in a workload such as `deployment/web`. */
async function findReplacedContainer(
  get: ClusterMethods["get"],
  reference: string,
  query: URLSearchParams,
): Promise<ReplacedContainer> {
  const workload = await get(reference, { namespace: query.get("namespace") || undefined });
  if (!WORKLOAD_KINDS.includes(workload.kind) || workload.apiVersion !== "apps/v1")
    throw badRequest(
      `${reference} is a ${workload.kind}: name a Deployment, a StatefulSet, a DaemonSet or a ReplicaSet`,
    );

  const { namespace = "", name } = workload.metadata;
  const { selector, template } = workload.spec as DeploymentSpec;
  const container = findOrDefaultContainer(template, query.get("container"), reference);
  const id = [namespace, workload.kind, name, container].join("/");
  const isSelected = ({ metadata }: Pod): boolean =>
    metadata.namespace === namespace && matchesLabelSelector(selector, metadata.labels);
  return { id, namespace, container, isSelected };
}

export function runRoutes({ pods, informers, client }: ControlPlane, get: ClusterMethods["get"]): ControlRoutes {
  const sessions = new Map<string, RunSession>();

  /**
   * Deletes the simulated pods, so that the workload recreates them with the local process. A failure closes the
   * session's connection.
   */
  function recreatePods({ namespace, isSelected }: ReplacedContainer, connection: Duplex): void {
    for (const pod of informers.informer<Pod>(PODS).list(namespace).filter(isSelected)) {
      client
        .resource(PODS)
        .delete(namespace, pod.metadata.name ?? "")
        .catch((error: unknown) => {
          if (!isNotFound(error)) connection.destroy();
        });
    }
  }

  function startSession(
    connection: Duplex,
    simulatedPods: SimulatedPods,
    { id, container, isSelected }: ReplacedContainer,
    usesPodNetwork: boolean,
  ): void {
    const stopReplacing = simulatedPods.registerStandIn((pod, spec) =>
      spec.name === container && isSelected(pod) ? session.createStandIn(pod, spec) : undefined,
    );
    const ports = usesPodNetwork ? watchClusterPorts(informers) : undefined;
    const targetPorts = (pod: Pod): number[] => serviceTargetPorts(informers, pod);
    const onEnd = (): void => {
      stopReplacing();
      ports?.stop();
      sessions.delete(id);
    };
    const session = new RunSession(connection, { id, targetPorts, onEnd, clusterPorts: ports?.list });
    sessions.set(id, session);
  }

  function requireSession(query: URLSearchParams): RunSession {
    const session = sessions.get(requiredParameter(query, "run"));
    if (!session) throw notFound({ group: "mockube.dev", resource: "runs" }, requiredParameter(query, "run"));
    return session;
  }

  return {
    async "POST run"(query) {
      if (!pods) throw badRequest("this cluster has no kubelets, so no pod can run");
      const reference = requiredParameter(query, "workload");
      const replaced = await findReplacedContainer(get, reference, query);
      const { id, container } = replaced;
      if (sessions.has(id))
        throw customError(
          409,
          "Conflict",
          `another mockube run is already attached to container ${quote(container)} of ${reference}`,
        );

      return new ConnectionHijack((connection) => {
        // Check again, in case another session has attached since the check above.
        if (sessions.has(id)) return void connection.destroy();
        const usesPodNetwork = query.get("network") === "pod";
        startSession(connection, pods, replaced, usesPodNetwork);
        recreatePods(replaced, connection);
      });
    },

    // Carries a connection from a client in the cluster to the local process.
    "POST run/accept"(query) {
      const acceptTunnel = requireSession(query).takeTunnelCallback(Number(requiredParameter(query, "connection")));
      if (!acceptTunnel) throw badRequest("no client is waiting for this connection");
      return new ConnectionHijack(acceptTunnel);
    },

    // Carries a connection from the local process to an address in the cluster.
    async "POST run/connect"(query) {
      const address = requiredParameter(query, "address");
      const port = Number(requiredParameter(query, "port"));
      const { network } = requireSession(query);
      const upstream = await network?.connect(address, port).catch(() => undefined);
      if (!upstream) throw customError(502, "BadGateway", `no program answers at ${address}:${port}`);
      return new ConnectionHijack((connection) => pipeBothWays(connection, upstream));
    },
  };
}
