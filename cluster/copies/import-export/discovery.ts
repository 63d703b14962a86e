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
  readonly resource: string;
  readonly reason: string;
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
export function collectionPath({ apiVersion, name }: ResourceDescription, namespace = ""): string {
  const namespacePath = namespace ? `/namespaces/${encodeURIComponent(namespace)}` : "";
  return `${groupVersionPath(apiVersion)}${namespacePath}/${name}`;
}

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
 * Lists a group's resources, each in the first of `versions` that has it. Versions that cannot be read are added to
 * `unread`.
 */
async function discoverGroup(
  client: JsonApiClient,
  versions: readonly string[],
  unread: ReadFailure[],
): Promise<ResourceDescription[]> {
  const resourcesByName = new Map<string, ResourceDescription>();
  for (const version of versions) {
    const resources = await discoverResources(client, version).catch((error: Error) => {
      unread.push({ resource: version, reason: error.message });
      return [];
    });
    for (const resource of resources) {
      if (!resourcesByName.has(resource.name)) resourcesByName.set(resource.name, resource);
    }
  }
  return [...resourcesByName.values()];
}

/**
 * Lists the server's resources in discovery order, each in its preferred version. `readFailures` lists the group
 * versions that could not be read, for example because their API server is down.
 */
export async function discoverPreferredResources(
  client: JsonApiClient,
): Promise<{ readonly resources: readonly ResourceDescription[]; readonly readFailures: readonly ReadFailure[] }> {
  const { groups } = await client.get("/apis");
  const readFailures: ReadFailure[] = [];
  const coreVersions = ["v1"];
  const versionsByGroup: string[][] = [coreVersions, ...groups.map(groupVersions)];
  const resourcesByGroup = await Promise.all(
    versionsByGroup.map((versions) => discoverGroup(client, versions, readFailures)),
  );
  return { resources: resourcesByGroup.flat(), readFailures };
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
    const continueParameter = continueToken ? `&continue=${encodeURIComponent(continueToken)}` : "";
    const page = await client.get(`${path}?limit=${PAGE_SIZE}${continueParameter}`).catch((error) => {
      const hasTokenExpired = continueToken && error.code === 410;
      if (hasTokenExpired) return undefined;
      throw error;
    });
    // If the continue token has expired, read all objects in one request, as client-go's pager does.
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
