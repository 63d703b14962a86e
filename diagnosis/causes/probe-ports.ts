/** Finds the fix for a probe whose port is closed, from the ports on which its pod listens. */

import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { advise, type Fix, say } from "../../client/explanations/phrase.js";
import type { NetworkAddress } from "../../containers/contract/index.js";
import type { ProbeFailure } from "../../kubelet/pod/evidence.js";
import type { RefusalEntry } from "../../kubelet/pod/refusals.js";
import { isLoopback } from "../../simulation/kernel/loopback.js";
import { findDatabaseImage } from "../containers/database-images.js";
import { HANDLERS, type InspectedContainer, PROBES } from "../containers/inspected.js";
import type { CheckContext } from "../context.js";
import { formatList, formatObject } from "../findings/finding.js";
import { ifSo, inSteps } from "../findings/fix-steps.js";
import { locateField, patchPodSpec } from "../fixes/pod-patch.js";
import { changePodSpec } from "../fixes/spec-change.js";
import { reachablePorts, setTargetPort } from "../network/endpoints.js";
import { servicesSelecting } from "../objects/services.js";
import { topWorkloadOf } from "../objects/workloads.js";
import { describeIgnoredListeners } from "./ignored-settings.js";

/** The mistake may as well be in the server's configuration. */
const unlessServed = (port: number, change: Fix): Fix => ifSo(say`unless the server should use port ${port}`, change);

const declares = (list: Container["ports"] = [], port: number) => list.some((other) => other.containerPort === port);

/** Lists the open ports that must be the container's. No socket tells its container, so beside others, only a declaration does. */
function listOwnPorts({ pod, container }: InspectedContainer, ports: readonly number[]): readonly number[] {
  const isAlone = pod.spec.containers.length === 1 && !pod.spec.initContainers?.some((init) => init.restartPolicy);
  return isAlone ? ports : ports.filter((port) => declares(container.ports, port));
}

/** Lists the fields, below a container, of the declaration and the probes that have a port. */
function locatePort(container: Container, port: string | number): string[] {
  const declaration =
    container.ports?.findIndex(({ name, containerPort }) => [name, containerPort].includes(port)) ?? -1;
  const declared = declaration >= 0 ? [`ports[${declaration}].containerPort`] : [];
  if (typeof port === "string" && declared.length > 0) return declared;
  const probes = PROBES.flatMap((probe) =>
    HANDLERS.flatMap((handler) => (container[probe]?.[handler]?.port === port ? `${probe}.${handler}.port` : [])),
  );
  // Among several declarations, the right port may already have its own.
  return probes.length > 0 && container.ports?.length === 1 ? [...declared, ...probes] : probes;
}

/** Without these steps, the pod would become ready, but its Services would still forward to the closed port. */
const retargetServices = ({ informers }: CheckContext, pod: Pod, closedPort: number | undefined, port: number): Fix[] =>
  servicesSelecting(informers, pod.metadata.namespace, pod.metadata.labels).flatMap((service) =>
    (service.spec.ports ?? [])
      .filter(({ targetPort }) => targetPort === closedPort)
      .map((servicePort) => setTargetPort(service, servicePort, port)),
  );

/** `open` are the pod's sockets. The probe's port may also be a name that the container does not declare. */
export function adviseOnProbePort(
  context: CheckContext,
  target: InspectedContainer,
  { probe, closed }: ProbeFailure,
  open: readonly NetworkAddress[],
): Fix | undefined {
  const { pod, container } = target;
  const handler = HANDLERS.find((name) => container[probe]?.[name]);
  const { port, host }: { port?: string | number; host?: string } = (handler && container[probe]?.[handler]) ?? {};
  const isDeclaredName = container.ports?.some(({ name }) => name === port);
  if (port === undefined || host || (!closed && (typeof port === "number" || isDeclaredName))) return undefined;
  // The server may listen on that port, but only on localhost, or only outside the simulation.
  if (open.some((socket) => socket.port === closed?.port) || describeIgnoredListeners(context, target).length > 0)
    return undefined;
  // A database would not answer such a probe on any port.
  if (handler !== "tcpSocket" && findDatabaseImage(container.image ?? "")) return undefined;

  const workload = topWorkloadOf(context.informers, pod);
  const ports = listOwnPorts(target, reachablePorts(open));
  // A webhook may have added the container or the probe, so this looks in the template.
  const inTemplate = locateField(workload, target.field)?.value as Container | undefined;
  const fields = inTemplate ? locatePort(inTemplate, port).map((field) => `${target.field}.${field}`) : [];
  if (ports.length === 0 || fields.length === 0) return undefined;
  const field = isDeclaredName ? `ports[${port}].containerPort` : `${probe}.${handler}.port`;
  const value = ports.length === 1 ? ports[0] : say`one of ${formatList(ports)}`;
  const change = advise`set ${field} of container ${container.name} in ${formatObject(workload.ref)} to ${value}`;
  const set = closed ? unlessServed(closed.port, change) : change;
  if (ports.length > 1) return changePodSpec(context, pod, set);
  const fix = patchPodSpec(context, pod, set, fields, ports[0]);
  return inSteps([fix, ...retargetServices(context, pod, closed?.port, ports[0])]);
}

/** The same for the command of an exec probe, which has connected to its own pod. */
export function adviseOnProbeCommand(
  context: CheckContext,
  target: InspectedContainer,
  entry: RefusalEntry,
): Fix | undefined {
  const { pod, container } = target;
  if (entry.kind || entry.refusal.reason !== "closed" || !entry.source.endsWith("Probe")) return undefined;
  const { endpoint, open = [] } = entry.refusal;
  const isOwn = isLoopback(endpoint.address) || endpoint.address === pod.status?.podIP;
  const ports = listOwnPorts(target, [...new Set(open.map(({ port }) => port))]);
  if (!isOwn || ports.length !== 1 || ports[0] === endpoint.port) return undefined;
  if (describeIgnoredListeners(context, target).length > 0) return undefined;
  const workload = formatObject(topWorkloadOf(context.informers, pod).ref);
  const set = advise`make ${entry.source}.exec.command of container ${container.name} in ${workload} use port ${ports[0]}`;
  return changePodSpec(context, pod, unlessServed(endpoint.port, set));
}
