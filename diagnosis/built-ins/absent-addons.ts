/** Explains why a cluster lacks the CoreDNS and kube-proxy of a real one. Only the environment `kind-full` has them. */

import type { ApiObject } from "../../api/kinds/object.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { USAGE } from "../../client/explanations/usage.js";
import type { CheckContext } from "../context.js";
import { findBuiltIn } from "./objects.js";

const NAMESPACE = "kube-system";
const ADDONS = [
  { kind: "Deployment", name: "coredns", labels: { "k8s-app": "kube-dns" } },
  { kind: "DaemonSet", name: "kube-proxy", labels: { "k8s-app": "kube-proxy" } },
];

/** What someone has looked for in vain. */
interface Search {
  readonly kind: string;
  readonly namespace?: string | undefined;
  selects(object: ApiObject): boolean;
}

/** Returns no phrase unless the search would have found an add-on or its pods in `kind-full`. */
export function explainAbsentAddon(context: CheckContext, { kind, namespace, selects }: Search): Phrase[] {
  if (namespace !== NAMESPACE) return [];
  const addon = ADDONS.find(
    ({ name, labels, ...workload }) => [workload.kind, "Pod"].includes(kind) && selects({ metadata: { name, labels } }),
  );
  if (!addon || findBuiltIn(context, { kind: addon.kind, namespace, name: addon.name })) return [];
  return [
    say`mockube serves DNS and Services itself, and creates the pods of ${addon.name} only in a new cluster with ${USAGE.kindFullEnvironment}`,
  ];
}
