/** Checks the ports that a Service, a monitor or a NetworkPolicy expects of what it selects. */
import type { Service } from "../../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../../client/api.js";
import { say } from "../../../client/explanations/phrase.js";
import { isAddon } from "../../../client/helpers/addons.js";
import { containersWithFields } from "../../../client/helpers/config-references.js";
import { isPodReady } from "../../../client/helpers/pod-util.js";
import type { Place } from "../../../simulation/container/index.js";
import type { CheckContext } from "../../context.js";
import { describeClosedPort, isClosed } from "../../evidence/sockets.js";
import { formatList, formatObject } from "../../findings/finding.js";
import { declaredPorts, selectedPods } from "../../objects/services.js";
import { type CheckSubject, templateOf, topWorkloadOf } from "../../objects/workloads.js";
import type { Dangling, ServedPortReference, TargetsReference } from "../../references/reference.js";
import { explainNoMatch, select } from "../../references/selectors.js";

/** Returns where a pod listens instead, if it certainly does not serve the port. */
function findOtherSockets(context: CheckContext, pod: Pod, port: number): readonly Place[] | undefined {
  if (pod.spec.hostNetwork || isAddon(pod)) return undefined;
  const open = context.findListeners(pod.metadata.uid ?? "", port);
  if (!open || !isClosed(port, open)) return undefined;
  const mayBeStarting =
    open.length === 0 && declaredPorts(pod.spec).some(({ containerPort }) => containerPort === port);
  return mayBeStarting ? undefined : open;
}

/** Examines one ready pod of each workload. If none serves the port, ../ports.ts reports the port instead. */
export function resolveServedPort(
  context: CheckContext,
  { service, targetPort }: ServedPortReference,
): Dangling | undefined {
  const { informers } = context;
  const { metadata, spec } = service;
  const pods = selectedPods(informers, metadata.namespace, spec.selector).filter(isPodReady);
  const byWorkload = new Map(pods.map((pod) => [formatObject(topWorkloadOf(informers, pod).ref), pod]));
  const examined = [...byWorkload].map(([workload, pod]) => ({
    workload,
    pod,
    open: findOtherSockets(context, pod, targetPort),
  }));
  const others = examined.filter(({ open }) => !open).map(({ workload }) => workload);
  // A headless Service may select a pod only to give it a DNS name.
  const isOnlyNamed = (pod: Pod): boolean => spec.clusterIP === "None" && pod.spec.subdomain === metadata.name;
  const closed = examined.find(({ pod, open }) => open && !isOnlyNamed(pod));
  if (!closed?.open || others.length === 0) return undefined;
  return {
    message: say`not all of its pods serve its port: ${describeClosedPort(closed.workload, targetPort, closed.open)}`,
    facts: [say`it also selects ${formatList(others)}`],
  };
}

function portsOf(target: CheckSubject): readonly { readonly name?: string; readonly port: number }[] {
  const spec = templateOf(target)?.spec;
  if (!spec) return (target.object as Service).spec.ports ?? [];
  const declared = containersWithFields(spec).flatMap(([{ ports = [] }]) => ports);
  return declared.map(({ name, containerPort }) => ({ name, port: containerPort }));
}

export function resolveTargets(context: CheckContext, reference: TargetsReference): Dangling | undefined {
  const { targetKind: kind, selector, namespaceNames, port: wanted, hasOtherPorts } = reference;
  const scopes = namespaceNames.map((namespace) => ({ kind, namespace }));
  const targets = scopes.flatMap((scope) => [...select(context, scope, selector)]);
  if (wanted === undefined) return targets.length > 0 ? undefined : explainNoMatch(context, scopes, selector);

  // The add-ons have only some of the real ones' ports.
  if (targets.length === 0 || targets.some(({ object }) => isAddon(object))) return undefined;
  const ports = targets.flatMap(portsOf);
  if (ports.some(({ name, port }) => name === wanted || port === wanted)) return undefined;
  const choices = ports.map(({ name, port }) => (name ? `${port} (${name})` : port));
  // Without labels, the object is for whatever has the port, such as an injected sidecar.
  const isNeeded = Object.keys(selector.matchLabels ?? {}).length > 0 && !hasOtherPorts;
  return {
    message: say`no selected ${kind} has the port ${wanted}`,
    facts: [
      say`it selects ${formatList(targets.map(({ ref }) => formatObject(ref)))}`,
      say`the declared ports are: ${formatList(choices) || "<none>"}`,
    ],
    miss: isNeeded ? "near" : undefined,
  };
}
