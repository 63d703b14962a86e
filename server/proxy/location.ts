/**
 * Resolves the pod, Service or node in a proxy request to an IP address and port. Sources: ResourceLocation in
 * pkg/registry/core/pod/strategy.go, pkg/registry/core/service/storage/storage.go and
 * pkg/registry/core/node/strategy.go.
 */
import { endpoints as ENDPOINTS } from "../../api/kinds/core/endpoints/index.js";
import { node as NODE } from "../../api/kinds/core/node/index.js";
import { pod as POD } from "../../api/kinds/core/pod/index.js";
import { service as SERVICE } from "../../api/kinds/core/service/index.js";
import { endpointSlice } from "../../api/kinds/discovery/endpointslice/index.js";
import { type Kind, storageKey } from "../../api/kinds/kind.js";
import type {
  EndpointAddress,
  EndpointSubset,
  Endpoints,
  Node,
  Pod,
  Service,
} from "../../api/kinds/schema/api/core.v1.js";
import { isGlobalUnicast } from "../../api/machinery/addresses.js";
import { quote } from "../../api/machinery/field.js";
import { type ApiError, badRequest, bareInternalError, customError } from "../errors.js";
import { decodeEntry } from "../objects/entries.js";
import type { Services } from "../pipeline/contracts/types.js";
import { get } from "../pipeline/verbs/get.js";
import { type SchemeNamePort, splitSchemeNamePort } from "./names.js";

export interface ProxyLocation {
  readonly isSecure: boolean;
  /** The host address, without IPv6 brackets. */
  readonly address: string;
  /** The port in the request; "" for the scheme's default. */
  readonly port: string;
}

/** Finds the address of a proxy target, or throws an ApiError. `id` is the target as written in the URL. */
type Locate = (services: Services, namespace: string, target: SchemeNamePort, id: string) => ProxyLocation;

export const serviceUnavailable = (message: string): ApiError => customError(503, "ServiceUnavailable", message);

const getObject = <T>(services: Services, kind: Kind, namespace: string, name: string): T =>
  get(services, { kind, namespace, name, subresource: "" }).object as unknown as T;

const locatePod: Locate = (services, namespace, { scheme, name, port }) => {
  const { spec, status } = getObject<Pod>(services, POD, namespace, name);
  const firstContainerPort = spec?.containers?.find(({ ports }) => ports?.length)?.ports?.[0]?.containerPort;
  const address = status?.podIPs?.[0]?.ip ?? "";
  if (!isGlobalUnicast(address)) throw badRequest("address not allowed");
  return { isSecure: scheme === "https", address, port: port || String(firstContainerPort ?? "") };
};

/**
 * Whether an endpoint refers to an existing pod that still has the endpoint's IP address. Requests are proxied only to
 * such endpoints.
 */
function isValidPodEndpoint(services: Services, namespace: string, { ip, targetRef }: EndpointAddress): boolean {
  if (targetRef?.namespace !== namespace || !targetRef.name) return false;
  const entry = services.store.get(`/registry/pods/${namespace}/${targetRef.name}`);
  if (entry === undefined) return false;
  const pod = getObject<Pod>(services, POD, namespace, targetRef.name);
  return (pod.status?.podIPs ?? []).some((podIP) => podIP.ip === ip);
}

/** Rotates a list by a random offset. */
function rotateRandomly<T>(items: readonly T[], random: () => number): readonly T[] {
  const offset = items.length > 1 ? Math.floor(random() * items.length) : 0;
  return [...items.slice(offset), ...items.slice(0, offset)];
}

/** Lists the ready endpoints in a Service's EndpointSlices, in the format of Endpoints. */
const listSliceSubsets = ({ store }: Services, namespace: string, service: string): EndpointSubset[] =>
  store
    .list(storageKey(endpointSlice, namespace, ""))
    .entries.map((entry) => decodeEntry(entry, endpointSlice))
    .filter(({ metadata }) => metadata.labels?.["kubernetes.io/service-name"] === service)
    .map(({ endpoints, ports }) => ({
      addresses: endpoints
        ?.filter(({ conditions }) => conditions?.ready !== false)
        .map(({ addresses, targetRef }) => ({ ip: addresses?.[0] ?? "", targetRef })),
      ports: ports?.flatMap(({ name, port }) => (port === undefined ? [] : [{ name, port }])),
    }));

/** Returns the name of a Service's port. `port` is either that name or the port's number. */
function resolveServicePortName(services: Services, namespace: string, { name, port }: SchemeNamePort): string {
  const isNumber = /^[+-]?\d+$/.test(port);
  if (!isNumber) return port;
  const service = getObject<Service>(services, SERVICE, namespace, name);
  const matchedPort = service.spec?.ports?.find((servicePort) => servicePort.port === Number(port));
  if (!matchedPort) throw serviceUnavailable(`no service port ${Number(port)} found for service ${quote(name)}`);
  return matchedPort.name ?? "";
}

const locateService: Locate = (services, namespace, target, id) => {
  const { scheme, name } = target;
  const portName = resolveServicePortName(services, namespace, target);
  const usesSlices = services.kinds.release.features.ServiceProxyUsesEndpointSlices;
  const subsets = usesSlices
    ? listSliceSubsets(services, namespace, name)
    : getObject<Endpoints>(services, ENDPOINTS, namespace, name).subsets;
  if (!subsets?.length) throw serviceUnavailable(`no endpoints available for service ${quote(name)}`);

  const random = (): number => services.random();
  for (const { addresses = [], ports = [] } of rotateRandomly(subsets, random)) {
    const matchedPort = ports.find((endpointPort) => (endpointPort.name ?? "") === portName);
    if (!matchedPort) continue;
    const endpoint = rotateRandomly(addresses, random).find((address) =>
      isValidPodEndpoint(services, namespace, address),
    );
    if (endpoint) return { isSecure: scheme === "https", address: endpoint.ip, port: String(matchedPort.port) };
  }
  throw serviceUnavailable(`no endpoints available for service ${quote(usesSlices ? name : id)}`);
};

const KUBELET_PORT = 10250;

const locateNode: Locate = (services, _, { scheme, name, port }) => {
  const { status } = getObject<Node>(services, NODE, "", name);
  const addresses = status?.addresses ?? [];
  if (addresses.length === 0) throw bareInternalError("no preferred addresses found; known addresses: []");
  // Use the node's IP address directly. Upstream prefers its host name, which resolves to the same address.
  const { address } = addresses.find(({ type }) => type === "InternalIP") ?? addresses[0];
  const kubeletPort = String(status?.daemonEndpoints?.kubeletEndpoint?.Port || KUBELET_PORT);
  // Connect to the kubelet without TLS. A real kubelet uses TLS on this port, but the simulated one is in this process.
  if (port === "" || port === kubeletPort) return { isSecure: false, address, port: kubeletPort };
  return { isSecure: scheme === "https", address, port };
};

const LOCATORS: Readonly<Record<string, Locate>> = { pods: locatePod, services: locateService, nodes: locateNode };

/** Resolves a proxy target. `id` is the `[scheme:]name[:port]` path segment. */
export function resolveProxyLocation(
  services: Services,
  resource: string,
  namespace: string,
  id: string,
): ProxyLocation {
  const target = splitSchemeNamePort(id);
  if (!target) {
    const singular = resource.slice(0, -"s".length);
    throw badRequest(`invalid ${singular} request ${quote(id)}`);
  }
  return LOCATORS[resource](services, namespace, target, id);
}
