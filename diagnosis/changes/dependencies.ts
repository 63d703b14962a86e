/** Collects the objects that a failing object depends on, by what they and it have been since it last worked. */
import { isIP } from "node:net";
import type { ConventionalObject } from "../../api/kinds/conventions.js";
import type { Kind } from "../../api/kinds/kind.js";
import { matchesLabelSelector, matchesLabelSet } from "../../api/kinds/labels.js";
import type { ValidatingWebhookConfiguration } from "../../api/kinds/schema/api/admissionregistration.v1.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { NetworkPolicy } from "../../api/kinds/schema/api/networking.v1.js";
import type { RoleBinding } from "../../api/kinds/schema/api/rbac.v1.js";
import { NAMESPACES, NODES, type PersistentVolumeClaim, type Pod } from "../../client/api.js";
import { refOf } from "../../client/explanations/journal.js";
import { inEnglish, type NamedObject } from "../../client/explanations/phrase.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { containerStatusesOf, isPodActive, podCondition } from "../../client/helpers/pod-util.js";
import type { ApiAttempt } from "../../containers/contract/index.js";
import type { RefusalEntry } from "../../kubelet/pod/refusals.js";
import { appliesTo } from "../../server/auth/rbac/resolver.js";
import { keyOfObject } from "../findings/finding.js";
import type { DecisionChain } from "../findings/sentence.js";
import { podAt, selectorOf } from "../objects/services.js";
import { findWorkload, subjectOf, templateOf, topOf, WORKLOADS } from "../objects/workloads.js";
import { podReferences } from "../references/table.js";
import { hasRules } from "../rules/index.js";
import { type ClusterPast, type Lifeline, objectsSince } from "./past.js";
import { listPastPods } from "./pods.js";
import { listNamed, listPastEndpoints, listPastSlices } from "./services.js";

const TOP_WORKLOADS = ["Deployment", "StatefulSet", "DaemonSet"];
const WEBHOOK_KINDS = ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"];
/** The errors of admission name these. */
const ADMISSION_KINDS = ["ResourceQuota", "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"];
/** A URL, or a request with its method. */
const HOST_IN_URL = /:\/\/(?:[^/@]*@)?([\w.-]+)/;

export class Dependencies {
  readonly found = new Map<Lifeline, Kind>();
  readonly #visited = new Set<string>();

  /** `since` is the revision until which the failing object has worked. */
  constructor(
    private readonly past: ClusterPast,
    private readonly since: number,
  ) {}

  /** Adds an object, and what it names or selects. A cluster-scoped kind ignores the namespace. */
  add(ref: NamedObject, kind = this.past.findKind(ref.kind)): void {
    if (!kind || !this.#isNew(`${kind.group}/${keyOfObject(ref)}`)) return;
    const lifeline = this.past.lifeline(kind, ref.namespace, ref.name);
    this.found.set(lifeline, kind);
    // A custom kind may have the name of one whose fields are known.
    if (!kind.schema.builtIn && !hasRules(kind)) return;
    const versions = objectsSince(lifeline, this.since);
    if (WORKLOADS.has(ref.kind)) this.#addWorkload(ref, versions);
    else if (ref.kind === "Service") this.#addBackends(ref, versions as Service[]);
    else if (ref.kind === "PersistentVolumeClaim") for (const claim of versions) this.#addStorage(claim);
    else for (const named of versions.flatMap((object) => listNamed(ref.kind, object))) this.add(named);
  }

  /** Adds what the reasons of the answer name. */
  addEvidence(reasons: readonly DecisionChain[]): void {
    for (const { about, by, because, isRejectedWrite, reconciledObject, waitsFor = [] } of reasons) {
      for (const ref of [about, ...waitsFor]) this.#addTop(ref);
      if (by === "default-scheduler") this.#addWhere("Node", "", () => true);
      if (by === "network") this.addPolicies(findWorkload(this.past.context.informers, about)?.object);
      if (isRejectedWrite) this.#addAdmission(reconciledObject.namespace ?? "", inEnglish(because));
    }
  }

  /** Adds the policies that select a pod, or have done so, and its namespace, whose labels the policies of peers select. */
  addPolicies(pod: ConventionalObject | undefined): void {
    const { namespace = "", labels } = pod?.metadata ?? {};
    if (!pod || !this.#isNew(JSON.stringify([namespace, labels]))) return;
    this.add({ kind: "Namespace", name: namespace });
    this.#addWhere<NetworkPolicy>("NetworkPolicy", namespace, ({ spec }) =>
      matchesLabelSelector(spec?.podSelector ?? {}, labels),
    );
  }

  #isNew(key: string): boolean {
    const isNew = !this.#visited.has(key);
    this.#visited.add(key);
    return isNew;
  }

