/**
 * A large cluster that starts again answers before its controllers and kubelets run, as kube-apiserver does. They have to look at every object first, which
 * takes many seconds. Clients are served meanwhile.
 */
import { type Kind, storagePrefix } from "../kinds/kind.js";
import { forEachInShares, inLaterTurn } from "../server/laterturn.js";
import { objectOf } from "../server/pipeline/objects.js";
import type { Store } from "../storage/index.js";
import { componentStarts, type ControlPlane } from "./controlplane.js";
import type { ShutdownStack } from "./undo.js";

/** Up to this many pods, a start takes a few seconds, and waits until the controllers have looked at all. */
const MANY_PODS = 10_000;
/** Controllers read all objects of these resources, and some look them up by name. In the order of their keys, they are read several times faster. */
const READ_BY_CONTROLLERS: ReadonlySet<string> = new Set([
  ...["pods", "nodes", "services", "endpoints", "endpointslices", "deployments", "replicasets", "statefulsets"],
  ...["persistentvolumes", "persistentvolumeclaims", "volumeattachments", "csinodes"],
]);

export const isLargeCluster = (store: Pick<Store, "count">): boolean => store.count("/registry/pods/") > MANY_PODS;

export interface LateStart {
  /** Starts the components, one after the other, in later turns of the event loop. */
  start(plane: ControlPlane): void;
  /** Resolves when all components run, or when the cluster stops before. */
  started(): Promise<void>;
}

/** `ready`: resolves when the cluster has said that it is ready. */
export function createLateStart(ready: Promise<void>, undo: ShutdownStack): LateStart {
  let isStopped = false;
  let finish = (): void => {};
  const finished = new Promise<void>((resolve) => {
    finish = resolve;
  });

  function* reads({ store, server }: ControlPlane): Iterable<() => unknown> {
    const isRead = (kind: Kind): boolean => kind.schema.builtIn && READ_BY_CONTROLLERS.has(kind.resource);
    for (const kind of server.services.kinds.stored.filter(isRead))
      for (const entry of store.list(storagePrefix(kind)).entries) {
        if (isStopped) return;
        yield () => objectOf(entry, kind);
      }
  }

  async function run(plane: ControlPlane): Promise<void> {
    await forEachInShares(reads(plane), (read) => void read());
    if (isStopped) return;
    for (const start of componentStarts(plane)) {
      await new Promise<void>(inLaterTurn);
      if (isStopped) return;
      start();
    }
  }

  return {
    started: () => finished,
    start(plane) {
      undo.add(() => {
        isStopped = true;
        finish();
      });
      const { activity } = plane.context;
      // callers that wait until the cluster is idle also wait for this start
      activity.begin();
      void ready
        .then(() => run(plane))
        .catch((error: unknown) => plane.common.log.error({ error: String(error) }, "not all controllers have started"))
        .finally(() => {
          activity.end();
          finish();
        });
    },
  };
}
