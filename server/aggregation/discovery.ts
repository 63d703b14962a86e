/**
 * Fetches the list of resources that an aggregated API server offers, in the aggregated discovery format. Source:
 * kube-aggregator pkg/apiserver/handler_discovery.go fetchFreshDiscoveryForService.
 */

import type { APIResource } from "../../api/kinds/schema/api/meta.v1.js";
import type { ProxyTransport } from "../proxy/exchange.js";
import { get } from "./request.js";

const DISCOVERY_LIST_PARAMETER = "as=APIGroupDiscoveryList";
const ACCEPT = ["v2", "v2beta1"]
  .map((version) => `application/json;g=apidiscovery.k8s.io;v=${version};${DISCOVERY_LIST_PARAMETER}`)
  .join(",");

interface Subresource {
  readonly responseKind?: object;
}

interface AggregatedResource extends Subresource {
  readonly subresources?: readonly Subresource[];
}

/** One version of an API group and its resources, as listed in aggregated discovery. */
export interface DiscoveredVersion {
  readonly version: string;
  readonly resources?: readonly object[];
}

interface AggregatedGroup {
  readonly metadata?: { readonly name?: string };
  readonly versions?: readonly { readonly version: string; readonly resources?: readonly AggregatedResource[] }[];
}

const EMPTY_GVK = { group: "", version: "", kind: "" };
const toGroupVersionKind = ({ group = "", version = "", kind }: APIResource): object => ({ group, version, kind });
/** Adds an empty responseKind, because some clients fail without the field. */
const withResponseKind = <T extends Subresource>(resource: T): T => ({
  ...resource,
  responseKind: resource.responseKind ?? EMPTY_GVK,
});

/**
 * Converts a legacy discovery list to the aggregated format, which nests subresources under their resource. Source:
 * apiserver pkg/endpoints ConvertGroupVersionIntoToDiscovery.
 */
function toAggregatedDiscovery(legacyResources: readonly APIResource[]): readonly object[] {
  const subresourcesOf = (name: string): object[] =>
    legacyResources
      .filter((resource) => resource.name.startsWith(`${name}/`))
      .map((resource) => ({
        subresource: resource.name.slice(name.length + 1),
        responseKind: toGroupVersionKind(resource),
        verbs: resource.verbs ?? [],
      }));
  return legacyResources
    .filter((resource) => !resource.name.includes("/"))
    .map((resource) => {
      const subresources = subresourcesOf(resource.name);
      return {
        resource: resource.name,
        responseKind: toGroupVersionKind(resource),
        scope: resource.namespaced ? "Namespaced" : "Cluster",
        singularResource: resource.singularName ?? "",
        verbs: resource.verbs ?? [],
        ...(resource.shortNames?.length ? { shortNames: resource.shortNames } : {}),
        ...(resource.categories?.length ? { categories: resource.categories } : {}),
        ...(subresources.length > 0 ? { subresources } : {}),
      };
    });
}

/** Picks one group version out of an aggregated discovery document. */
function extractGroupVersion(body: Buffer, group: string, version: string): DiscoveredVersion {
  const { items = [] } = JSON.parse(body.toString()) as { readonly items?: readonly AggregatedGroup[] };
  const discoveredVersion = items
    .find(({ metadata }) => metadata?.name === group)
    ?.versions?.find((candidate) => candidate.version === version);
  const resources = discoveredVersion?.resources?.map((resource) => ({
    ...withResponseKind(resource),
    ...(resource.subresources ? { subresources: resource.subresources.map(withResponseKind) } : {}),
  }));
  return { version, ...(resources ? { resources } : {}) };
}

/**
 * Fetches the resources of a group version, falling back to legacy discovery. Throws if the server does not respond or
 * the response is invalid.
 */
export async function discover(
  getTransport: () => ProxyTransport,
  group: string,
  version: string,
): Promise<DiscoveredVersion> {
  const transport = getTransport();
  const rootResponse = await get(transport, "/apis", ACCEPT);
  const supportsAggregatedDiscovery =
    rootResponse.status === 200 && rootResponse.contentType.includes(DISCOVERY_LIST_PARAMETER);
  if (supportsAggregatedDiscovery) return extractGroupVersion(rootResponse.body, group, version);

  const path = group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
  const { status, body } = await get(transport, path, "application/json");
  if (status !== 200) throw new Error(`failed to download legacy discovery for ${path}: ${status}`);
  const { resources = [] } = JSON.parse(body.toString()) as { readonly resources?: readonly APIResource[] };
  return { version, resources: toAggregatedDiscovery(resources) };
}