  /** Adds the objects of which any version matches, without what they name. Returns those versions. */
  #addWhere<T = ConventionalObject>(
    kindName: string,
    namespace: string | undefined,
    matches: (object: T) => boolean,
  ): T[] {
    const kind = this.past.findKind(kindName);
    if (!kind) return [];
    return this.past.lifelines<T>(kind, namespace).flatMap((lifeline) => {
      const matching = lifeline.map(({ object }) => object).filter(matches);
      if (matching.length > 0) this.found.set(lifeline as Lifeline, kind);
      return matching;
    });
  }

  #addTop(ref: NamedObject): void {
    const { informers } = this.past.context;
    const workload = findWorkload(informers, ref);
    this.add(workload ? topOf(informers, workload).ref : ref);
  }

  #addWorkload(ref: NamedObject, versions: readonly ConventionalObject[]): void {
    const { namespace } = ref;
    const lifelines = listPastPods(this.past, ref);
    const pods = lifelines.flatMap((lifeline) => objectsSince(lifeline, this.since).slice(-1));
    const names = new Set(pods.map(({ metadata }) => metadata.name));
    const podKind = this.past.findKind("Pod");
    for (const lifeline of this.past.lifelines("Pod", namespace, (name) => names.has(name)))
      if (podKind) this.found.set(lifeline, podKind);

    const subjects = [
      ...versions.map((object) => subjectOf(ref.kind, object)),
      ...pods.map((pod) => subjectOf("Pod", pod)),
    ];
    for (const subject of subjects) {
      const { serviceAccountName = "default" } = templateOf(subject)?.spec ?? {};
      this.add({ kind: "ServiceAccount", namespace, name: serviceAccountName });
      for (const { kind, name } of podReferences(subject)) this.add({ kind, namespace, name });
    }
    if (this.#isNew(`LimitRange/${namespace}`)) this.#addWhere("LimitRange", namespace, () => true);
    for (const pod of pods) {
      // A pod that runs does not depend on the labels of its node. The scheduler's reasons add all nodes.
      const { nodeName } = pod.spec;
      if (nodeName && this.#hasLost(nodeName, pod)) this.add({ kind: "Node", name: nodeName });
      for (const refusal of this.#refusalsOf(pod)) this.#addPeer(pod, refusal);
    }
  }

  /** Whether a node is gone, or has a taint that evicts pods, or the pod has been evicted. */
  #hasLost(nodeName: string, pod: Pod): boolean {
    const node = this.past.context.informers.informer(NODES).get("", nodeName);
    if (!node || podCondition(pod, "DisruptionTarget")) return true;
    return node.spec?.taints?.some(({ effect }) => effect === "NoExecute") === true;
  }

  /** The successes of a new run clear the record, so this includes that of the last exit. */
  #refusalsOf(pod: Pod): RefusalEntry[] {
    const { context } = this.past;
    const { uid = "" } = pod.metadata;
    return containerStatusesOf(pod).flatMap(({ name }) => [
      ...context.refusals(uid, name),
      ...(context.evidence(uid, name)?.refusalsAtExit ?? []),
    ]);
  }

  #addStorage(claim: ConventionalObject): void {
    const { volumeName, storageClassName } = (claim as PersistentVolumeClaim).spec;
    if (volumeName) this.add({ kind: "PersistentVolume", name: volumeName });
    else if (storageClassName) this.add({ kind: "StorageClass", name: storageClassName });
    else this.#addWhere("StorageClass", "", () => true);
  }

  #addBackends(ref: NamedObject, versions: readonly Service[]): void {
    const { namespace } = ref;
    this.add({ ...ref, kind: "Endpoints" });
    for (const [{ object }] of listPastSlices(this.past, ref)) this.add(refOf("EndpointSlice", object));
    for (const named of versions.flatMap((service) => listNamed("Service", service))) this.add(named);

    const selectors = versions.map(selectorOf).filter((selector) => selector !== undefined);
    const isSelected = (kind: string, object: ConventionalObject): boolean =>
      selectors.some((selector) => matchesLabelSet(selector, templateOf(subjectOf(kind, object))?.metadata?.labels));
    for (const kind of TOP_WORKLOADS)
      for (const lifeline of this.past.lifelines(kind, namespace)) {
        const selected = objectsSince(lifeline, this.since).find((object) => isSelected(kind, object));
        if (selected) this.add(refOf(kind, selected));
      }
    for (const pod of listPastEndpoints(this.past, ref).flatMap((lifeline) => objectsSince(lifeline, this.since)))
      if (!controllerOf(pod)) this.add(refOf("Pod", pod));
  }

  #addAdmission(namespace: string, error: string): void {
    const words = new Set(error.match(/[\w.-]*\w/g));
    this.add({ kind: "Namespace", name: namespace });
    for (const kind of ADMISSION_KINDS)
      this.#addWhere(kind, namespace, ({ metadata }) => words.has(metadata.name ?? ""));
    const isNamed = ({ webhooks = [] }: ValidatingWebhookConfiguration) => webhooks.some(({ name }) => words.has(name));
    for (const kind of WEBHOOK_KINDS)
      for (const configuration of this.#addWhere(kind, "", isNamed)) this.add(refOf(kind, configuration));
  }

  /** Adds what has refused an operation of a pod, or stands between the two. */
  #addPeer(pod: Pod, refusal: RefusalEntry): void {
    const { informers } = this.past.context;
    if ("denied" in refusal && refusal.denied) this.#addRoles(refusal.denied);
    if (refusal.kind) {
      const [namespace, name] = refusal.by?.pod.split("/") ?? [];
      if (name) this.#addTop({ kind: "Pod", namespace, name });
      if (refusal.kind === "login") this.#addHost(pod, refusal.address);
      if (refusal.kind === "http") this.#addHost(pod, HOST_IN_URL.exec(refusal.target)?.[1]);
      return;
    }

    this.#addHost(pod, refusal.name ?? refusal.host);
    const server = podAt(informers, "endpoint" in refusal.refusal ? refusal.refusal.endpoint.address : refusal.host);
    if (server && isPodActive(server)) this.#addTop(refOf("Pod", server));
    if (refusal.refusal.reason === "policy") for (const end of [pod, server]) this.addPolicies(end);
    if (refusal.port !== undefined) return;
    this.add({ kind: "ConfigMap", namespace: "kube-system", name: "coredns" });
    this.add({ kind: "Service", namespace: "kube-system", name: "kube-dns" });
  }

  /** Adds the Services that a name or an address has led to. A name can be `service.namespace` or `host.service`. */
  #addHost({ metadata: { namespace: own } }: Pod, host: string | undefined): void {
    if (!host || !this.#isNew(`host/${own}/${host}`)) return;
    if (isIP(host)) {
      const namespaces = this.past.context.informers.informer(NAMESPACES).list();
      const services = namespaces.flatMap(({ metadata }) =>
        this.past.lifelines<Service>("Service", metadata.name).flat(),
      );
      for (const { object } of services) if (object.spec.clusterIPs?.includes(host)) this.add(refOf("Service", object));
      return;
    }
    const [relative] = host.toLowerCase().split(/\.svc\b|\.$/);
    const [last, previous] = relative.split(".").reverse();
    this.add({ kind: "Service", namespace: own, name: last });
    if (previous) this.add({ kind: "Service", namespace: last, name: previous });
  }

  #addRoles(request: ApiAttempt): void {
    const namespace = "namespace" in request ? request.namespace : "";
    if (!this.#isNew(`roles/${request.user.name}/${namespace}`)) return;
    const isBound = ({ metadata, subjects = [] }: RoleBinding): boolean =>
      subjects.some((subject) => appliesTo(subject, request.user, metadata.namespace ?? ""));
    const bindings = ["RoleBinding", "ClusterRoleBinding"].flatMap((kind) => this.#addWhere(kind, namespace, isBound));
    for (const { roleRef } of bindings) this.add({ kind: roleRef.kind, namespace, name: roleRef.name });
  }
}
