import type { ResourceRef } from "../client.js";
import type { RestRequest, SendRequest } from "./requests.js";

interface DiscoveredGroups {
  readonly groups?: readonly { readonly name: string; readonly versions: readonly { readonly version: string }[] }[];
}

interface DiscoveredResources {
  readonly resources?: readonly { readonly name: string }[];
}

/**
 * Whether the server's discovery documents list a resource. A 404 does not prove that a resource is missing:
 * kube-apiserver's plain-text 404 for an unknown API group looks the same as that of a gateway without a route. Rejects
 * if the documents cannot be read.
 */
export async function isServed(
  send: SendRequest,
  ref: ResourceRef,
  options: Pick<RestRequest, "userAgent" | "signal">,
): Promise<boolean> {
  const { group, version, resource } = ref;
  const get = <T>(path: string): Promise<T> => send<T>({ method: "GET", path, ref, ...options });
  if (group) {
    const { groups } = await get<DiscoveredGroups>("/apis");
    const hasGroupVersion = groups?.some(
      ({ name, versions }) => name === group && versions.some((entry) => entry.version === version),
    );
    if (!hasGroupVersion) return false;
  }
  const { resources } = await get<DiscoveredResources>(group ? `/apis/${group}/${version}` : `/api/${version}`);
  return resources?.some(({ name }) => name === resource) === true;
}
