/** Says which name server a pod asks first, if that is not the cluster's. */
import type { Pod } from "../../client/api.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { kindOfNameServer } from "../../dns/outside-servers.js";
import { servicesAt } from "../../kubelet/kube-proxy/index.js";
import type { CheckContext } from "../context.js";
import { podAt } from "../objects/services.js";

const DNS_PORT = 53;

type Context = Pick<CheckContext, "informers" | "findListeners">;

/** Returns the first of the pod's own name servers, unless that is a pod or a Service. */
function findOwnServer({ informers }: Context, { spec }: Pod): string | undefined {
  const [address] = spec.dnsPolicy === "None" ? (spec.dnsConfig?.nameservers ?? []) : [];
  return address && !podAt(informers, address) && servicesAt(informers, address).length === 0 ? address : undefined;
}

const mayListen = (context: Context, pod: Pod): boolean =>
  context.findListeners(pod.metadata.uid ?? "", DNS_PORT) === undefined;

export function usesNodeResolver({ spec: { dnsPolicy = "ClusterFirst", hostNetwork } }: Pod): boolean {
  return dnsPolicy === "Default" || (dnsPolicy === "ClusterFirst" && hostNetwork === true);
}

/** Says why the pod finds no name of the cluster, even if it asks for the full name. */
export function describeOutsideServer(context: Context, pod: Pod): Phrase | undefined {
  if (usesNodeResolver(pod))
    return say`with dnsPolicy ${pod.spec.dnsPolicy ?? "ClusterFirst"}, the pod asks its node's resolver, which does not know the cluster's names`;
  const address = findOwnServer(context, pod);
  if (!address || ["private", "loopback"].includes(kindOfNameServer(address))) return undefined;
  return say`the pod asks the name server ${address} of its dnsConfig, which does not know the cluster's names`;
}

/** Says why no name server has answered, if the pod's spec shows that. */
export function describeSilentServer(context: Context, pod: Pod): Phrase {
  const addresses = pod.spec.dnsPolicy === "None" ? (pod.spec.dnsConfig?.nameservers ?? []) : [];
  if (addresses.length === 0) return say`the name server did not answer`;
  const isOwn = addresses.every((address) => kindOfNameServer(address) === "loopback") && !mayListen(context, pod);
  return isOwn
    ? say`its dnsConfig has the name server ${addresses.join(", ")}, and nothing in the pod answered there`
    : say`the name server ${addresses.join(", ")} of its dnsConfig did not answer`;
}

export function describeAssumedServer(context: Context, pod: Pod): Phrase | undefined {
  const address = findOwnServer(context, pod);
  const kind = address && kindOfNameServer(address);
  if (!address || !(kind === "private" || (kind === "loopback" && mayListen(context, pod)))) return undefined;
  return say`mockube does not simulate the name server ${address}, and assumed that it answers like the cluster's DNS`;
}
