import type { ApiObject } from "../../api/kinds/object.js";
import type { Informer, Informers, ResourceRef } from "../client.js";
import type { ObjectCache } from "./client.js";
import type { ApiConnection } from "./connection.js";
import { type InformerOptions, type InformerSelection, ReflectedInformer } from "./reflected-informer.js";
import { createRequestSender, type RestClientOptions, realSleep } from "./requests.js";

export interface RemoteInformersOptions extends RestClientOptions {
  /** Restricts which objects are cached for each resource. */
  readonly selections?: readonly InformerSelection[];
  /** The User-Agent header. Defaults to "mockube". */
  readonly userAgent?: string;
  /** Called when a list or watch fails, before it is retried. */
  onError?(error: Error, ref: ResourceRef): void;
  readonly random?: () => number;
}

export interface RemoteInformers extends Informers, ObjectCache {
  /**
   * Resolves when these resources' informers have synced, waiting through any outage. A resource that is not served
   * syncs as empty. Rejects with an ApiError if the server rejects a list.
   */
  waitForSync(refs: readonly ResourceRef[]): Promise<void>;
  /**
   * Immediately resumes all watches on new connections. This is useful after an outage, when a watch may be in a long
   * backoff or on a connection that has died silently.
   */
  reconnect(): void;
}

const gvrKey = ({ group, version, resource }: ResourceRef): string => `${group}/${version}/${resource}`;

export function createRemoteInformers(server: ApiConnection, options: RemoteInformersOptions = {}): RemoteInformers {
  const {
    selections = [],
    userAgent = "mockube",
    onError = () => {},
    random = Math.random,
    sleep = realSleep,
  } = options;
  const shared: InformerOptions = {
    server,
    send: createRequestSender(server, options),
    userAgent,
    onError,
    random,
    sleep,
  };

  const informers = new Map<string, ReflectedInformer>();
  const getOrStartInformer = (ref: ResourceRef): ReflectedInformer => {
    const existing = informers.get(gvrKey(ref));
    if (existing) return existing;
    const selection = selections.find((candidate) => gvrKey(candidate.ref) === gvrKey(ref)) ?? { ref };
    const informer = new ReflectedInformer(
      shared,
      selection,
      selection.inNamespacesOf && getOrStartInformer(selection.inNamespacesOf.ref),
    );
    informers.set(gvrKey(ref), informer);
    return informer;
  };

  return {
    informer: <T extends ApiObject>(ref: ResourceRef) => getOrStartInformer(ref).informer as unknown as Informer<T>,
    async waitForSync(refs) {
      await Promise.all(refs.map(getOrStartInformer).map((informer) => informer.whenSynced));
    },
    getCached: (ref, namespace, name) => informers.get(gvrKey(ref))?.informer.get(namespace, name),
    cacheWriteResult: (ref, object) => informers.get(gvrKey(ref))?.cacheWriteResult(object),
    reconnect() {
      for (const informer of informers.values()) informer.reconnect();
    },
    stop() {
      for (const informer of informers.values()) informer.stop();
    },
  };
}
