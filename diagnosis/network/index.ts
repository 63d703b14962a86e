/** Explains a failed lookup or connection. The record has the reason, and the current objects add the values and the fix. */

import { formatLabels } from "../../api/kinds/printing.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { PODS, type Pod } from "../../client/api.js";
import { type Phrase, type PhraseValue, say } from "../../client/explanations/phrase.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import type { NetworkRefusal } from "../../containers/contract/index.js";
import { servicesAt } from "../../kubelet/kube-proxy/index.js";
import type { NetworkFailure } from "../../kubelet/pod/refusals.js";
import { maskHost } from "../containers/secret-masking.js";
import { findServiceLinks } from "../evidence/injected.js";
import { describeProcessSockets } from "../evidence/process-sockets.js";
import { describeClosedPort, isClosed } from "../evidence/sockets.js";
import { formatList } from "../findings/finding.js";
import { declaredPorts, podAt, selectedPods, selectorOf } from "../objects/services.js";
import { topWorkloadOf } from "../objects/workloads.js";
import {
  blame,
  explainEndpoints,
  type Inquiry,
  type NetworkCause,
  nameFor,
  OVER,
  reachablePorts,
  retarget,
  type ServiceInquiry,
} from "./endpoints.js";
import { describeSilentServer } from "./name-servers.js";
import { explainName, explainOutage } from "./names.js";
import { explainDenial } from "./policies.js";

interface Connection {
  readonly port: number;
  /** Undefined if the client has connected to itself, or to no pod. */
  readonly server: Pod | undefined;
  readonly service: Service | undefined;
}

export interface RefusedConnection {
  /** The address that the client has dialled. */
  readonly host: string;
  readonly port: number;
  readonly refusal: NetworkRefusal;
  /** The client's address, if it is no pod. */
  readonly from?: string;
}

type Closed = Extract<NetworkRefusal, { reason: "closed" }>;

const NO_ROUTE: NetworkCause = { because: say`there was no route to it at that time` };

const findPort = (service: Service | undefined, port: number) =>
  service?.spec.ports?.find((other) => other.port === port && other.protocol === "TCP");

/** Programs that read a port with atoi take the value of a service link for 0. */
const findLinksAsPorts = (inquiry: Inquiry): Phrase[] =>
  containersWithFields(inquiry.pod.spec).flatMap(([container]) => {
    const { run, endCause } = inquiry.evidence(inquiry.pod.metadata.uid ?? "", container.name) ?? {};
    const read = (run?.variables ?? endCause?.run?.variables)?.keys() ?? [];
    return findServiceLinks(inquiry, inquiry.pod, container, [...read]);
  });

/** The address of a pod is not passed on to its replacement. */
function explainUnusedAddress(inquiry: ServiceInquiry, address: string): NetworkCause | undefined {
  const former = inquiry.formerAddresses.get(address);
  // A pod may as well have dialled an address outside the cluster.
  if (!former) return inquiry.pod ? undefined : { because: say`no pod or Service has this address` };
  const name = nameFor(inquiry, { metadata: former });
  const newAddress = inquiry.informers.informer(PODS).get(former.namespace, former.name)?.status?.podIP;
  return {
    because: say`no pod has this address now, and it belonged to a deleted pod, ${name}`,
    facts: newAddress ? [say`the new ${name} has the address ${newAddress}`] : [],
  };
}

function findConnection({ informers, pod }: ServiceInquiry, { host, port, refusal }: RefusedConnection): Connection {
  const [service] = servicesAt(informers, host);
  const address = "endpoint" in refusal ? refusal.endpoint.address : host;
  const server = address === pod?.status?.podIP ? undefined : podAt(informers, address);
  return { port, server, service };
}

export function explainRefusedConnection(inquiry: ServiceInquiry, attempt: RefusedConnection): NetworkCause {
  const { host, refusal, from } = attempt;
  if (refusal.reason === "closed" && inquiry.gateways?.gatewayAt(host))
    return { because: say`it had no working listener on that port` };
  const connection = findConnection(inquiry, attempt);
  const { port, server, service } = connection;
  if (refusal.reason === "fault") return { because: say`a partition or a powered-off node dropped its packets` };
  if (refusal.reason === "policy") return explainDenial(inquiry, refusal, "TCP", from);
  const servicePort = findPort(service, port);
  if (service && !servicePort) {
    const choices = formatList((service.spec.ports ?? []).map((other) => `${other.port}/${other.protocol}`));
    return {
      because: say`the Service has no port ${port}/TCP, only ${choices}`,
      facts: port === 0 && inquiry.pod ? findLinksAsPorts({ ...inquiry, pod: inquiry.pod }) : [],
    };
  }
  if (refusal.reason !== "closed") {
    const cause = service && explainEndpoints(inquiry, service, servicePort);
    if (cause || refusal.reason === "noEndpoint") return cause ?? OVER;
    return (!service && !server && explainUnusedAddress(inquiry, host)) || NO_ROUTE;
  }
  return explainClosedPort(inquiry, connection, refusal);
}

