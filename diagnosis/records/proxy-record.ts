/** Remembers the requests that the proxies of Ingresses and Gateways have answered with an error of their own. */

import type { ServiceBackendPort } from "../../api/kinds/schema/api/networking.v1.js";
import { BoundedMap } from "../../api/machinery/bounded-map.js";
import type { NetworkRefusal } from "../../containers/contract/index.js";
import { MAX_PER_KIND } from "../../kubelet/containers/drivers/refusals.js";
import type { RepeatedAttempts } from "./attempts.js";

export interface ProxyConnectionFailure {
  readonly reason: "connection";
  readonly backend: {
    readonly namespace: string;
    readonly name: string;
    readonly port?: ServiceBackendPort | undefined;
  };
  readonly refusal: NetworkRefusal;
}

export type ProxyRequestFailure = { readonly status: number } & (
  | ProxyConnectionFailure
  | { readonly reason: "noRule" | "invalidRule" | "bodyTooLarge" | "invalidResponse" | "timeout" }
);

export type ProxyRefusal = ProxyRequestFailure & RepeatedAttempts & { readonly target: string; readonly since: number };

const MAX_OBJECTS = 200;
const MAX_TARGET_LENGTH = 254;

export class ProxyRecord {
  private readonly byObject = new BoundedMap<string, readonly ProxyRefusal[]>(MAX_OBJECTS);

  constructor(private readonly now: () => number) {}

  /** `uid` is that of an Ingress, an HTTPRoute or a Gateway. */
  refusalsOf(uid = ""): readonly ProxyRefusal[] {
    return this.byObject.get(uid) ?? [];
  }

  /**
   * Records a failure, or without one, a success. `operation` identifies a request, or the connections to a backend. It
   * is never printed, because a path may come from a Secret.
   */
  report(uid: string | undefined, operation: string, failure?: ProxyRequestFailure): void {
    if (!uid || (!failure && !this.byObject.has(uid))) return;
    const target = operation.slice(0, MAX_TARGET_LENGTH);
    const previous = this.refusalsOf(uid).find((old) => old.target === target);
    let record = this.refusalsOf(uid).filter((old) => old !== previous);
    if (failure) {
      const at = this.now();
      // Clients on the host do not follow the cluster's clock, so requests at the same instant all count.
      const last = previous?.reason === failure.reason ? previous : { at, since: at, count: 0, intervalMs: 0 };
      const intervalMs = at - last.at || last.intervalMs;
      const entry = { ...failure, target, at, since: last.since, count: last.count + 1, intervalMs };
      const oldest = record.filter(({ reason }) => reason === failure.reason).at(-MAX_PER_KIND);
      record = [...record.filter((old) => old !== oldest), entry];
    }
    this.byObject.delete(uid);
    if (record.length > 0) this.byObject.set(uid, record);
  }
}
