/** Stands in for cert-manager's controller and cainjector, each for as long as no real process does its work. */
import { type ApiObject, keyOf, PODS, type Pod, SECRETS } from "../../client/api.js";
import { CHANGES_ONLY, type InformerHandler } from "../../client/client.js";
import type { Controller, ReconcileResult, RunningController, WorkQueue } from "../../client/controller/types.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { reconcileCertificate } from "./certificates.js";
import { startInjectors } from "./injector.js";
import { reconcileIssuer } from "./issuers.js";
import { CertManagerObjects, componentsOf, dependencyKey } from "./objects.js";
import { reconcileShim } from "./shim.js";
import { ISSUER_KINDS, issuerRefOf } from "./spec.js";
import {
  CERT_MANAGER_GROUP,
  type CertManagerDeps,
  type CertManagerObject,
  type ManagedCertificate,
  notSimulated,
  SHIM_GROUPS,
} from "./types.js";

const KINDS = [...ISSUER_KINDS, "Certificate", "CertificateRequest", ...SHIM_GROUPS.keys()];

/** Tells the author of a CertificateRequest that nobody will sign it, unless an external issuer might. */
async function reconcileRequest(objects: CertManagerObjects, request: ManagedCertificate): Promise<void> {
  const isAnswered = request.status?.conditions?.some(({ type }) => type === "Ready");
  if (isAnswered || issuerRefOf(request.spec).group !== CERT_MANAGER_GROUP) return;
  await objects.setReady(request, notSimulated("signing a CertificateRequest"));
}

function createQueue(objects: CertManagerObjects, kind: string): WorkQueue {
  const reconcile = async (key: string): Promise<ReconcileResult> => {
    const object = objects.get<CertManagerObject<object>>(kind, key);
    if (!object || object.metadata.deletionTimestamp || objects.isReal("controller")) return;
    if (SHIM_GROUPS.has(kind)) return reconcileShim(objects, object);
    if (kind === "Certificate") return reconcileCertificate(objects, object);
    return kind === "CertificateRequest" ? reconcileRequest(objects, object) : reconcileIssuer(objects, object);
  };
  // Keys are generated in the thread pool, and two workers leave half of it to others.
  return createWorkQueue(objects.ctx, { name: `cert-manager-${kind.toLowerCase()}`, workers: 2, reconcile });
}

/** Calls `changed` with both states of an updated object, because it may have named something else before. */
const onEachState = <T extends ApiObject>(changed: (object: T) => void): InformerHandler<T> => ({
  add: changed,
  update: (object, old) => [object, old].forEach(changed),
  delete: changed,
});

/** Watches a kind whenever it is served. An informer ends with its CRD, and a new CRD gets a new one. */
function watchKind(objects: CertManagerObjects, kind: string, changed: (object: ApiObject) => void): () => void {
  let watched: unknown;
  let stopWatch: (() => void) | undefined;
  const follow = (): void => {
    const informer = objects.informer(kind);
    if (informer === watched) return;
    watched = informer;
    stopWatch?.();
    stopWatch = informer?.handle(onEachState(changed));
  };
  const unsubscribe = objects.deps.served.onChange?.(follow);
  follow();
  return () => {
    unsubscribe?.();
    stopWatch?.();
  };
}

function start(objects: CertManagerObjects): RunningController {
  const queues = new Map(KINDS.map((kind) => [kind, createQueue(objects, kind)]));
  const injectors = startInjectors(objects);
  const inject = (source?: string): void => {
    for (const injector of injectors) injector.enqueueFor(source);
  };
  /** Enqueues an object and those that depend on it. */
  const enqueue = (object: ApiObject): void => {
    const { kind = "", metadata } = object;
    queues.get(kind)?.add(keyOf(object));
    if (kind === "Certificate") inject(keyOf(object));
    if (ISSUER_KINDS.includes(kind))
      objects.dependents("Certificate", dependencyKey(kind, metadata.namespace, metadata.name)).forEach(enqueue);
  };
  const onCertificate = ({ metadata: { namespace, name }, spec }: ManagedCertificate): void => {
    // This covers the Certificate itself, and any other that waits for the same Secret.
    objects.dependents("Certificate", dependencyKey("Secret", namespace, spec?.secretName)).forEach(enqueue);
    for (const kind of SHIM_GROUPS.keys())
      objects.dependents(kind, dependencyKey("Certificate", namespace, name)).forEach(enqueue);
  };
  const onSecret = (secret: ApiObject): void => {
    const { namespace, name } = secret.metadata;
    for (const kind of [...ISSUER_KINDS, "Certificate"])
      objects
        .dependents(kind, dependencyKey("Secret", kind === "ClusterIssuer" ? "" : namespace, name))
        .forEach(enqueue);
    inject(keyOf(secret));
  };
  // A real process may have ended, or the namespace of the ClusterIssuers' Secrets may have changed.
  const onPod = (pod: Pod): void => {
    if (componentsOf(pod).length === 0) return;
    for (const kind of KINDS) objects.informer(kind)?.list().forEach(enqueue);
    inject();
  };
  // The CRD of Certificates may come after the objects that ask for them.
  let certificates = objects.informer("Certificate");
  const unsubscribe = objects.deps.served.onChange?.(() => {
    if (objects.informer("Certificate") === certificates) return;
    certificates = objects.informer("Certificate");
    for (const kind of SHIM_GROUPS.keys()) objects.informer(kind)?.list().forEach(enqueue);
  });

  const { informers } = objects.ctx;
  return toRunningController(
    () => {
      objects.isStopped = true;
      unsubscribe?.();
    },
    ...KINDS.map((kind) => watchKind(objects, kind, kind === "Certificate" ? onCertificate : enqueue)),
    informers.informer(SECRETS).handle(onEachState(onSecret), CHANGES_ONLY),
    informers.informer(PODS).handle({ add: onPod, update: onPod, delete: onPod }, CHANGES_ONLY),
    ...[...queues.values(), ...injectors].map(({ stop }) => stop),
  );
}

export const createCertManagerController = (deps: CertManagerDeps): Controller => ({
  name: "cert-manager",
  start: (ctx) => start(new CertManagerObjects(ctx, deps)),
});
