/**
 * The routes of `mockube run`, which replaces a workload's container with a local process. The cluster never connects
 * to the user's machine.
 */

import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { DeploymentSpec } from "../../api/kinds/schema/api/apps.v1.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { quote } from "../../api/machinery/field.js";
import { PODS, type Pod, SERVICES } from "../../client/api.js";
import { isNotFound } from "../../client/index.js";
import { badRequest, customError, notFound } from "../../server/errors.js";
import { ConnectionHijack, type ControlRoutes, requiredParameter } from "../../server/http/control.js";
import type { ClusterMethods } from "../calls/index.js";
import type { ControlPlane } from "../types.js";
import { splice } from "./messages.js";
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
  return (
    requested || (names.find((name) => name === metadata?.annotations?.[DEFAULT_CONTAINER_ANNOTATION]) ?? names[0])
  );
}

export function runRoutes({ pods, informers, client }: ControlPlane, get: ClusterMethods["get"]): ControlRoutes {
  const sessions = new Map<string, RunSession>();

  const targetPorts = ({ metadata }: Pod): number[] =>
    informers
      .informer<Service>(SERVICES)
      .list(metadata.namespace)
      .filter(({ spec }) => spec?.selector && matchesLabelSelector({ matchLabels: spec.selector }, metadata.labels))
      .flatMap(({ spec }) => spec?.ports ?? [])
      .flatMap(({ targetPort }) => (typeof targetPort === "number" ? [targetPort] : []));

  function requireSession(query: URLSearchParams): RunSession {
    const session = sessions.get(requiredParameter(query, "run"));
    if (!session) throw notFound({ group: "mockube.dev", resource: "runs" }, requiredParameter(query, "run"));
    return session;
  }

  return {
    async "POST run"(query) {
      if (!pods) throw badRequest("this cluster has no kubelets, so no pod can run");
      const reference = requiredParameter(query, "workload");
      const workload = await get(reference, { namespace: query.get("namespace") || undefined });
      if (!WORKLOAD_KINDS.includes(workload.kind) || workload.apiVersion !== "apps/v1")
        throw badRequest(
          `${reference} is a ${workload.kind}: name a Deployment, a StatefulSet, a DaemonSet or a ReplicaSet`,
        );
      const { namespace = "", name } = workload.metadata;
      const { selector, template } = workload.spec as DeploymentSpec;
      const container = findOrDefaultContainer(template, query.get("container"), reference);
      const id = [namespace, workload.kind, name, container].join("/");
      if (sessions.has(id))
        throw customError(
          409,
          "Conflict",
          `another mockube run is already attached to container ${quote(container)} of ${reference}`,
        );
      const isSelected = ({ metadata }: Pod): boolean =>
        metadata.namespace === namespace && matchesLabelSelector(selector, metadata.labels);

      return new ConnectionHijack((connection) => {
        // Check again, in case another session has attached since the check above.
        if (sessions.has(id)) return void connection.destroy();
        const stopReplacing = pods.standIn((pod, spec) =>
          spec.name === container && isSelected(pod) ? session.standIn(pod, spec) : undefined,
        );
        const ports = query.get("network") === "pod" ? watchClusterPorts(informers) : undefined;
        const onEnd = (): void => {
          stopReplacing();
          ports?.stop();
          sessions.delete(id);
        };
        const session = new RunSession(connection, { id, targetPorts, onEnd, clusterPorts: ports?.list });
        sessions.set(id, session);
        // delete the simulated pods, so that the workload recreates them with the local process
        for (const pod of informers.informer<Pod>(PODS).list(namespace).filter(isSelected))
          client
            .resource(PODS)
            .delete(namespace, pod.metadata.name ?? "")
            .catch((error: unknown) => isNotFound(error) || connection.destroy());
      });
    },

    "POST run/accept"(query) {
      const acceptTunnel = requireSession(query).takeTunnelCallback(Number(requiredParameter(query, "connection")));
      if (!acceptTunnel) throw badRequest("no client is waiting for this connection");
      return new ConnectionHijack(acceptTunnel);
    },

    async "POST run/connect"(query) {
      const address = requiredParameter(query, "address");
      const port = Number(requiredParameter(query, "port"));
      const { network } = requireSession(query);
      const upstream = await network?.connect(address, port).catch(() => undefined);
      if (!upstream) throw customError(502, "BadGateway", `no program answers at ${address}:${port}`);
      return new ConnectionHijack((connection) => splice(connection, upstream));
    },
  };
}
