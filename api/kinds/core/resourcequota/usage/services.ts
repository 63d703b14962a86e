/** Source: pkg/quota/v1/evaluator/core/services.go. */
import type { Service, ServiceSpec } from "../../../schema/api/core.v1.js";
import { objectCountName, type QuotaEvaluator } from "./evaluator.js";

const COUNT = objectCountName("", "services");
const RESOURCES = [COUNT, "services", "services.nodeports", "services.loadbalancers"];

/** The service types with an additional charge. Source: GetQuotaServiceType. */
export const chargedType = ({ spec }: Service): string =>
  spec?.type === "NodePort" || spec?.type === "LoadBalancer" ? spec.type : "";

/** Node ports count before they are allocated, by the Service's spec. */
function nodePorts(spec: Partial<ServiceSpec>): number {
  const ports = spec.ports ?? [];
  if (spec.type === "NodePort") return ports.length;
  if (spec.type !== "LoadBalancer") return 0;
  return spec.allocateLoadBalancerNodePorts === false ? ports.filter((p) => p.nodePort).length : ports.length;
}

export const serviceEvaluator: QuotaEvaluator<Service> = {
  group: "",
  resource: "services",
  handles: ({ subresource }) => subresource === "",
  matching: (names) => names.filter((name) => RESOURCES.includes(name)),
  usage: ({ spec = {} }) => ({
    [COUNT]: "1",
    services: "1",
    "services.loadbalancers": spec.type === "LoadBalancer" ? "1" : "0",
    "services.nodeports": String(nodePorts(spec)),
  }),
};
