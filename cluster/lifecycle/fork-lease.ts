/** Forks that clients make through the control API. */
import type { Server } from "node:http";

/** A fork to which the cluster forwards requests. */
interface ForkHandle {
  server(): Promise<Server>;
  /** Keeps the fork alive until the returned function is called. */
  hold(): () => void;
}

/** The response to `POST /mockube/forks`. */
export interface ForkInfo {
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
  /** The addresses that serve Ingresses over HTTP and HTTPS; absent unless the cluster publishes them. */
  readonly ingress?: string;
  readonly ingressTls?: string;
  /** What a client should tell its user, such as the mapped images that are simulated in the fork. */
  readonly notices?: readonly string[];
}

/** A fork that a client created through the control API. */
export interface LeasedFork extends ForkHandle {
  readonly info: ForkInfo;
  end(): Promise<void>;
}

/** Keeps a fork that was created over HTTP or gRPC alive while clients use it. */
export interface ForkLease extends Pick<ForkHandle, "hold"> {
  /** Counts all forks of the root cluster, including nested forks. */
  readonly forkCounter: { size: number };
}
