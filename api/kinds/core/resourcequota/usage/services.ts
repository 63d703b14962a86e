/** Charges Services to quotas. Source: pkg/quota/v1/evaluator/core/services.go. */
import type { Service, ServiceSpec } from "../../../schema/api/core.v1.js";
import { objectCountName, type QuotaEvaluator } from "./evaluator.js";

const COUNT = objectCountName("", "services");
const RESOURCES = [COUNT, "services", "services.nodeports", "services.loadbalancers"];

/**
 * Returns the Service's type if it uses extra quota (NodePort or LoadBalancer), otherwise "". Source:
 * GetQuotaServiceType.
 */
export const chargedType = ({ spec }: Service): string =>
  spec?.type === "NodePort" || spec?.type === "LoadBalancer" ? spec.type : "";

/** Counts the node ports that a Service needs, even if they are not allocated yet. */
function nodePorts(spec: Partial<ServiceSpec>): number {
  const ports = spec.ports ?? [];
  if (spec.type === "NodePort") return ports.length;
  if (spec.type !== "LoadBalancer") return 0;
  return spec.allocateLoadBalancerNodePorts === false ? ports.filter((port) => port.nodePort).length : ports.length;
}

export const serviceEvaluator: QuotaEvaluator<Service> = {
  group: "",
  resource: "services",
  handles: ({ subresource }) => subresource === "",
  matchingResources: (names) => names.filter((name) => RESOURCES.includes(name)),
  usage: ({ spec = {} }) => ({
    [COUNT]: "1",
    services: "1",
    "services.loadbalancers": spec.type === "LoadBalancer" ? "1" : "0",
    "services.nodeports": String(nodePorts(spec)),
  }),
};
