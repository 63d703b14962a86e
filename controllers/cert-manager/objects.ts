/** Reads cert-manager's objects and pods, and writes their status. Any of its CRDs may be missing. */
import type { Container, Secret } from "../../api/kinds/schema/api/core.v1.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import { PODS, type Pod, SECRETS, splitKey } from "../../client/api.js";
import type { Client, Informer } from "../../client/client.js";
import { controllerClient } from "../../client/controller/context.js";
import type { ControllerContext } from "../../client/controller/types.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import type { ServedResource } from "../runtime/served-resources.js";
import { asksForCertificates, secretNamesOf } from "./shim-plan.js";
import { issuerRefOf } from "./spec.js";
import {
  CERT_MANAGER_GROUP,
  type CertManagerDeps,
  type CertManagerIssuer,
  type CertManagerObject,
  type CertManagerStatus,
  IssuanceProblem,
  type ManagedCertificate,
  SHIM_GROUPS,
} from "./types.js";

const BY_COMPONENT = "cert-manager/component";
const BY_DEPENDENCY = "cert-manager/dependency";
const COMPONENT = /(?:^|\/)cert-manager-(controller|cainjector)(?:$|[:@])/;

const componentOf = ({ name = "", image = "" }: Container): string | undefined =>
  (COMPONENT.exec(name) ?? COMPONENT.exec(image))?.[1];

/** The programs of cert-manager that a pod runs, judging by the names and images of its containers. */
export const componentsOf = ({ spec }: Pod): string[] =>
  spec.containers.flatMap((container) => componentOf(container) ?? []);

/** Names an object that others depend on. The namespace of a cluster-scoped object is "". */
export const dependencyKey = (kind: string, namespace = "", name = ""): string => `${kind}/${namespace}/${name}`;

function dependenciesOf(object: CertManagerObject): string[] {
  const { namespace } = object.metadata;
  if (SHIM_GROUPS.has(object.kind ?? "")) {
    const names = asksForCertificates(object) ? secretNamesOf(object) : [];
    return names.map((name) => dependencyKey("Certificate", namespace, name));
  }
  // The Secret of a ClusterIssuer is indexed without its namespace, which depends on cert-manager's pod.
  if (object.kind !== "Certificate")
    return [dependencyKey("Secret", namespace, (object as CertManagerIssuer).spec?.ca?.secretName)];
  const { spec } = object as ManagedCertificate;
  const { kind, name } = issuerRefOf(spec ?? {});
  return [
    dependencyKey("Owner", namespace, controllerOf(object)?.uid),
    dependencyKey("Secret", namespace, spec?.secretName),
    dependencyKey(kind, kind === "ClusterIssuer" ? "" : namespace, name),
  ];
}

export class CertManagerObjects {
  readonly client: Client;
  /** Set when the controller stops, so that a key that was still being generated is not stored. */
  isStopped = false;

  constructor(
    readonly ctx: ControllerContext,
    readonly deps: CertManagerDeps,
  ) {
    this.client = controllerClient(ctx.client, "cert-manager");
    ctx.informers.informer(PODS).addIndex(BY_COMPONENT, componentsOf);
  }

  private resource(kind = ""): ServedResource | undefined {
    const group = SHIM_GROUPS.get(kind) ?? CERT_MANAGER_GROUP;
    return this.deps.served.list().find((other) => other.kind === kind && other.group === group);
  }

  informer<T extends CertManagerObject>(kind: string): Informer<T> | undefined {
    const resource = this.resource(kind);
    return resource && this.ctx.informers.informer<T>(resource);
  }

  get<T extends CertManagerObject>(kind: string, key: string): T | undefined {
    const { namespace, name } = splitKey(key);
    return this.informer<T>(kind)?.get(namespace, name);
  }

  /** The objects of a kind that name the object with this `dependencyKey`. */
  dependents(kind: string, key: string): readonly CertManagerObject[] {
    const informer = this.informer(kind);
    informer?.addIndex(BY_DEPENDENCY, dependenciesOf);
    return informer?.byIndex(BY_DEPENDENCY, key) ?? [];
  }

  secret(namespace = "", name = ""): Secret | undefined {
    return this.ctx.informers.informer(SECRETS).get(namespace, name);
  }

  private podsOf(component: string): readonly Pod[] {
    return this.ctx.informers.informer(PODS).byIndex(BY_COMPONENT, component);
  }

  /** Whether the real program does this component's work. */
  isReal(component: "controller" | "cainjector"): boolean {
    return this.podsOf(component).some(({ metadata }) => this.deps.runsLocalProcess(metadata.uid ?? ""));
  }

  /** A flag of cert-manager's controller, if that is installed. */
  controllerFlag(name: string): string | undefined {
    const prefix = `--${name}=`;
    const pod = this.podsOf("controller").find(isPodActive);
    const flag = pod?.spec.containers.flatMap(({ args = [] }) => args).findLast((arg) => arg.startsWith(prefix));
    return flag?.slice(prefix.length).replace("$(POD_NAMESPACE)", pod?.metadata.namespace ?? "");
  }

  /** The namespace that has the Secrets of ClusterIssuers. */
  clusterResourceNamespace(): string {
    return this.controllerFlag("cluster-resource-namespace") ?? "cert-manager";
  }

  /** Sets the Ready condition, which is false for an IssuanceProblem, and other fields of the status. */
  async setReady(
    object: CertManagerObject,
    state: IssuanceProblem | { readonly reason: string; readonly message?: string },
    fields: CertManagerStatus = {},
  ): Promise<void> {
    const { namespace = "", name = "", generation, uid } = object.metadata;
    const value = state instanceof IssuanceProblem ? "False" : "True";
    const conditions = fields.conditions ?? object.status?.conditions ?? [];
    const previous = conditions.find(({ type, status }) => type === "Ready" && status === value);
    const ready = {
      type: "Ready",
      status: value,
      ...state,
      lastTransitionTime: previous?.lastTransitionTime ?? formatTimestamp(this.ctx.clock.now()),
      ...(object.kind !== "CertificateRequest" && { observedGeneration: generation }),
    };
    const merged = {
      ...object.status,
      ...fields,
      conditions: [ready, ...conditions.filter(({ type }) => type !== "Ready")],
    };
    const status = Object.fromEntries(Object.entries(merged).filter(([, field]) => field !== undefined));
    const resource = this.resource(object.kind);
    if (!resource || semanticEqual(status, object.status)) return;
    await this.client
      .resource(resource)
      .modify(namespace, name, (current) => (current.metadata.uid === uid ? { ...current, status } : undefined), {
        subresource: "status",
      });
  }
}
