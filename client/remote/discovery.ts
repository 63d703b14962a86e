import type { ResourceRef } from "../client.js";
import type { RestRequest, SendRequest } from "./requests.js";

interface DiscoveredGroups {
  readonly groups?: readonly { readonly name: string; readonly versions: readonly { readonly version: string }[] }[];
}

interface DiscoveredResources {
  readonly resources?: readonly { readonly name: string }[];
}

/**
 * Whether the server's discovery documents list a resource. A 404 alone is ambiguous, because kube-apiserver answers a
 * request for an unknown API group with the same plain text as a gateway that has lost its route. Rejects if the
 * documents cannot be read.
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
    if (!groups?.some(({ name, versions }) => name === group && versions.some((entry) => entry.version === version)))
      return false;
  }
  const { resources } = await get<DiscoveredResources>(group ? `/apis/${group}/${version}` : `/api/${version}`);
  return resources?.some(({ name }) => name === resource) === true;
}
