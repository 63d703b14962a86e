/** Forks for clients over HTTP and gRPC, which may be killed before they end their forks. */
import { badRequest, custom, notFound } from "../../server/errors.js";
import { type ControlRoutes, required } from "../../server/http/control.js";
import type { ControlPlane } from "../controlplane.js";
import { makeFork } from "../fork/index.js";
import { hasStopped } from "../fork/offspring.js";
import { kubeconfigText } from "../kubeconfig/index.js";
import { addressOf } from "./address.js";
import { createUndo } from "../undo.js";
import { BELOW, type ForkHandle } from "./forkpaths.js";
import { createLease, type Lease } from "./lease.js";
import { durationIn } from "./parameters.js";

/** What the client that makes a fork gets. */
interface WireFork {
  readonly id: string;
  readonly url: string;
  readonly token: string;
  /** The certificate authority in PEM. */
  readonly ca: string;
  readonly kubeconfig: string;
  /** The address of DNS, such as `127.0.0.1:10053`; absent if the cluster has no DNS. */
  readonly dns?: string;
  /** The address of the control API over gRPC; absent if the cluster was started without it. */
  readonly control?: string;
}

/** What the cluster keeps about a fork. */
export interface MadeFork extends ForkHandle {
  readonly told: WireFork;
  end(): Promise<void>;
}

/** What a fork gets from the cluster it was made of, if a client made it over HTTP or gRPC. */
export interface Tenancy extends Pick<Lease, "hold"> {
  /** The number of forks of the same cluster, including forks of forks. */
  readonly family: { size: number };
}

/** The most forks at a time. Each takes a port and about a megabyte, and more when it is used. */
const MOST = 200;
/** How long an unused fork is kept: a developer may stop a test in a debugger before its first request. Later an open connection keeps the fork. */
const IDLE_MS = 60 * 60_000;

const FORKS = { group: "mockube.dev", resource: "forks" };

/** The URL of a cluster, without a slash at its end. Throws 400 for an invalid URL. */
function viaIn(query: URLSearchParams): string | undefined {
  const via = query.get("via") || undefined;
  if (via !== undefined && !/^https:\/\/[^\s/?#"']+(\/[\w./-]*)?$/.test(via))
    throw badRequest(`via must be the URL of this cluster, such as https://localhost:6443, and not ${via}`);
  return via?.replace(/\/+$/, "");
}

/** Makes forks, lists them and ends them. */
export function forkRoutes(plane: ControlPlane): ControlRoutes {
  const { tenancy, forks } = plane;
  const family = tenancy?.family ?? { size: 0 };
  let last = 0;
  plane.undo.add(() => Promise.all([...forks.values()].map(({ end }) => end())));

  /** `via`: the URL by which clients reach this cluster, if they reach no other port. */
  const make = async (idleMs: number, via: string | undefined): Promise<WireFork> => {
    const undo = createUndo();
    const end = (): Promise<void> => undo.unwind();
    family.size++;
    undo.add(() => family.size--);
    // a fork in use keeps the fork that it was made of
    undo.add(tenancy?.hold() ?? (() => {}));
    const lease = createLease(idleMs, end);
    undo.add(lease.end);
    try {
      const fork = await makeFork(plane, { family, hold: lease.hold });
      undo.add(() => fork.cluster.stop());
      // records from the beginning, even if the cluster itself does not, because tests ask for these requests
      fork.cluster.requests.clear();
      const { token, ca, controlPort, dnsPort } = fork.cluster;
      const id = `fork-${++last}`;
      const url = via === undefined ? fork.cluster.url : `${via}${BELOW}${id}`;
      const kubeconfig = kubeconfigText({ server: url, ca, token });
      const control = controlPort && addressOf(plane.common.host, controlPort);
      const dns = dnsPort === undefined ? undefined : addressOf(plane.common.host, dnsPort);
      const told: WireFork = { id, url, token, ca, kubeconfig, dns, ...(control ? { control } : {}) };
      if (plane.offspring.isOver) throw hasStopped();
      forks.set(id, { told, end, server: fork.server, hold: lease.hold });
      undo.add(() => forks.delete(id));
      return told;
    } catch (error) {
      await end();
      throw error;
    }
  };

  return {
    "GET forks": () => ({ forks: [...forks.values()].map(({ told }) => told) }),
    "POST forks"(query) {
      const idleMs = durationIn(query, "idle") ?? IDLE_MS;
      if (idleMs === 0) throw badRequest("a fork must be kept for some time");
      if (family.size >= MOST) {
        const why = `there are ${family.size} forks already, and no more are possible at a time: end some with DELETE /mockube/forks?id=ID`;
        throw custom(429, "TooManyRequests", why);
      }
      return make(idleMs, viaIn(query));
    },
    async "DELETE forks"(query) {
      const id = required(query, "id");
      const found = forks.get(id);
      if (!found) throw notFound(FORKS, id);
      await found.end();
      return { id };
    },
  };
}
