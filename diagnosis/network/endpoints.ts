/** Explains a Service whose endpoints are missing, or refuse connections. */

import { matchesLabelSet } from "../../api/kinds/labels.js";
import { formatLabels } from "../../api/kinds/printing.js";
import type { ContainerPort, Service, ServicePort } from "../../api/kinds/schema/api/core.v1.js";
import { type ApiObject, ENDPOINT_SLICES, type Pod } from "../../client/api.js";
import { formatPatch, kubectl, kubectlPatch } from "../../client/explanations/commands.js";
import { type DecisionStatement, refOf } from "../../client/explanations/journal.js";
import {
  advise,
  editing,
  type Fix,
  incidental,
  type NamedObject,
  type Phrase,
  say,
} from "../../client/explanations/phrase.js";
import { containerStatusesOf, isPodReady } from "../../client/helpers/pod-util.js";
import type { NetworkAddress } from "../../containers/contract/index.js";
import { SERVICE_NAME_LABEL } from "../../controllers/endpointslice/slices.js";
import { explainUnavailablePods } from "../../controllers/runtime/explanations.js";
import { isLoopback } from "../../simulation/kernel/loopback.js";
import { explainAbsentAddon } from "../built-ins/absent-addons.js";
import type { CheckContext } from "../context.js";
import { nameFrom } from "../findings/cause-id.js";
import { formatList, formatObject } from "../findings/finding.js";
import { ifSo } from "../findings/fix-steps.js";
import { declaredPorts, type LabelValues, selectedPods, selectorOf } from "../objects/services.js";
import { type CheckSubject, topWorkloadOf } from "../objects/workloads.js";
import { resolveServiceSelector } from "../references/namesakes.js";
import { select } from "../references/selectors.js";

/** The cluster, and the pod whose attempt has failed. `secretLabel` starts its host name, if that is from a Secret. */
export type Inquiry = CheckContext & {
  readonly pod: Pod;
  readonly secretLabel?: string | undefined;
  /** Set if the resolver has not tried the name with its search path. */
  readonly isUnsearched?: boolean | undefined;
};

export interface NetworkCause {
  readonly because: Phrase;
  readonly facts?: readonly Phrase[] | undefined;
  readonly fix?: Fix | undefined;
  /** The field of the client's pod spec that has caused the failure. A fix then replaces the pod too. */
  readonly field?: string | undefined;
  /** Set if nothing in the cluster suggests that the attempt should have worked. */
  readonly isUncertain?: boolean;
  /** Set if the objects have changed, so that the next attempt should work. */
  readonly isOver?: boolean;
  readonly causedBy?: NamedObject;
  /** Set for a circular wait, blocked DNS or a full claim. That explains a failing probe, and the program needs the fix. */
  readonly isBlocking?: boolean;
  readonly isDnsBlocked?: boolean;
  /** Set if the fix repairs a mistake that the objects themselves show. A ready client needs that fix too. */
  readonly isFixNeeded?: boolean;
  /** Set if the client's own StatefulSet or Service keeps it from finding its peers. */
  readonly isAboutPeers?: boolean;
  /** The field of the client's workload, outside the template, that breaks a circular wait. */
  readonly ownerField?: string | undefined;
}

/** Without a pod, the Service itself or the attempt of a proxy is being explained. */
export type ServiceInquiry = CheckContext & { readonly pod?: Pod };

/** Names an object as seen from the client's namespace. */
export const nameFor = ({ pod }: ServiceInquiry, { metadata }: Pick<Pod, "metadata">): string =>
  nameFrom(pod?.metadata.namespace, metadata);

export const OVER: NetworkCause = { because: say`it had no ready endpoint for that port at that time`, isOver: true };
const GENERATED_LABEL = /-hash$|controller-uid$|-generation$|^(statefulset|apps|batch|topology)\.kubernetes\.io\//;

/** Picks the labels that have one of these keys, or else the first that a user has set. */
export function pickLabels(labels: LabelValues = {}, keys: readonly string[]): LabelValues {
  const all = Object.entries(labels);
  const picked = all.filter(([key]) => keys.includes(key));
  return Object.fromEntries(picked.length > 0 ? picked : all.filter(([key]) => !GENERATED_LABEL.test(key)).slice(0, 3));
}

