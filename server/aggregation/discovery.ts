/**
 * The resources of a server behind an aggregated API, in the form of aggregated discovery. Source: kube-aggregator
 * pkg/apiserver/handler_discovery.go fetchFreshDiscoveryForService.
 */

import type { APIResource } from "../../api/kinds/schema/api/meta.v1.js";
import type { ProxyTransport } from "../proxy/exchange.js";
import { get } from "./request.js";

const LIST = "as=APIGroupDiscoveryList";
const ACCEPT = ["v2", "v2beta1"]
  .map((version) => `application/json;g=apidiscovery.k8s.io;v=${version};${LIST}`)
  .join(",");

interface Subresource {
  readonly responseKind?: object;
}

interface AggregatedResource extends Subresource {
  readonly subresources?: readonly Subresource[];
}

/** A version in discovery. */
export interface DiscoveredVersion {
  readonly version: string;
  readonly resources?: readonly object[];
}

interface AggregatedGroup {
  readonly metadata?: { readonly name?: string };
  readonly versions?: readonly { readonly version: string; readonly resources?: readonly AggregatedResource[] }[];
}

const EMPTY = { group: "", version: "", kind: "" };
const kindOf = ({ group = "", version = "", kind }: APIResource): object => ({ group, version, kind });
/** Some client versions fail when the field is absent. */
const withKind = <T extends Subresource>(one: T): T => ({ ...one, responseKind: one.responseKind ?? EMPTY });

/** Source: apiserver pkg/endpoints ConvertGroupVersionIntoToDiscovery. */
function toAggregatedDiscovery(listed: readonly APIResource[]): readonly object[] {
  const below = (name: string): object[] =>
    listed
      .filter((one) => one.name.startsWith(`${name}/`))
      .map((one) => ({
        subresource: one.name.slice(name.length + 1),
        responseKind: kindOf(one),
        verbs: one.verbs ?? [],
      }));
  return listed
    .filter((one) => !one.name.includes("/"))
    .map((one) => {
      const subresources = below(one.name);
      return {
        resource: one.name,
        responseKind: kindOf(one),
        scope: one.namespaced ? "Namespaced" : "Cluster",
        singularResource: one.singularName ?? "",
        verbs: one.verbs ?? [],
        ...(one.shortNames?.length ? { shortNames: one.shortNames } : {}),
        ...(one.categories?.length ? { categories: one.categories } : {}),
        ...(subresources.length > 0 ? { subresources } : {}),
      };
    });
}

/** Throws when the server does not answer, or when its answer cannot be read. */
export async function discover(
  getTransport: () => ProxyTransport,
  group: string,
  version: string,
): Promise<DiscoveredVersion> {
  const way = getTransport();
  const all = await get(way, "/apis", ACCEPT);
  if (all.status === 200 && all.type.includes(LIST)) {
    const { items = [] } = JSON.parse(all.body.toString()) as { readonly items?: readonly AggregatedGroup[] };
    const found = items
      .find(({ metadata }) => metadata?.name === group)
      ?.versions?.find((one) => one.version === version);
    const resources = found?.resources?.map((one) => ({
      ...withKind(one),
      ...(one.subresources ? { subresources: one.subresources.map(withKind) } : {}),
    }));
    return { version, ...(resources ? { resources } : {}) };
  }
  const path = group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
  const { status, body } = await get(way, path, "application/json");
  if (status !== 200) throw new Error(`failed to download legacy discovery for ${path}: ${status}`);
  const { resources = [] } = JSON.parse(body.toString()) as { readonly resources?: readonly APIResource[] };
  return { version, resources: toAggregatedDiscovery(resources) };
}
