/**
 * The routes of `mockube run`, which replaces containers with local processes. The cluster never connects to the user's
 * machine, and no request makes it start a process.
 */

import type { Duplex } from "node:stream";
import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { DeploymentSpec } from "../../api/kinds/schema/api/apps.v1.js";
import { quote } from "../../api/machinery/field.js";
import { PODS, type Pod } from "../../client/api.js";
import { isNotFound } from "../../client/index.js";
import { parseJsonRecord } from "../../host/files/json-record.js";
import { pipeBothWays } from "../../runtimes/common/pipe.js";
import { LauncherLink } from "../../runtimes/local/link.js";
import { exchangeMessages, type FromProcess, type ToProcess } from "../../runtimes/local/messages.js";
import { serviceTargetPorts, watchClusterPorts } from "../../runtimes/local/ports.js";
import { SharedProcess } from "../../runtimes/local/shared-process.js";
import { describeVersionConflict, OWN_VERSION } from "../../runtimes/local/version.js";
import { badRequest, customError, notFound } from "../../server/errors.js";
import { ConnectionHijack, type ControlEndpoints, requiredParameter } from "../../server/http/control.js";
import type { ClusterMethods } from "../methods/index.js";
import { isImageName } from "../options/mappings.js";
import type { PlaneWith } from "../plane/types.js";
import type { SimulatedPods } from "../pods/simulated-pods.js";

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

function requireSameVersion(query: URLSearchParams): void {
  const conflict = describeVersionConflict(query.get("version") ?? undefined);
  if (conflict) throw badRequest(conflict);
}

export function runRoutes(
  {
    config,
    evidence,
    components: { pods },
    api: { informers, client },
  }: PlaneWith<"config" | "api" | "components" | "evidence">,
  get: ClusterMethods["get"],
): ControlEndpoints {
  const sessions = new Map<string, LauncherLink>();
  const isAttached = (id: string): boolean => sessions.get(id)?.isClosed === false;

  function requirePods(): SimulatedPods {
    if (!pods) throw badRequest("this cluster has no kubelets, so no pod can run");
    return pods;
  }

  function openSession(
    connection: Duplex,
    id: string,
    createLink: (send: (message: ToProcess) => void) => LauncherLink,
  ): LauncherLink {
    const link: LauncherLink = createLink(
      exchangeMessages<FromProcess, ToProcess>(connection, (message) => link.receive(message)),
    );
    sessions.set(id, link);
    connection.on("close", () => {
      link.close();
      if (sessions.get(id) === link) sessions.delete(id);
    });
    link.send({ type: "hello", run: id });
    return link;
  }

  /**
   * Deletes the simulated pods, so that the workload recreates them with the local process. A failure closes the
   * session's connection.
   */
  function recreatePods(oldPods: readonly Pod[], connection: Duplex): void {
    for (const { metadata } of oldPods) {
      client
        .resource(PODS)
        .delete(metadata.namespace ?? "", metadata.name ?? "")
        .catch((error: unknown) => {
          if (!isNotFound(error)) connection.destroy();
        });
    }
  }

  function startSession(
    connection: Duplex,
    simulatedPods: SimulatedPods,
    { id, namespace, container, isSelected }: ReplacedContainer,
    usesPodNetwork: boolean,
  ): void {
    const oldPods = informers.informer<Pod>(PODS).list(namespace).filter(isSelected);
    // An old pod can still start a container before its deletion is stored. The process must wait for a new pod.
    const oldUids = new Set(oldPods.map(({ metadata }) => metadata.uid));
    const stopReplacing = simulatedPods.registerExternalProgram((pod, spec) => {
      if (spec.name !== container || !isSelected(pod) || oldUids.has(pod.metadata.uid)) return undefined;
      return (config) => (process) => shared.serve({ pod, container: spec, config, process });
    });
    const ports = usesPodNetwork ? watchClusterPorts(informers) : undefined;
    const onClose = (): void => {
      stopReplacing();
      ports?.stop();
    };
    const link = openSession(connection, id, (send) => new LauncherLink({ send, onClose, clusterPorts: ports?.list }));
    simulatedPods.launchers.add(link, { subject: `mockube run for ${id}`, namespace, isPauseOptional: true });
    const shared = new SharedProcess({ link, targetPorts: (pod) => serviceTargetPorts(informers, pod) });
    recreatePods(oldPods, connection);
  }

  function requireSession(query: URLSearchParams): LauncherLink {
    const session = sessions.get(requiredParameter(query, "run"));
    if (!session) throw notFound({ group: "mockube.dev", resource: "runs" }, requiredParameter(query, "run"));
    return session;
  }

  return {
    "POST run": {
      namesCauses: "inErrors",
      async handle(query) {
        requireSameVersion(query);
        const simulatedPods = requirePods();
        const reference = requiredParameter(query, "workload");
        const replaced = await findReplacedContainer(get, reference, query);
        const { id, container } = replaced;
        if (isAttached(id))
          throw customError(
            409,
            "Conflict",
            `another mockube run is already attached to container ${quote(container)} of ${reference}`,
          );

        return new ConnectionHijack((connection) => {
          // Check again, in case another session has attached since the check above.
          if (isAttached(id)) return void connection.destroy();
          const usesPodNetwork = query.get("network") === "pod";
          startSession(connection, simulatedPods, replaced, usesPodNetwork);
        });
      },
    },

    "GET run/image": {
      namesCauses: "never",
      handle: () => ({
        version: OWN_VERSION,
        mappings: pods?.mappedImages.list() ?? [],
        realImages: config.options.realImages,
        inventory: evidence.simulatedImages.list(),
        modules: config.options.programs && Object.keys(config.options.programs),
      }),
    },

    "POST run/image": {
      namesCauses: "inErrors",
      handle(query) {
        requireSameVersion(query);
        const { mappedImages } = requirePods();
        if (config.options.outside === false)
          throw badRequest("this cluster is isolated, as in a class, so it maps no images");
        const image = requiredParameter(query, "image");
        if (!isImageName(image)) throw badRequest(`expected an image's name without a digest, not ${quote(image)}`);
        if (mappedImages.has(image))
          throw customError(409, "Conflict", `image ${image} is already mapped to a local program`);
        const network = query.get("network") === "pod" ? "pod" : "host";
        const ports = parseJsonRecord(query.get("ports") ?? "") as Record<number, number> | undefined;
        return new ConnectionHijack((connection) => {
          if (mappedImages.has(image)) return void connection.destroy();
          openSession(connection, `image:${image}`, (send) =>
            mappedImages.attach({ image, command: query.getAll("program"), network, ports, source: "command" }, send),
          );
        });
      },
    },

    // Carries a connection from a client in the cluster to the local process.
    "POST run/accept": {
      namesCauses: "inErrors",
      handle(query) {
        const acceptTunnel = requireSession(query).takeTunnelCallback(Number(requiredParameter(query, "connection")));
        if (!acceptTunnel) throw badRequest("no client is waiting for this connection");
        return new ConnectionHijack(acceptTunnel);
      },
    },

    // Carries a connection from the local process to an address in the cluster.
    "POST run/connect": {
      namesCauses: "inErrors",
      async handle(query) {
        const address = requiredParameter(query, "address");
        const port = Number(requiredParameter(query, "port"));
        const start = Number(requiredParameter(query, "start"));
        const upstream = await requireSession(query).connectFrom(start, address, port);
        if (!upstream) throw customError(502, "BadGateway", `no program answers at ${address}:${port}`);
        return new ConnectionHijack((connection) => pipeBothWays(connection, upstream));
      },
    },
  };
}
