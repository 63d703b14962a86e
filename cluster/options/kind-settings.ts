import type { AdmissionSettings } from "../../server/pipeline/admission/plugin-flags.js";
import type { PortRange } from "../../server/pipeline/resources/node-ports.js";

/** A port of this machine that leads to a port of a node. */
export interface NodePortMapping {
  readonly node: string;
  readonly containerPort: number;
  /** 0 picks a free port. */
  readonly hostPort: number;
  readonly listenAddress: string;
  readonly protocol: "TCP" | "UDP";
}

/** What a cluster of mockube's `kind` command has beyond the options of `mockube up`. */
export interface KindSettings {
  readonly controlPlaneNodes: readonly string[];
  readonly portMappings: readonly NodePortMapping[];
  readonly nodePorts?: PortRange;
  readonly podSecurity?: AdmissionSettings["podSecurity"];
}
