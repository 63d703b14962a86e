/** Requests and refreshes the certificates of podCertificate sources. Source: pkg/kubelet/podcertificate. */
import { POD_CERTIFICATE_REQUESTS, SERVICE_ACCOUNTS } from "../../api/kinds/resources.js";
import type { PodCertificateRequest } from "../../api/kinds/schema/api/certificates.v1.js";
import type { PodCertificateProjection } from "../../api/kinds/schema/api/core.v1.js";
import { keyOf, NODES, type Node, PODS, type Pod, splitKey } from "../../client/api.js";
import { CHANGES_ONLY, type Informer } from "../../client/client.js";
import type { ControllerContext, ReconcileResult, RunningController } from "../../client/controller/types.js";
import { indexByNode, isPodTerminal } from "../../client/helpers/pod-util.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { kubeletClientFor } from "../node/clients.js";
import { isOffline } from "../node/status.js";
import type { PodEvent } from "../pod/events.js";
import type { CredentialStore } from "./credential-store.js";
import { generateKeyAndProof } from "./keys.js";
import { ABANDON_AFTER_MS, advanceCredential, type CredentialState, needsRequest, nextDeadline } from "./plan.js";
import { certificateSourcesOf } from "./sources.js";

export interface CertificateCallbacks {
  recordEvents(pod: Pod, events: readonly PodEvent[]): void;
  /** Called when pods that wait for their volumes in a namespace should try again. */
  retryMounts(namespace: string): void;
}

/** Generates a private key, and creates a PodCertificateRequest for it with the node's identity. */
async function createRequest(
  ctx: ControllerContext,
  pod: Pod,
  node: Node,
  source: PodCertificateProjection,
): Promise<CredentialState["pending"]> {
  const { namespace = "", name = "", uid = "" } = pod.metadata;
  const { nodeName = "", serviceAccountName = "" } = pod.spec;
  const client = kubeletClientFor(ctx.client, nodeName);
  const account = await client.resource(SERVICE_ACCOUNTS).get(namespace, serviceAccountName);
  const { privateKey, stubPKCS10Request } = await ctx.activity.awaitHost(generateKeyAndProof(source.keyType ?? ""));
  const request = await client.resource(POD_CERTIFICATE_REQUESTS).create(namespace, {
    apiVersion: "certificates.k8s.io/v1",
    kind: "PodCertificateRequest",
    metadata: { generateName: "req-", ownerReferences: [{ apiVersion: "v1", kind: "Pod", name, uid }] },
    spec: {
      signerName: source.signerName ?? "",
      podName: name,
      podUID: uid,
      serviceAccountName,
      serviceAccountUID: account.metadata.uid ?? "",
      nodeName,
      nodeUID: node.metadata.uid ?? "",
      maxExpirationSeconds: source.maxExpirationSeconds,
      stubPKCS10Request,
      unverifiedUserAnnotations: source.userAnnotations,
    },
  });
  return { name: request.metadata.name ?? "", privateKey, abandonAt: ctx.clock.now() + ABANDON_AFTER_MS };
}

class PodCertificateReconciler {
  readonly pods: Informer<Pod>;
  readonly nodes: Informer<Node>;
  readonly requests: Informer<PodCertificateRequest>;
  isRunning = true;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly store: CredentialStore,
    private readonly callbacks: CertificateCallbacks,
  ) {
    this.pods = ctx.informers.informer<Pod>(PODS);
    this.nodes = ctx.informers.informer<Node>(NODES);
    this.requests = ctx.informers.informer(POD_CERTIFICATE_REQUESTS);
  }

  async reconcile(key: string): Promise<ReconcileResult> {
    const { ctx, store, pods, nodes } = this;
    const { namespace, name } = splitKey(key);
    const pod = pods.get(namespace, name);
    const node = nodes.get("", pod?.spec.nodeName ?? "");
    if (!pod || !node || isOffline(node) || isPodTerminal(pod)) return undefined;

    const { uid = "" } = pod.metadata;
    const now = ctx.clock.now();
    let deadline = Number.POSITIVE_INFINITY;
    for (const [id, { podCertificate }] of certificateSourcesOf(pod)) {
      if (!podCertificate) continue;
      const state = this.updateCredential(pod, id, now);
      if (needsRequest(state, now)) {
        const pending = await createRequest(ctx, pod, node, podCertificate);
        // The pod may have been deleted, or the cluster stopped, during the request. Do not save then, because that
        // could recreate a deleted folder.
        if (!this.isRunning || pods.get(namespace, name)?.metadata.uid !== uid) return undefined;
        store.set(uid, id, { ...state, pending });
      }
      deadline = Math.min(deadline, nextDeadline(store.get(uid, id), now));
    }
    return Number.isFinite(deadline) ? { requeueAfterMs: deadline - ctx.clock.now(), periodic: "periodic" } : undefined;
  }

  /** Updates the stored state of one source from its pending request and the time, and returns the new state. */
  private updateCredential(pod: Pod, id: string, now: number): CredentialState {
    const { store, requests } = this;
    const { recordEvents, retryMounts } = this.callbacks;
    const { namespace = "", uid = "" } = pod.metadata;
    const previous = store.get(uid, id);
    const request = previous.pending && requests.get(namespace, previous.pending.name);
    const { state, events } = advanceCredential(previous, request, now);
    recordEvents(pod, events);
    if (state !== previous) {
      store.set(uid, id, state);
      // Until its first certificate is issued, the pod is waiting for this volume to mount.
      if (!previous.issued) retryMounts(namespace);
    }
    return state;
  }
}

export function runPodCertificates(
  ctx: ControllerContext,
  store: CredentialStore,
  callbacks: CertificateCallbacks,
): RunningController {
  const reconciler = new PodCertificateReconciler(ctx, store, callbacks);
  const { pods, nodes, requests } = reconciler;
  const podsOn = indexByNode(pods);
  const queue = createWorkQueue(ctx, {
    name: "pod-certificates",
    workers: 2,
    reconcile: (key) => reconciler.reconcile(key),
  });

  const enqueue = (pod: Pod): void => {
    if (pod.spec.nodeName && certificateSourcesOf(pod).length > 0) queue.add(keyOf(pod));
  };
  const enqueueOwner = ({ metadata, spec }: PodCertificateRequest): void =>
    queue.add(`${metadata.namespace}/${spec.podName}`);
  const enqueuePodsOn = ({ metadata }: Node): void => podsOn(metadata.name ?? "").forEach(enqueue);

  return toRunningController(
    pods.handle(
      {
        canWait: true,
        add: enqueue,
        update(pod, old) {
          // Only a pod that has just been scheduled or recreated needs new certificates.
          if (!old.spec.nodeName || pod.metadata.uid !== old.metadata.uid) enqueue(pod);
        },
        delete: ({ metadata }) => store.forget(metadata.uid ?? ""),
      },
      ["podCertificate"],
    ),
    nodes.handle(
      {
        add: enqueuePodsOn,
        update(node, old) {
          if (isOffline(old) && !isOffline(node)) enqueuePodsOn(node);
        },
      },
      CHANGES_ONLY,
    ),
    requests.handle({ add: enqueueOwner, update: enqueueOwner, delete: enqueueOwner }, CHANGES_ONLY),
    () => {
      reconciler.isRunning = false;
      queue.stop();
    },
  );
}
