/** Tells the command and the web UI which ports of this machine lead to Services. This is not part of the library. */
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { LOOPBACK } from "../../host/ports/host-ports.js";

export interface HeldPort {
  readonly port: number;
  readonly protocol: string;
  /** `namespace/name` */
  readonly service: string;
}

export interface HeldPorts {
  /** Lists the open ports of a Service, or of all Services. */
  list(service?: Service): HeldPort[];
  /** Reports each Service that gains or loses a port, until the returned function is called. */
  subscribe(onChange: (service: Service) => void): () => void;
}

/** The key under which a `Cluster` has its `HeldPorts`. */
export const HELD_PORTS = Symbol("held ports");

export const heldPortsOf = (cluster: object): HeldPorts | undefined =>
  (cluster as { readonly [HELD_PORTS]?: HeldPorts })[HELD_PORTS];

export const describeHeldPort = ({ port, protocol, service }: HeldPort): string =>
  `${LOOPBACK}:${port}${protocol === "TCP" ? "" : ` (${protocol})`} leads to service ${service}`;
