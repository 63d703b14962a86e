/** Source: pkg/printers/internalversion printIngress. */
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { Ingress } from "../../schema/api/networking.v1.js";
import { loadBalancerIngress } from "./validate.js";

const SHOWN_HOSTS = 3;

/** Formats the first three hosts, followed by a count of the remaining rules. */
function formatHosts(object: Ingress): string {
  const rules = object.spec?.rules ?? [];
  const names: string[] = [];
  for (const rule of rules) {
    if (names.length === SHOWN_HOSTS) return `${names.join(",")} + ${rules.length - SHOWN_HOSTS} more...`;
    if (rule.host) names.push(rule.host);
  }
  return names.length === 0 ? "*" : names.join(",");
}

/**
 * Joins the sorted, unique addresses. The list is never truncated, because the server always prints the wide format.
 */
const formatAddresses = (object: Ingress): string =>
  [...new Set(loadBalancerIngress(object).flatMap((point) => point.ip || point.hostname || []))].sort().join(",");

export const ingressPrinter = objectPrinter<Ingress>(
  [
    column("Class", "string", "The name of the IngressClass resource that should be used for additional configuration"),
    column("Hosts", "string", "Hosts that incoming requests are matched against before the ingress rule"),
    column("Address", "string", "Address is a list containing ingress points for the load-balancer"),
    column("Ports", "string", "Ports of TLS configurations that open"),
    AGE_COLUMN,
  ],
  (object) => [
    object.spec?.ingressClassName ?? "<none>",
    formatHosts(object),
    formatAddresses(object),
    object.spec?.tls?.length ? "80, 443" : "80",
  ],
);
