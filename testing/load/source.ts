/** Where the requests of a run come from, and what they need in the cluster. */

import { type ClusterApi, requireSuccess } from "../../client/remote/cluster-api.js";
import { UserError } from "../../client/user-error.js";
import { discoverResources, type ResourceDescription } from "../../cluster/copies/import-export/discovery.js";
import type { LoadDescription } from "./description.js";
import { makeNamespace, NAMESPACES, type OwnedObject, ownedBy, removeOwned } from "./owned.js";
import { planLoad } from "./plan.js";
import { type ReplayCounts, replay } from "./replay.js";
import { type LoadRequest, requestOf } from "./request.js";

export interface LoadSource {
  readonly requests: Iterable<LoadRequest> | AsyncIterable<LoadRequest>;
  /** The namespaces whose pods are watched. */
  readonly namespaces: ReadonlySet<string>;
  readonly prepare?: (request: LoadRequest) => Promise<void> | undefined;
  readonly created?: (request: LoadRequest, answer: string) => void;
  /** What the run has made so far. */
  owned(): Promise<readonly OwnedObject[]>;
  /** What the report has to add at the end. */
  notes(): readonly string[];
}

export interface LoadTarget {
  readonly api: ClusterApi;
  /** Whether the created objects are deleted at the end. */
  readonly isCleaned: boolean;
  readonly signal: AbortSignal;
}

/** Creates the namespaces of a description. With `--clean`, first deletes what an earlier run left. */
export async function describedSource(
  description: LoadDescription,
  { api, isCleaned, signal }: LoadTarget,
): Promise<LoadSource> {
  const { name, objects } = description;
  const resources = await resourcesOf(description, api);
  const owned = (): Promise<OwnedObject[]> => ownedBy(api, name, [...new Set(resources.values())]);
  const left = await owned();
  if (left.length > 0 && !isCleaned)
    throw new UserError(
      `an earlier run of ${name} left ${left[0].path.split("/").slice(-2).join("/")} behind: --clean deletes such objects before and after this run`,
    );
  await removeOwned(api, left, signal);
  const namespaces = Array.from(
    { length: objects.some((one) => resources.get(one)?.namespaced) ? description.namespaces : 0 },
    (_, i) => `${name}-${i + 1}`,
  );
  const made: OwnedObject[] = [];
  for (const namespace of namespaces) {
    if (signal.aborted) break;
    const one = await makeNamespace(api, namespace, name);
    if (one) made.push(one);
    else {
      await removeOwned(api, made, signal);
      throw new UserError(
        `namespace ${namespace} exists and was not created by mockube load: give the description another name, as in \`name: ${name}-load\``,
      );
    }
  }
  function* requests(): Generator<LoadRequest, void> {
    for (const step of planLoad(description))
      yield requestOf(step, resources.get(step.objects) as ResourceDescription, namespaces[step.namespace - 1]);
  }
  return { requests: requests(), namespaces: new Set(namespaces), owned, notes: () => [] };
}

async function resourcesOf({ objects }: LoadDescription, api: ClusterApi): Promise<Map<object, ResourceDescription>> {
  const discovery = {
    async get(path: string) {
      const answer = await api.ask("GET", path);
      return answer.code === 404 ? {} : requireSuccess(Promise.resolve(answer));
    },
  };
  const versions = new Map<string, Promise<ResourceDescription[]>>();
  const found = new Map<object, ResourceDescription>();
  for (const one of objects) {
    const { apiVersion, kind } = one;
    const all = versions.get(apiVersion) ?? discoverResources(discovery, apiVersion);
    versions.set(apiVersion, all);
    const resource = (await all).find((resource) => resource.kind === kind);
    if (!resource) throw new UserError(`${api.access.url} has no kind ${kind} in ${apiVersion}`);
    found.set(one, resource);
  }
  return found;
}

/** Plays an audit log. Namespaces that neither the cluster nor the log has are made. */
export function recordedSource(file: string, speed: number, { api, isCleaned, signal }: LoadTarget): LoadSource {
  const counts: ReplayCounts = { playable: 0, incomplete: 0 };
  const namespaces = new Set<string>();
  const made: OwnedObject[] = [];
  return {
    requests: replay(file, speed, counts, signal),
    namespaces,
    prepare({ resource, object, namespace, creates }) {
      if (creates && resource === NAMESPACES.name) namespaces.add(object.slice(object.lastIndexOf("/") + 1));
      if (namespace === undefined || namespaces.has(namespace)) return undefined;
      namespaces.add(namespace);
      return makeNamespace(api, namespace, "audit-log").then((one) => void (one && made.push(one)));
    },
    created: isCleaned
      ? ({ object }, answer) => {
          const { uid } = JSON.parse(answer).metadata ?? {};
          if (uid) made.push({ path: object, uid });
        }
      : undefined,
    // newest first, so that dependencies are deleted last
    owned: async () => made.toReversed(),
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