/** Puts the failure down to the server's workload, unless that is the client's own. */
export function blame(
  { informers, pod }: ServiceInquiry,
  { ref, object }: CheckSubject,
  because: Phrase,
): NetworkCause {
  if (pod && object === topWorkloadOf(informers, pod).object) return { because };
  return { because, causedBy: ref };
}

export const isPublished = ({ spec }: Service, pod: Pod): boolean =>
  spec.publishNotReadyAddresses ? pod.status?.podIP !== undefined : isPodReady(pod);

export const publishUnready = (service: Service): Fix =>
  advise`publish the names of unready pods: ${kubectlPatch(refOf("Service", service), { spec: { publishNotReadyAddresses: true } })}`;

/** A pod that waits for its own workload through a Service never becomes Ready. */
export function explainUnready(inquiry: ServiceInquiry, service: Service, server: Pod): NetworkCause {
  const { uid = "" } = server.metadata;
  const because = say`service ${nameFor(inquiry, service)} publishes only pods that are Ready, and ${nameFor(inquiry, server)} is not`;
  const cause = blame(inquiry, topWorkloadOf(inquiry.informers, server), because);
  const isWaiting = containerStatusesOf(server).some((status) =>
    inquiry.refusals(uid, status.name).some(({ kind }) => !kind),
  );
  const isDeadlock = !cause.causedBy && isWaiting && !service.spec.publishNotReadyAddresses;
  if (!isDeadlock) return cause;
  const isBlocking = inquiry.pod !== undefined && !isPodReady(inquiry.pod);
  const circle = say`the wait is circular, because service ${nameFor(inquiry, service)} does not set publishNotReadyAddresses`;
  return { because, facts: isBlocking ? [circle] : [], fix: publishUnready(service), isBlocking, isAboutPeers: true };
}

const describeUnmatched = (inquiry: ServiceInquiry, service: Service): Phrase =>
  say`service ${nameFor(inquiry, service)} selects ${formatLabels(selectorOf(service))}, which no active pod has`;

export function explainSelector(inquiry: ServiceInquiry, service: Service, pod: Pod): NetworkCause {
  const labels = pickLabels(pod.metadata.labels, Object.keys(selectorOf(service) ?? {}));
  const facts = [say`${incidental(nameFor(inquiry, pod))} has ${formatLabels(labels)}`];
  return { because: describeUnmatched(inquiry, service), facts };
}

/** Explains a selector that matches no pod. It may be right, if a workload has yet to create the pods. */
function explainNoPods(inquiry: ServiceInquiry, service: Service, selector: LabelValues): NetworkCause {
  const { namespace = "" } = service.metadata;
  const { "statefulset.kubernetes.io/pod-name": podName, ...matchLabels } = selector;
  const owner = podName?.replace(/-\d+$/, "");
  for (const subject of select(inquiry, { kind: "Pod", namespace }, { matchLabels })) {
    const { ref, object } = subject;
    if (!/^(Deployment|StatefulSet)$/.test(ref.kind) || (owner ?? ref.name) !== ref.name) continue;
    const because = say`${formatObject(ref)} has no pod for service ${nameFor(inquiry, service)}`;
    const { replicas = 1 } = object.spec ?? {};
    if (replicas === 0) return { because, fix: advise`scale it up: ${kubectl("scale", ref, "--replicas=1")}` };
    if ((object.status?.readyReplicas ?? 0) < replicas) return blame(inquiry, subject, because);
  }
  const selects = ({ metadata }: ApiObject): boolean => matchesLabelSet(selector, metadata.labels);
  const addon = explainAbsentAddon(inquiry, { kind: "Pod", namespace, selects });
  const facts = addon.length > 0 ? addon : (resolveServiceSelector(inquiry, service)?.facts ?? []);
  return { because: describeUnmatched(inquiry, service), facts };
}

