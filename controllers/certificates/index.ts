import { SIGNING_REQUESTS, typedResource } from "../../api/kinds/resources.js";
import type { SubjectAccessReview } from "../../api/kinds/schema/api/authorization.v1.js";
import type {
  CertificateSigningRequest,
  CertificateSigningRequestStatus,
} from "../../api/kinds/schema/api/certificates.v1.js";
import { formatTime } from "../../api/kinds/time.js";
import type { ResourceClient } from "../../client/client.js";
import type { Clock } from "../../client/component/types.js";
import type {
  Controller,
  ControllerContext,
  ReconcileResult,
  RunningController,
} from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { explainKind } from "../../client/explanations/journal.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { explainRequest } from "./explanations.js";
import { isDueForDeletion, planApproval, planSigning } from "./plan.js";

const REVIEWS = typedResource<SubjectAccessReview>("authorization.k8s.io", "subjectaccessreviews");
const CLEANUP_INTERVAL_MS = 3600_000;
/** The queue key for the cleanup pass. Other keys are CSR names, which are never empty. */
const CLEANUP_KEY = "";

/** The usages and lifetime of a new certificate. */
interface CertificateRequirements {
  readonly usages: readonly string[];
  readonly durationSeconds: number;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

/** Signs a request with the cluster's CA. The request and the returned certificate are base64-encoded PEM. */
export type CertificateSigner = (request: string, requirements: CertificateRequirements) => Promise<string>;

type SigningRequestClient = ResourceClient<CertificateSigningRequest>;

/** Whether the requester has permission to create this subresource of CSRs. */
async function canCreate(
  reviews: ResourceClient<SubjectAccessReview>,
  { spec }: CertificateSigningRequest,
  subresource: string,
): Promise<boolean> {
  const resourceAttributes = {
    group: SIGNING_REQUESTS.group,
    resource: SIGNING_REQUESTS.resource,
    verb: "create",
    subresource,
    version: "*",
  };
  const { username: user, uid, groups, extra } = spec;
  const review = await reviews.create("", { metadata: {}, spec: { user, uid, groups, extra, resourceAttributes } });
  return review.status?.allowed === true;
}

async function autoApprove(
  client: SigningRequestClient,
  reviews: ResourceClient<SubjectAccessReview>,
  request: CertificateSigningRequest,
): Promise<void> {
  for (const { subresource, message } of planApproval(request)) {
    if (!(await canCreate(reviews, request, subresource))) continue;
    const condition = { type: "Approved", status: "True", reason: "AutoApproved", message };
    const conditions = [...(request.status?.conditions ?? []), condition];
    await writeStatus(client, request, "approval", { ...request.status, conditions });
    return;
  }
}

async function issueCertificate(
  client: SigningRequestClient,
  request: CertificateSigningRequest,
  sign: CertificateSigner,
  clock: Clock,
): Promise<void> {
  const plan = planSigning(request);
  if (!plan) return;
  if ("fault" in plan) {
    const failed = {
      type: "Failed",
      status: "True",
      reason: "SignerValidationFailure",
      message: plan.fault,
      lastUpdateTime: formatTime(clock.now()),
    };
    await writeStatus(client, request, "status", {
      ...request.status,
      conditions: [...(request.status?.conditions ?? []), failed],
    });
    return;
  }

  const certificate = await sign(request.spec.request, {
    usages: request.spec.usages ?? [],
    durationSeconds: plan.durationSeconds,
    now: clock.now(),
  });
  await writeStatus(client, request, "status", { ...request.status, certificate });
}

/**
 * Writes the CSR's status through a subresource. If the CSR has changed since it was read, nothing is written: that
 * change has already queued another reconcile.
 */
async function writeStatus(
  client: SigningRequestClient,
  request: CertificateSigningRequest,
  subresource: string,
  status: CertificateSigningRequestStatus,
): Promise<void> {
  const { resourceVersion, name = "" } = request.metadata;
  const change = (latest: CertificateSigningRequest): CertificateSigningRequest | undefined =>
    latest.metadata.resourceVersion === resourceVersion ? { ...latest, status } : undefined;
  await client.modify("", name, change, { subresource }).catch(ignoreErrors(isNotFound));
}

/** Deletes the old CSRs, and schedules the next cleanup. */
async function cleanUp(
  client: SigningRequestClient,
  requests: readonly CertificateSigningRequest[],
  clock: Clock,
): Promise<ReconcileResult> {
  for (const request of requests) {
    if (!isDueForDeletion(request, clock.now())) continue;
    await client.delete("", request.metadata.name ?? "").catch(ignoreErrors(isNotFound));
  }
  return { requeueAfterMs: CLEANUP_INTERVAL_MS, periodic: "periodic" };
}

/**
 * Auto-approves the CSRs of nodes, signs approved CSRs for the built-in signers, and deletes old CSRs. Sources:
 * pkg/controller/certificates approver, signer, cleaner.
 */
export const createCertificatesController = ({ sign }: { readonly sign: CertificateSigner }): Controller => ({
  name: "certificate-controller",
  start(ctx: ControllerContext): RunningController {
    const controllerClient = ctx.client.as(
      "system:serviceaccount:kube-system:certificate-controller",
      "kube-controller-manager",
    );
    const client = controllerClient.resource(SIGNING_REQUESTS);
    const reviews = controllerClient.resource(REVIEWS);
    const requests = ctx.informers.informer(SIGNING_REQUESTS);

    const queue = createWorkQueue(ctx, {
      name: "certificates",
      reconcile: async (name) => {
        if (name === CLEANUP_KEY) return cleanUp(client, requests.list(), ctx.clock);
        const request = requests.get("", name);
        if (!request) return;
        await autoApprove(client, reviews, request);
        await issueCertificate(client, request, sign, ctx.clock);
      },
    });

    const enqueue = (request: CertificateSigningRequest): void => queue.add(request.metadata.name ?? "");
    const stop = requests.handle({ add: enqueue, update: enqueue });
    const stopExplaining = ctx.journal.registerSource(
      "certificate-controller",
      explainKind("CertificateSigningRequest", requests, explainRequest),
    );
    queue.add(CLEANUP_KEY);
    return toRunningController(stopExplaining, stop, queue.stop);
  },
});