/** A selector that is too wide can lead a client to itself. */
function describeOwnEndpoint({ pod }: ServiceInquiry, service: Service | undefined, address: string): Phrase[] {
  const selector = service && address === pod?.status?.podIP && selectorOf(service);
  return selector ? [say`the Service selects ${formatLabels(selector)}, which the client's own pod has`] : [];
}

export function explainClosedPort(
  inquiry: ServiceInquiry,
  { port, server, service }: Connection,
  refusal: Closed,
): NetworkCause {
  const servicePort = findPort(service, port);
  const closed = refusal.endpoint.port;
  const { address } = refusal.endpoint;
  const owner = address === inquiry.pod?.status?.podIP ? say`the pod itself` : address;
  const because = describeClosedPort(server ? nameFor(inquiry, server) : owner, closed, refusal.open);
  const open = server ? inquiry.findListeners(server.metadata.uid ?? "", closed) : refusal.open;
  // The real server may open more ports than the simulated one.
  if (!open?.length) {
    if (!server) return { because, facts: describeOwnEndpoint(inquiry, service, address) };
    const cause = isPodReady(server) ? { because } : blame(inquiry, topWorkloadOf(inquiry.informers, server), because);
    return { ...cause, facts: describeProcessSockets(inquiry, server) };
  }
  const isRetargeted = typeof servicePort?.targetPort === "number" && servicePort.targetPort !== closed;
  if (isRetargeted || (server && !isClosed(closed, open))) return { because, isOver: true };
  if (service && servicePort) {
    // If another pod serves the port, the mistake may as well be in the selector.
    const isServed = selectedPods(inquiry.informers, service.metadata.namespace, selectorOf(service)).some((pod) => {
      const sockets = inquiry.findListeners(pod.metadata.uid ?? "", closed);
      return isPodReady(pod) && (!sockets || !isClosed(closed, sockets));
    });
    if (!isServed && server && !open.some((socket) => socket.port === closed))
      return { because, fix: retarget(service, servicePort, reachablePorts(open), declaredPorts(server.spec)) };
  }
  return { because };
}

/** Names the target of a connection. The program's own name for it comes first, unless that is the object's. */
function describePeer(
  inquiry: Inquiry,
  { host = "", name, config }: NetworkFailure,
  { server, service }: Connection,
): PhraseValue {
  const dialled = maskHost(inquiry.informers, inquiry.pod, name ?? host, config);
  const object = service ?? server;
  if (!object) return dialled;
  const known = service ? say`service ${nameFor(inquiry, service)}` : nameFor(inquiry, object);
  const isAlias = name === dialled && name.toLowerCase().split(".")[0] !== object.metadata.name;
  return isAlias ? say`${dialled} (${known})` : known;
}

export function explainFailure(inquiry: Inquiry, failure: NetworkFailure): NetworkCause & { readonly what: Phrase } {
  const { informers, pod } = inquiry;
  const { host, port, refusal, config } = failure;
  if (host === undefined) {
    const denial = refusal.reason === "policy" && explainDenial(inquiry, refusal, "UDP");
    return { what: say`a DNS query`, ...(denial || { because: describeSilentServer(inquiry, pod) }) };
  }
  const shownHost = maskHost(informers, pod, host, config);
  const secretLabel = shownHost === host ? undefined : host.toLowerCase().split(".")[0];
  if (port === undefined) {
    const masked = { ...inquiry, secretLabel, isUnsearched: refusal.reason === "noName" && refusal.isUnsearched };
    const cause = refusal.reason === "noName" ? explainName(masked, host) : explainOutage(masked, host, refusal);
    return { what: say`the lookup of ${shownHost}`, ...cause };
  }

  const attempt = { host, port, refusal };
  const gateway = refusal.reason === "closed" && inquiry.gateways?.gatewayAt(host);
  const peer = gateway
    ? `gateway/${gateway.metadata.name}`
    : describePeer(inquiry, failure, findConnection(inquiry, attempt));
  return { what: say`the connection to ${peer} on port ${port}`, ...explainRefusedConnection(inquiry, attempt) };
}