/** A strategic merge patch would confuse ports of different protocols. */
export function setTargetPort(service: Service, port: ServicePort, value: number): Fix {
  const patch = formatPatch([
    { op: "replace", path: `/spec/ports/${service.spec.ports?.indexOf(port)}/targetPort`, value },
  ]);
  return advise`set targetPort to ${value}: ${kubectl("patch", refOf("Service", service), "--type=json", "-p", patch)}`;
}

/**
 * The fix for a wrong `targetPort`. `served` are the ports that the pods serve. One to which another port of the Service
 * forwards belongs to another server.
 */
export function retarget(
  service: Service,
  port: ServicePort,
  served: readonly number[],
  declared: readonly ContainerPort[],
): Fix | undefined {
  const { ports = [] } = service.spec;
  const numberOf = ({ targetPort }: ServicePort) =>
    declared.find(({ name }) => name === targetPort)?.containerPort ?? targetPort;
  const free = [...new Set(served)].filter(
    (number) => !ports.some((other) => other !== port && numberOf(other) === number),
  );
  const ref = refOf("Service", service);
  if (served.includes(port.port)) return setTargetPort(service, port, port.port);
  if (free.length === 0) return undefined;
  const field = `spec.ports[${port.name || ports.indexOf(port)}].targetPort`;
  const fix =
    free.length === 1
      ? setTargetPort(service, port, free[0])
      : editing(ref, advise`set ${field} of ${formatObject(ref)} to ${say`one of ${formatList(free)}`}`);
  return ifSo(say`unless the pods should serve port ${port.targetPort}`, fix);
}

/** Lists the ports that are open to other pods. The address of a local program's port is not known. */
export const reachablePorts = (open: readonly NetworkAddress[]): number[] => [
  ...new Set(open.flatMap(({ address, port }) => (!address || isLoopback(address) ? [] : port))),
];

/** Says why a Service, or one of its ports, has no ready endpoint. Returns undefined if it has one. */
export function explainEndpoints(
  inquiry: ServiceInquiry,
  service: Service,
  port?: ServicePort,
): NetworkCause | undefined {
  const selector = selectorOf(service);
  if (!selector)
    return { because: say`service ${nameFor(inquiry, service)} has no selector, and had no ready endpoint` };
  const pods = selectedPods(inquiry.informers, service.metadata.namespace, selector);
  if (pods.length === 0) return explainNoPods(inquiry, service, selector);

  const portName = port?.targetPort;
  const declared = pods.flatMap(({ spec }) => declaredPorts(spec)).filter(({ protocol }) => protocol === "TCP");
  const names = declared.flatMap(({ name }) => name ?? []);
  if (port && typeof portName === "string" && !names.includes(portName)) {
    const because = say`its targetPort is ${portName}, but its pods' named TCP ports are: ${formatList(names) || "<none>"}`;
    const served = declared.map(({ containerPort }) => containerPort);
    return { because, fix: retarget(service, port, served, declared) };
  }
  return pods.some((pod) => isPublished(service, pod)) ? undefined : explainUnready(inquiry, service, pods[0]);
}

/** Gives `mockube why` the reason why a Service has no endpoints. */
export function explainService(context: CheckContext, service: Service): DecisionStatement[] {
  const { metadata, spec } = service;
  const common = { about: refOf("Service", service), state: say`has no endpoints` };
  if (spec.type === "ExternalName") return [];
  const hasEndpoint = context.informers
    .informer(ENDPOINT_SLICES)
    .list(metadata.namespace)
    .filter((slice) => slice.metadata.labels?.[SERVICE_NAME_LABEL] === metadata.name)
    .some(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready !== false));
  const { because, facts = [], fix, causedBy } = (!hasEndpoint && explainEndpoints(context, service)) || {};
  if (!because) return [];
  if (!causedBy) return [{ ...common, because, facts, rule: "spec.selector", isFailure: true, fix }];
  const pods = selectedPods(context.informers, metadata.namespace, spec.selector);
  return [{ ...common, because, waitsFor: [causedBy], ...(pods.length > 0 && explainUnavailablePods(pods, 0)) }];
}
