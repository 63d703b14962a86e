/** The table columns of Services. Source: pkg/printers/internalversion printService. */

import { AGE_COLUMN, column, formatLabels, objectPrinter } from "../../printing.js";
import type { Service, ServicePort } from "../../schema/api/core.v1.js";
import { hasProxiedType, isLoadBalancer } from "./types.js";

const COLUMNS = [
  column(
    "Type",
    "string",
    'type determines how the Service is exposed. Defaults to ClusterIP. Valid options are ExternalName, ClusterIP, NodePort, and LoadBalancer. "ClusterIP" allocates a cluster-internal IP address for load-balancing to endpoints. Endpoints are determined by the selector or if that is not specified, by manual construction of an Endpoints object or EndpointSlice objects. If clusterIP is "None", no virtual IP is allocated and the endpoints are published as a set of endpoints rather than a virtual IP. "NodePort" builds on ClusterIP and allocates a port on every node which routes to the same endpoints as the clusterIP. "LoadBalancer" builds on NodePort and creates an external load-balancer (if supported in the current cloud) which routes to the same endpoints as the clusterIP. "ExternalName" aliases this service to the specified externalName. Several other fields do not apply to ExternalName services. More info: https://kubernetes.io/docs/concepts/services-networking/service/#publishing-services-service-types',
  ),
  column(
    "Cluster-IP",
    "string",
    'clusterIP is the IP address of the service and is usually assigned randomly. If an address is specified manually, is in-range (as per system configuration), and is not in use, it will be allocated to the service; otherwise creation of the service will fail. This field may not be changed through updates unless the type field is also being changed to ExternalName (which requires this field to be blank) or the type field is being changed from ExternalName (in which case this field may optionally be specified, as describe above).  Valid values are "None", empty string (""), or a valid IP address. Setting this to "None" makes a "headless service" (no virtual IP), which is useful when direct endpoint connections are preferred and proxying is not required.  Only applies to types ClusterIP, NodePort, and LoadBalancer. If this field is specified when creating a Service of type ExternalName, creation will fail. This field will be wiped when updating a Service to type ExternalName. More info: https://kubernetes.io/docs/concepts/services-networking/service/#virtual-ips-and-service-proxies',
  ),
  column(
    "External-IP",
    "string",
    "externalIPs is a list of IP addresses for which nodes in the cluster will also accept traffic for this service.  These IPs are not managed by Kubernetes.  The user is responsible for ensuring that traffic arrives at a node with this IP.  A common example is external load-balancers that are not part of the Kubernetes system.",
  ),
  column(
    "Port(s)",
    "string",
    "The list of ports that are exposed by this service. More info: https://kubernetes.io/docs/concepts/services-networking/service/#virtual-ips-and-service-proxies",
  ),
  AGE_COLUMN,
  column(
    "Selector",
    "string",
    "Route service traffic to pods with label keys and values matching this selector. If empty or not present, the service is assumed to have an external process managing its endpoints, which Kubernetes will not modify. Only applies to types ClusterIP, NodePort, and LoadBalancer. Ignored if type is ExternalName. More info: https://kubernetes.io/docs/concepts/services-networking/service/",
    true,
  ),
];

function externalIP(object: Service): string {
  const spec = object.spec ?? {};
  if (spec.type === "ExternalName") return spec.externalName ?? "";
  if (!hasProxiedType(spec)) return "<unknown>";

  const ingress = isLoadBalancer(spec) ? object.status?.loadBalancer?.ingress : undefined;
  const assigned = new Set(ingress?.flatMap(({ ip, hostname }) => ip || hostname || []));
  const addresses = [...assigned].sort().concat(spec.externalIPs ?? []);
  if (addresses.length > 0) return addresses.join(",");
  return isLoadBalancer(spec) ? "<pending>" : "<none>";
}

/** Formats a port as `80/TCP`, or as `80:30080/TCP` if it has a node port. */
function formatPort({ port, nodePort, protocol }: ServicePort): string {
  const nodePortSuffix = nodePort && nodePort > 0 ? `:${nodePort}` : "";
  return `${port ?? 0}${nodePortSuffix}/${protocol ?? ""}`;
}

export const servicePrinter = objectPrinter<Service>(COLUMNS, (service) => [
  service.spec?.type ?? "",
  service.spec?.clusterIPs?.[0] ?? "<none>",
  externalIP(service),
  service.spec?.ports?.map(formatPort).join(",") || "<none>",
  formatLabels(service.spec?.selector),
]);
