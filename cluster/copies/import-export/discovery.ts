import { groupOf } from "../../../api/kinds/kind.js";
import type { ApiDocument, JsonApiClient } from "./api-client.js";

/** A resource from the API server's discovery. */
export interface ResourceDescription {
  /** `apps/v1`, or `v1`. */
  readonly apiVersion: string;
  readonly kind: string;
  /** The plural name. */
  readonly name: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly hasStatus: boolean;
}

/** A resource or group that could not be read, and why. */
export interface ReadFailure {
  readonly what: string;
  readonly why: string;
}

/** Returns a resource's group-qualified name, such as `statefulsets.apps` or `pods`. */
export const qualifiedResourceName = ({
  name,
  apiVersion,
}: Pick<ResourceDescription, "name" | "apiVersion">): string => {
  const group = groupOf(apiVersion);
  return group ? `${name}.${group}` : name;
};

const groupVersionPath = (apiVersion: string): string =>
  apiVersion.includes("/") ? `/apis/${apiVersion}` : `/api/${apiVersion}`;

/** Returns the path of a resource's objects in one namespace, or in all with "". */
export const collectionPath = ({ apiVersion, name }: ResourceDescription, namespace = ""): string =>
  `${groupVersionPath(apiVersion)}${namespace && `/namespaces/${encodeURIComponent(namespace)}`}/${name}`;

/** Fetches the resources of one group version, excluding subresources. */
export async function discoverResources(
  client: Pick<JsonApiClient, "get">,
  apiVersion: string,
): Promise<ResourceDescription[]> {
  const { resources = [] } = await client.get(groupVersionPath(apiVersion));
  return resources
    .filter(({ name }: ApiDocument) => !name.includes("/"))
    .map(({ name, kind, namespaced, verbs }: ApiDocument) => {
      const hasStatus = resources.some((other: ApiDocument) => other.name === `${name}/status`);
      return { apiVersion, kind, name, namespaced, verbs, hasStatus };
    });
}

/**
 * Lists the server's resources in discovery order, each in its preferred version. `unread` lists the group versions
 * that could not be read, for example because their API server is down.
 */
export async function discoverPreferredResources(
  client: JsonApiClient,
): Promise<{ readonly resources: readonly ResourceDescription[]; readonly unread: readonly ReadFailure[] }> {
  const { groups } = await client.get("/apis");
  const unread: ReadFailure[] = [];
  const resourcesByGroup = await Promise.all(
    [["v1"], ...groups.map(groupVersions)].map(async (versions: readonly string[]) => {
      const resourcesByName = new Map<string, ResourceDescription>();
      for (const version of versions) {
        const resources = await discoverResources(client, version).catch((error: Error) => {
          unread.push({ what: version, why: error.message });
          return [];
        });
        // a resource that is missing in the preferred version is taken from another one
        for (const resource of resources)
          if (!resourcesByName.has(resource.name)) resourcesByName.set(resource.name, resource);
      }
      return [...resourcesByName.values()];
    }),
  );
  return { resources: resourcesByGroup.flat(), unread };
}

/** Returns the versions of a group, with the preferred one first. */
const groupVersions = ({ preferredVersion, versions }: ApiDocument): string[] => [
  ...new Set<string>([preferredVersion, ...versions].map(({ groupVersion }: ApiDocument) => groupVersion)),
];

const PAGE_SIZE = 500;

/** Lists all objects of a resource page by page, and sets their apiVersion and kind. */
export async function listAllObjects(
  client: JsonApiClient,
  resource: ResourceDescription,
  namespace = "",
): Promise<ApiDocument[]> {
  const path = collectionPath(resource, namespace);
  const objects: ApiDocument[] = [];
  let continueToken = "";
  do {
    const page = await client
      .get(`${path}?limit=${PAGE_SIZE}${continueToken && `&continue=${encodeURIComponent(continueToken)}`}`)
      .catch((error) => {
        // the continue token has expired, so all objects are read in one request, as in client-go's pager
        if (continueToken && error.code === 410) return undefined;
        throw error;
      });
    if (!page) return (await client.get(path)).items.map((item: ApiDocument) => withTypeMeta(item, resource));
    objects.push(...(page.items ?? []).map((item: ApiDocument) => withTypeMeta(item, resource)));
    continueToken = page.metadata?.continue ?? "";
  } while (continueToken);
  return objects;
}

const withTypeMeta = (item: ApiDocument, { apiVersion, kind }: ResourceDescription): ApiDocument => ({
  ...item,
  apiVersion,
  kind,
});
