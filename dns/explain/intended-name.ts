import { isInZone } from "../corefile/zones.js";
import type { ZoneView } from "../plugins/kubernetes/zone.js";

interface IntendedName {
  /** One of the names on the search path, without the trailing dot. */
  readonly name: string;
  /** Why a name that could have been meant for the cluster is taken to be external. */
  readonly whyExternal?: string;
}

/**
 * Chooses the name to explain when no name on the search path has records. Most of them, such as
 * `db.shop.svc.default.svc.cluster.local`, are not what the client meant. `namespace` is the client's.
 */
export function findIntendedName(query: string, namespace: string, domain: string, zone: ZoneView): IntendedName {
  const name = query.replace(/\.$/, "");
  const lowerCase = name.toLowerCase();
  if (isInZone(lowerCase, domain) || isInZone(lowerCase, "arpa")) return { name };
  const otherDomain = /\.svc\.(.+)$/.exec(lowerCase)?.[1];
  if (otherDomain) return { name, whyExternal: `the cluster domain is ${domain}, not ${otherDomain}` };
  if (query.endsWith(".")) return { name };

  // The port and protocol of an SRV name say nothing about where the Service is.
  const labels = lowerCase.replace(/^_[^.]*\._[^.]*\./, "").split(".");
  const last = labels[labels.length - 1];
  const isInOwnNamespace =
    labels.length === 1 || (labels.length === 2 && zone.service(namespace, last) && !zone.service(last, labels[0]));
  if (isInOwnNamespace) return { name: `${name}.${namespace}.svc.${domain}` };
  if (last === "svc" || last === "pod") return { name: `${name}.${domain}` };
  if (labels.length > 3) return { name };
  if (zone.hasNamespace(last)) return { name: `${name}.svc.${domain}` };

  // Two labels can be `<endpoint>.<service>` or `<service>.<namespace>`.
  const noService = labels.length === 2 ? `no service ${namespace}/${last} and ` : "";
  return { name, whyExternal: `there is ${noService}no namespace ${last}` };
}
