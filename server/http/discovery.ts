import { createHash } from "node:crypto";
import type { ApiGroup } from "../../api/kinds/groups.js";
import { ALL_VERBS, apiVersionOf, type Kind, storedKind } from "../../api/kinds/kind.js";
import { VIEW_VERBS } from "../../api/kinds/status.js";
import { getSubresourceView } from "../pipeline/write/strategy.js";

interface DiscoverySubresource {
  readonly name: string;
  readonly kind: string;
  readonly group: string;
  readonly version: string;
  readonly verbs: readonly string[];
}

/** Lists the subresources of a kind. Those of built-in kinds are sorted by name. */
function subresourcesOf(kind: Kind): DiscoverySubresource[] {
  const subresources: DiscoverySubresource[] = [];
  const viewNames = [...(kind.status ? ["status"] : []), ...(kind.views ?? []).map((view) => view.name)];
  for (const name of viewNames) {
    const view = getSubresourceView(kind, name);
    if (view) subresources.push({ name, kind: kind.kind, group: "", version: "", verbs: view.verbs });
  }
  if (kind.scale)
    subresources.push({ name: "scale", kind: "Scale", group: "autoscaling", version: "v1", verbs: VIEW_VERBS });
  for (const connect of kind.connect ?? [])
    subresources.push({
      name: connect.name,
      kind: connect.kind,
      group: connect.group ?? "",
      version: connect.version ?? "",
      verbs: connect.verbs,
    });
  // Custom resources keep a fixed order: status, then scale.
  return kind.schema.builtIn ? subresources.sort((a, b) => (a.name < b.name ? -1 : 1)) : subresources;
}

const sortByResource = (kinds: readonly Kind[]): Kind[] =>
  [...kinds].sort((a, b) => (a.resource < b.resource ? -1 : 1));
const verbsOf = (kind: Kind): readonly string[] => kind.verbs ?? ALL_VERBS;

/** Computes a hash of the storage version, which aggregators compare. Source: discovery.StorageVersionHash. */
const storageVersionHash = (kind: Kind): string => {
  const { group, version, storageVersion = version, kind: name } = storedKind(kind);
  return createHash("sha256").update(`${group}/${storageVersion}/${name}`).digest().subarray(0, 8).toString("base64");
};

const resourceEntry = (kind: Kind): object => ({
  name: kind.resource,
  singularName: kind.singular,
  namespaced: kind.namespaced,
  kind: kind.kind,
  verbs: verbsOf(kind),
  ...(kind.shortNames?.length ? { shortNames: kind.shortNames } : {}),
  ...(kind.categories?.length ? { categories: kind.categories } : {}),
  ...(verbsOf(kind).includes("list") && !kind.computed ? { storageVersionHash: storageVersionHash(kind) } : {}),
});

const subresourceEntry = (kind: Kind, subresource: DiscoverySubresource): object => ({
  name: `${kind.resource}/${subresource.name}`,
  singularName: "",
  namespaced: kind.namespaced,
  ...(subresource.group ? { group: subresource.group } : {}),
  ...(subresource.version ? { version: subresource.version } : {}),
  kind: subresource.kind,
  verbs: subresource.verbs,
});

/** Builds the APIResourceList for a path such as `/apis/apps/v1`. */
export function resourceList(group: string, version: string, kinds: readonly Kind[]): object {
  const resources: object[] = [];
  for (const kind of sortByResource(kinds)) {
    resources.push(resourceEntry(kind));
    for (const subresource of subresourcesOf(kind)) resources.push(subresourceEntry(kind, subresource));
  }
  const groupVersion = apiVersionOf({ group, version });
  return { kind: "APIResourceList", ...(group ? { apiVersion: "v1" } : {}), groupVersion, resources };
}

const versionsOf = (group: ApiGroup) =>
  group.versions.map((version) => ({ groupVersion: `${group.name}/${version}`, version }));

/** Builds the APIGroup for a path such as `/apis/apps`. */
export const apiGroup = (group: ApiGroup): object => ({
  kind: "APIGroup",
  apiVersion: "v1",
  name: group.name,
  versions: versionsOf(group),
  preferredVersion: versionsOf(group)[0],
});

/** Builds the APIGroupList for `/apis`. */
export const apiGroupList = (groups: readonly ApiGroup[]): object => ({
  kind: "APIGroupList",
  apiVersion: "v1",
  groups: groups
    .filter((group) => group.name)
    .map((group) => ({ name: group.name, versions: versionsOf(group), preferredVersion: versionsOf(group)[0] })),
});

/** Builds the APIVersions for `/api`. */
export const apiVersions = (address: string): object => ({
  kind: "APIVersions",
  versions: ["v1"],
  serverAddressByClientCIDRs: [{ clientCIDR: "0.0.0.0/0", serverAddress: address }],
});

/**
 * Builds the APIGroupDiscoveryList (v2) for `/api` or `/apis`. `remote` has aggregated APIs' resources, keyed by
 * `GROUP/VERSION`.
 */
export function aggregateDiscovery(
  groups: readonly ApiGroup[],
  kinds: readonly Kind[],
  remote: ReadonlyMap<string, object>,
): { readonly metadata: object; readonly items: readonly object[] } {
  const items = groups.map((group) => ({
    metadata: group.name ? { name: group.name } : {},
    versions: group.versions.map((version) => {
      const localKinds = kinds.filter((kind) => kind.group === group.name && kind.version === version);
      if (localKinds.length > 0)
        return { version, resources: sortByResource(localKinds).map(describeResource), freshness: "Current" };
      const remoteVersion = remote.get(`${group.name}/${version}`);
      return remoteVersion ? { ...remoteVersion, freshness: "Current" } : { version, freshness: "Stale" };
    }),
  }));
  const head = { kind: "APIGroupDiscoveryList", apiVersion: "apidiscovery.k8s.io/v2" };
  return { ...head, metadata: {}, items };
}

/** Describes a resource and its subresources for aggregated discovery. */
function describeResource(kind: Kind): object {
  const subresources = subresourcesOf(kind);
  return {
    resource: kind.resource,
    responseKind: { group: "", version: "", kind: kind.kind },
    scope: kind.namespaced ? "Namespaced" : "Cluster",
    singularResource: kind.singular,
    verbs: verbsOf(kind),
    ...(kind.shortNames?.length ? { shortNames: kind.shortNames } : {}),
    ...(kind.categories?.length ? { categories: kind.categories } : {}),
    ...(subresources.length
      ? {
          subresources: subresources.map((subresource) => ({
            subresource: subresource.name,
            responseKind: { group: subresource.group, version: subresource.version, kind: subresource.kind },
            verbs: subresource.verbs,
          })),
        }
      : {}),
  };
}
