/**
 * Finds the pod, container and node of a request. Source: pkg/registry/core/pod strategy.go, LogLocation and
 * streamLocation.
 */
import type { Node, Pod } from "../../api/kinds/schema/api/core.v1.js";
import { badRequest, bareInternalError } from "../errors.js";
import type { Services } from "../pipeline/contracts/types.js";
import { get } from "../pipeline/verbs/get.js";

/** Returns a pod, or throws a 404. */
export function getPod(services: Services, namespace: string, name: string): Pod {
  const kind = services.kinds.find("", "v1", "pods");
  if (!kind) throw new Error("pods are not served");
  return get(services, { kind, namespace, name, subresource: "" }).object as unknown as Pod;
}

/** Returns a pod's container names in upstream's order. */
const listContainerNames = ({ spec }: Pod): string[] =>
  [...(spec?.initContainers ?? []), ...(spec?.containers ?? []), ...(spec?.ephemeralContainers ?? [])].map(
    ({ name }) => name,
  );

/** Resolves the requested container, which defaults to the pod's only container. Source: validateContainer. */
export function resolveContainer(pod: Pod, requested: string): string {
  const name = pod.metadata?.name;
  const names = listContainerNames(pod);
  if (requested) {
    if (!names.includes(requested)) throw badRequest(`container ${requested} is not valid for pod ${name}`);
    return requested;
  }
  const containers = pod.spec?.containers ?? [];
  if (containers.length === 1) return containers[0].name;
  const choices = containers.length > 0 ? `, choose one of: [${names.join(" ")}]` : "";
  throw badRequest(`a container name must be specified for pod ${name}${choices}`);
}

/**
 * Throws unless the node exists and has an address. The API server needs that address to forward a request to the
 * node's kubelet. Source: NodeConnectionInfoGetter.
 */
export function checkNode(services: Services, name: string): void {
  const kind = services.kinds.find("", "v1", "nodes");
  if (!kind) throw new Error("nodes are not served");
  const node = get(services, { kind, namespace: "", name, subresource: "" }).object as unknown as Node;
  if (!node.status?.addresses?.length) throw bareInternalError("no preferred addresses found; known addresses: []");
}
