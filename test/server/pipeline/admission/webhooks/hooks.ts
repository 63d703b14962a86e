/** Admission webhooks of a pipeline: one HTTPS server that answers for all of them, by path. */

import type { KubeObject } from "../../../../../api/kinds/object.js";
import type { AdmissionRequest, AdmissionResponse } from "../../../../../api/kinds/schema/api/admission.v1.js";
import { generateCertificates } from "../../../../../server/auth/ca.js";
import { startWebhook, type Webhook, type WebhookHandler } from "../../../../support/webhook.js";
import type { TestPipeline } from "../../test-pipeline.js";

export type Request = Omit<AdmissionRequest, "kind" | "operation" | "object" | "oldObject" | "options"> & {
  readonly kind: { readonly kind: string };
  readonly operation: string;
  readonly object: KubeObject | null;
  readonly oldObject: KubeObject | null;
  readonly options: Readonly<Record<string, unknown>> | null;
};
type Answer = Partial<AdmissionResponse> | undefined;

export interface Hooks {
  /** The requests that the webhooks received, in order. */
  readonly asked: { readonly path: string; readonly request: Request }[];
  /** Sets a webhook's response. By default it allows the request. */
  on(path: string, answer: (request: Request) => Answer | object): void;
  /** Creates a configuration with one webhook for each path. */
  configure(
    kind: "mutating" | "validating",
    name: string,
    ...webhooks: readonly Record<string, unknown>[]
  ): Promise<void>;
  readonly server: Webhook;
  stop(): Promise<void>;
}

export const EVERYTHING = [{ operations: ["*"], apiGroups: ["*"], apiVersions: ["*"], resources: ["*/*"] }];
export const rule = (resources: string, operations = "*", group = "", version = "*") => [
  { operations: operations.split(","), apiGroups: [group], apiVersions: [version], resources: resources.split(",") },
];

/** A JSON patch as webhooks send it. */
export const patchOf = (...operations: readonly object[]) => ({
  patchType: "JSONPatch",
  patch: Buffer.from(JSON.stringify(operations)).toString("base64"),
});

/** Cached, because generating them takes longer than most tests. */
let certificates: ReturnType<typeof generateCertificates> | undefined;

export async function hooksOf(pipeline: TestPipeline): Promise<Hooks> {
  certificates ??= generateCertificates(["localhost"], ["127.0.0.1"], Date.now());
  const asked: Hooks["asked"] = [];
  const answers = new Map<string, (request: Request) => Answer | object>();
  const answer: WebhookHandler = (body, { url = "" }) => {
    const review = body as { apiVersion: string; request: Request };
    const path = url.slice(1).replace(/\?.*/, "");
    asked.push({ path, request: review.request });
    const { uid } = review.request;
    const given = answers.get(path)?.(review.request);
    if (given && "raw" in given) return given.raw;
    return { apiVersion: review.apiVersion, kind: "AdmissionReview", response: { uid, allowed: true, ...given } };
  };
  const server = await startWebhook(answer, 0, await certificates);
  return {
    asked,
    server,
    on: (path, answer) => void answers.set(path, answer),
    async configure(kind, name, ...webhooks) {
      await pipeline.create(`${kind}webhookconfigurations/${name}`, {
        webhooks: webhooks.map(({ path, ...rest }) => ({
          name: `${path}.example.com`,
          sideEffects: "None",
          admissionReviewVersions: ["v1"],
          clientConfig: { url: `https://127.0.0.1:${server.port}/${path}`, caBundle: server.caBundle },
          rules: rule("configmaps"),
          ...rest,
        })),
      });
    },
    stop: () => server.stop(),
  };
}
