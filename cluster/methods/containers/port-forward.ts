import { GATEWAY_GROUP } from "../../../api/kinds/gateway-api.js";
import { NODES, type Pod, SERVICES } from "../../../client/api.js";
import { isPoweredOff } from "../../../kubelet/node/status.js";
import { badRequest } from "../../../server/errors.js";
import { NAMESPACE_RULES } from "../../arguments/common-options.js";
import type { NamespacedOptions, ObjectLike } from "../../arguments/object-types.js";
import { formatOptionValue, validateCallOptions } from "../../arguments/rules.js";
import { formatTarget, type ObjectTarget, resolveTarget } from "../../arguments/targets.js";
import type { HostAccess } from "../../host-access/index.js";
import type { CallContext } from "../context/call-context.js";
import { assertKubeletResponds, explainLostNode, resolvePod } from "./find.js";

/** The type of `cluster.portForward`. */
export type PortForwardCall = (
  object: string | ObjectLike,
  port: number | string,
  options?: NamespacedOptions,
) => Promise<number>;

/** Accepts a port number, or a port name, which contains at least one letter. */
function parsePort(given: number | string): number | string {
  if (typeof given === "string" && /^[a-z\d-]*[a-z][a-z\d-]*$/.test(given)) return given;
  const port = /^\d+$/.test(String(given)) ? Number(given) : 0;
  if (port >= 1 && port <= 65_535) return port;
  throw badRequest(`the port must be a number from 1 to 65535 or a port name, not ${formatOptionValue(given)}`);
}

/** Resolves a Service port to its target port. Source: kubectl pkg/util LookupContainerPortNumberByServicePort. */
async function findTargetPort(
  { client }: CallContext,
  target: ObjectTarget,
  port: number | string,
): Promise<number | string> {
  if (target.kind.kind !== "Service" || target.kind.group !== "") return port;
  const { spec } = await client.resource(SERVICES).get(target.namespace, target.name);
  const servicePort = spec.ports?.find((item) => item.protocol === "TCP" && (item.port === port || item.name === port));
  if (!servicePort) throw badRequest(`${formatTarget(target)} has no TCP port ${port}`);
  const isHeadless = spec.clusterIP === "None";
  return isHeadless ? servicePort.port : (servicePort.targetPort ?? servicePort.port);
}

function findNamedPort({ spec }: Pod, portName: string): number | undefined {
  const containerPorts = [...spec.containers, ...(spec.initContainers ?? [])].flatMap(({ ports = [] }) => ports);
  return containerPorts.find(({ name }) => name === portName)?.containerPort;
}

function isOnPoweredOffNode({ informers }: CallContext, { spec }: Pod): boolean {
  const node = informers.informer(NODES).get("", spec.nodeName ?? "");
  return node !== undefined && isPoweredOff(node);
}

export const createPortForwardCall =
  (context: CallContext, { listen, forwardGateway }: HostAccess): PortForwardCall =>
  async (reference, givenPort, options = {}) => {
    validateCallOptions("portForward", options, NAMESPACE_RULES);
    const { streamingRuntime, kinds } = context;
    if (!streamingRuntime) throw badRequest("unable to forward port because no kubelet runs in this cluster");
    const port = parsePort(givenPort);
    const target = resolveTarget(kinds, reference, options.namespace);
    if (target.kind.group === GATEWAY_GROUP && target.kind.kind === "Gateway")
      return forwardGateway(target.namespace, target.name, port);

    const resolvePodAndPort = async ({ isOpen = false } = {}) => {
      const podPort = await findTargetPort(context, target, port);
      const pod = await resolvePod(context, reference, target.namespace);
      // A port that is already forwarded falls silent with a node that loses its power.
      if (!isOpen || !isOnPoweredOffNode(context, pod)) assertKubeletResponds(context, pod);
      const { metadata, status } = pod;
      const { name = "", uid = "" } = metadata;
      if (status?.phase !== "Running")
        throw badRequest(`unable to forward port because pod ${name} is not running. Current status=${status?.phase}`);
      const portNumber = typeof podPort === "number" ? podPort : findNamedPort(pod, podPort);
      if (portNumber === undefined) throw badRequest(`pod ${name} has no port named ${podPort}`);
      const unserved = streamingRuntime.explainUnserved?.({
        kind: "Pod",
        namespace: target.namespace,
        name,
        port: portNumber,
      });
      if (unserved) throw badRequest(`unable to forward port: ${unserved}`);
      return {
        podRef: { namespace: target.namespace, pod: name, uid },
        portNumber,
        lostNode: explainLostNode(context, pod),
      };
    };

    // Fail now, rather than at the first connection, if the pod or port cannot be used.
    const first = await resolvePodAndPort();
    // Containers outlive their Node object until mockube restarts, and only a connection shows which is the case.
    if (first.lostNode) {
      const connection = await streamingRuntime.portForward(first.podRef, first.portNumber).catch(() => {
        throw badRequest(`unable to forward port because pod ${first.podRef.pod} is not running${first.lostNode}`);
      });
      connection.destroy();
    }

    const listenerKey = `${target.kind.group} ${formatTarget(target)} ${port}`;
    return listen(listenerKey, async () => {
      // Each connection looks the pod up again, so that a client can reconnect after the pod was replaced.
      const { podRef, portNumber } = await resolvePodAndPort({ isOpen: true });
      return streamingRuntime.portForward(podRef, portNumber);
    });
  };
