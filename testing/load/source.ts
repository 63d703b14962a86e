/** Request sources for a load run, with the cluster setup that each needs. */

import { type ClusterApi, requireSuccess } from "../../client/remote/cluster-api.js";
import { discoverResources, type ResourceDescription } from "../../cluster/copies/import-export/discovery.js";
import { UserError } from "../../host/user-error.js";
import type { LoadDescription } from "./description.js";
import { createNamespace, listOwnedObjects, NAMESPACES, type OwnedObject, removeOwned } from "./owned.js";
import { planLoad } from "./plan.js";
import { type ReplayCounts, replay } from "./replay.js";
import { type LoadRequest, toLoadRequest } from "./request.js";

export interface LoadSource {
  readonly requests: Iterable<LoadRequest> | AsyncIterable<LoadRequest>;
  /** The namespaces whose pods are watched. */
  readonly namespaces: ReadonlySet<string>;
  /** Runs before a request is sent. */
  readonly beforeRequest?: (request: LoadRequest) => Promise<void> | undefined;
  /** Receives the response body of each request that has created an object. */
  readonly onCreated?: (request: LoadRequest, response: string) => void;
  /** Lists the objects that the run has created so far. */
  listOwned(): Promise<readonly OwnedObject[]>;
  /** Returns notes to append to the report. */
  notes(): readonly string[];
}

export interface LoadTarget {
  readonly api: ClusterApi;
  /** Whether the created objects are deleted at the end. */
  readonly shouldCleanUp: boolean;
  readonly signal: AbortSignal;
}

/** Creates the namespaces of the load `name`. If one already exists, removes those created so far and throws. */
async function createLoadNamespaces(
  name: string,
  namespaces: readonly string[],
  { api, signal }: LoadTarget,
): Promise<void> {
  const createdNamespaces: OwnedObject[] = [];
  for (const namespace of namespaces) {
    if (signal.aborted) break;
    const ownedNamespace = await createNamespace(api, namespace, name);
    if (!ownedNamespace) {
      await removeOwned(api, createdNamespaces, signal);
      throw new UserError(
        `namespace ${namespace} exists and was not created by mockube load: give the description another name, as in \`name: ${name}-load\``,
      );
    }
    createdNamespaces.push(ownedNamespace);
  }
}

/**
 * Returns the source for a load description, after creating its namespaces. With `--clean`, first deletes the objects
 * of an earlier run.
 */
export async function sourceFromDescription(description: LoadDescription, target: LoadTarget): Promise<LoadSource> {
  const { api, shouldCleanUp, signal } = target;
  const { name, objects } = description;
  const resources = await resolveResources(description, api);
  const listOwned = (): Promise<OwnedObject[]> => listOwnedObjects(api, name, [...new Set(resources.values())]);

  const leftovers = await listOwned();
  if (leftovers.length > 0 && !shouldCleanUp) {
    const resourceAndName = leftovers[0].path.split("/").slice(-2).join("/");
    throw new UserError(
      `an earlier run of ${name} left ${resourceAndName} behind: --clean deletes such objects before and after this run`,
    );
  }
  await removeOwned(api, leftovers, signal);

  const needsNamespaces = objects.some((entry) => resources.get(entry)?.namespaced);
  const namespaces = Array.from(
    { length: needsNamespaces ? description.namespaceCount : 0 },
    (_, i) => `${name}-${i + 1}`,
  );
  await createLoadNamespaces(name, namespaces, target);

  function* requests(): Generator<LoadRequest, void> {
    for (const step of planLoad(description))
      yield toLoadRequest(
        step,
        resources.get(step.objects) as ResourceDescription,
        namespaces[step.namespaceNumber - 1],
      );
  }
  return { requests: requests(), namespaces: new Set(namespaces), listOwned, notes: () => [] };
}

/** Finds the API resource for each entry of the description's `objects`. */
async function resolveResources(
  { objects }: LoadDescription,
  api: ClusterApi,
): Promise<Map<object, ResourceDescription>> {
  const discovery = {
    async get(path: string) {
      const response = await api.request("GET", path);
      return response.code === 404 ? {} : requireSuccess(Promise.resolve(response));
    },
  };
  const resourcesByApiVersion = new Map<string, Promise<ResourceDescription[]>>();
  const found = new Map<object, ResourceDescription>();
  for (const entry of objects) {
    const { apiVersion, kind } = entry;
    const discovered = resourcesByApiVersion.getOrInsertComputed(apiVersion, () =>
      discoverResources(discovery, apiVersion),
    );
    const resource = (await discovered).find((resource) => resource.kind === kind);
    if (!resource) throw new UserError(`${api.access.url} has no kind ${kind} in ${apiVersion}`);
    found.set(entry, resource);
  }
  return found;
}

/** Replays an audit log. Creates the namespaces that neither exist nor are created by the log. */
export function sourceFromAuditLog(
  file: string,
  speed: number,
  { api, shouldCleanUp, signal }: LoadTarget,
): LoadSource {
  const counts: ReplayCounts = { playable: 0, incomplete: 0 };
  const namespaces = new Set<string>();
  const createdObjects: OwnedObject[] = [];
  const recordForCleanup = ({ objectPath }: LoadRequest, response: string): void => {
    const { uid } = JSON.parse(response).metadata ?? {};
    if (uid) createdObjects.push({ path: objectPath, uid });
  };

  return {
    requests: replay(file, speed, counts, signal),
    namespaces,
    beforeRequest({ resource, objectPath, namespace, creates }) {
      // If the log creates a namespace itself, it need not be created here.
      if (creates && resource === NAMESPACES.name) namespaces.add(objectPath.slice(objectPath.lastIndexOf("/") + 1));
      if (namespace === undefined || namespaces.has(namespace)) return undefined;
      namespaces.add(namespace);
      return createNamespace(api, namespace, "audit-log").then((ownedNamespace) => {
        if (ownedNamespace) createdObjects.push(ownedNamespace);
      });
    },
    onCreated: shouldCleanUp ? recordForCleanup : undefined,
    // List the newest objects first, so that their dependencies are deleted last.
    listOwned: async () => createdObjects.toReversed(),
    notes() {
      if (counts.incomplete > 0)
        return [
          `skipped ${counts.incomplete} writes: the log has no request bodies for them; use an audit policy with level Request`,
        ];
      return counts.playable === 0 && !signal.aborted
        ? [`nothing to replay: ${file} has no successful writes from clients outside the control plane`]
        : [];
    },
  };
}
