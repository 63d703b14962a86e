/** Forks for HTTP and gRPC clients. Forks expire when idle, because a client may be killed before it deletes them. */

import { createShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { renderKubeconfig } from "../../client/kubeconfig/index.js";
import { badRequest, customError, notFound } from "../../server/errors.js";
import { type ControlEndpoints, requiredParameter } from "../../server/http/control.js";
import { createFork, type Fork } from "../forks/index.js";
import type { ForkInfo } from "../lifecycle/fork-lease.js";
import { assertClientWaits, clusterStoppedError } from "../lifecycle/lifecycle.js";
import { forkLeaseOf } from "../lifecycle/start-mode.js";
import { FORK_PATH_PREFIX } from "../listeners/fork-paths.js";
import type { ForkOptions } from "../options/fork.js";
import type { SharedClusterConfig } from "../plane/config.js";
import type { ControlPlane } from "../plane/types.js";
import { formatHostPort } from "./address.js";
import { createIdleLease } from "./idle-lease.js";
import { durationParameter, integerParameter } from "./parameters.js";

/** The maximum number of forks at a time. Each takes a port and about a megabyte, and more when it is used. */
const MAX_FORKS = 200;
/**
 * The idle timeout of a fork without open connections. It is long because a test may be paused in a debugger before its
 * first request.
 */
const IDLE_MS = 60 * 60_000;

const FORKS = { group: "mockube.dev", resource: "forks" };

/** Parses the `via` parameter, a cluster URL, and strips trailing slashes. Throws 400 if the URL is invalid. */
function parseViaParameter(query: URLSearchParams): string | undefined {
  const via = query.get("via") || undefined;
  if (via !== undefined && !/^https:\/\/[^\s/?#"']+(\/[\w./-]*)?$/.test(via))
    throw badRequest(`via must be the URL of this cluster, such as https://localhost:6443, and not ${via}`);
  return via?.replace(/\/+$/, "");
}

/** Collects what a client needs to connect to a fork. With `via`, the fork is reached through its origin's URL. */
function describeFork(config: SharedClusterConfig, fork: Fork, id: string, via: string | undefined): ForkInfo {
  const { token, ca, controlPort, dnsPort, ingress } = fork.cluster;
  const url = via === undefined ? fork.cluster.url : `${via}${FORK_PATH_PREFIX}${id}`;
  const kubeconfig = renderKubeconfig({ server: url, ca, token, certificate: config.adminCertificate });
  const { host } = config;
  const { notices } = fork;
  return {
    ...{ id, url, token, ca, kubeconfig },
    ...(dnsPort && { dns: formatHostPort(host, dnsPort) }),
    ...(controlPort && { control: formatHostPort(host, controlPort) }),
    ...(ingress && { ingress: `127.0.0.1:${ingress.port}` }),
    ...(ingress?.tlsPort && { ingressTls: `127.0.0.1:${ingress.tlsPort}` }),
    ...(notices.length > 0 && { notices }),
  };
}

export function forkRoutes(plane: ControlPlane): ControlEndpoints {
  const { leasedForks } = plane.copies;
  const forkLease = forkLeaseOf(plane.start);
  // A cluster shares this counter with all its nested forks, so that MAX_FORKS limits their total.
  const forkCounter = forkLease?.forkCounter ?? { size: 0 };
  let lastId = 0;
  plane.lifecycle.shutdown.add(() => Promise.all([...leasedForks.values()].map(({ end: stopFork }) => stopFork())));

  /**
   * Creates a fork that expires when idle. `via` is this cluster's URL, for clients that cannot reach the fork's own
   * port.
   */
  const createLeasedFork = async (
    idleMs: number,
    via: string | undefined,
    options: ForkOptions,
    signal: AbortSignal,
  ): Promise<ForkInfo> => {
    const shutdown = createShutdownStack();
    const stopFork = (): Promise<void> => shutdown.unwind();
    forkCounter.size++;
    shutdown.add(() => forkCounter.size--);
    // If this cluster is itself a fork, keep it from expiring while the new fork exists.
    if (forkLease) {
      const releaseOwnLease = forkLease.hold();
      shutdown.add(releaseOwnLease);
    }
    const lease = createIdleLease(idleMs, stopFork);
    shutdown.add(lease.cancel);

    try {
      const fork = await createFork(plane, options, { forkCounter, hold: lease.hold });
      shutdown.add(() => fork.cluster.stop());
      // `clear()` also turns request recording on. Tests inspect a fork's requests, so record them even if the parent
      // does not.
      fork.cluster.requests.clear();

      lastId++;
      const id = `fork-${lastId}`;
      const info = describeFork(plane.config, fork, id, via);
      if (plane.lifecycle.isStopping) throw clusterStoppedError();
      // Nobody would know the fork's ID.
      assertClientWaits(signal);
      leasedForks.set(id, { info, end: stopFork, server: fork.server, hold: lease.hold });
      shutdown.add(() => leasedForks.delete(id));
      return info;
    } catch (error) {
      await stopFork();
      throw error;
    }
  };

  return {
    "GET forks": { namesCauses: "never", handle: () => ({ forks: [...leasedForks.values()].map(({ info }) => info) }) },
    "POST forks": {
      namesCauses: "never",
      async handle(query, _body, { signal }) {
        const idleMs = durationParameter(query, "idle") ?? IDLE_MS;
        if (idleMs === 0) throw badRequest("a fork's lifetime must be greater than zero");
        const seed = integerParameter(query, "seed");
        if (forkCounter.size >= MAX_FORKS) {
          const message = `the limit of ${forkCounter.size} forks has been reached: delete some with DELETE /mockube/forks?id=ID`;
          throw customError(429, "TooManyRequests", message);
        }
        const options = { seed, isForTest: query.get("for") === "test" };
        return createLeasedFork(idleMs, parseViaParameter(query), options, signal);
      },
    },
    "DELETE forks": {
      namesCauses: "never",
      async handle(query) {
        const id = requiredParameter(query, "id");
        const found = leasedForks.get(id);
        if (!found) throw notFound(FORKS, id);
        await found.end();
        return { id };
      },
    },
  };
}
