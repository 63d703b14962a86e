// The HTTPS server for the Database webhooks, and their registration with the API server.
import { readFile } from "node:fs/promises";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import {
  type KubeConfig,
  KubernetesObjectApi,
  loadAllYaml,
  PatchStrategy,
  StorageV1Api,
} from "@kubernetes/client-node";
import { makeCertificate } from "./certificate.js";
import { check, convert, type Database, defaults } from "./databases.js";

export interface Webhooks {
  readonly port: number;
  /** Base64 of the certificate. */
  readonly caBundle: string;
  stop(): void;
}

/** The request in an AdmissionReview or a ConversionReview. */
interface WebhookReviewRequest {
  readonly object: Database;
  readonly oldObject: Database | null;
  readonly objects: readonly Database[];
  readonly desiredAPIVersion: string;
}

/** Starts the webhooks on a port of this machine; 0 takes a free one. */
export async function startWebhooks(config: KubeConfig, port: number): Promise<Webhooks> {
  const storage = config.makeApiClient(StorageV1Api);

  const handlers: Record<string, (reviewRequest: WebhookReviewRequest) => Promise<object>> = {
    async "/default"({ object }) {
      const { items } = await storage.listStorageClass();
      return {
        allowed: true,
        patchType: "JSONPatch",
        patch: Buffer.from(JSON.stringify(defaults(object, items))).toString("base64"),
      };
    },
    async "/validate"({ object, oldObject }) {
      const { items } = await storage.listStorageClass();
      const { refusal, warnings } = check(object, oldObject, items);
      return { allowed: refusal === undefined, status: { code: 422, message: refusal }, warnings };
    },
    async "/convert"({ objects, desiredAPIVersion }) {
      return {
        result: { status: "Success" },
        convertedObjects: objects.map((object) => convert(object, desiredAPIVersion)),
      };
    },
  };

  const certificate = makeCertificate("databases.default.svc");
  const server = createServer(certificate, async (request, response) => {
    try {
      const { request: reviewRequest, ...review } = JSON.parse((await request.toArray()).join(""));
      const result = await handlers[new URL(request.url ?? "", "https://localhost").pathname](reviewRequest);
      response
        .setHeader("content-type", "application/json")
        .end(JSON.stringify({ ...review, response: { uid: reviewRequest.uid, ...result } }));
    } catch (error) {
      response.writeHead(500).end(String(error));
    }
  });
  await new Promise<void>((resolve) => server.listen(port, "127.0.0.1", resolve));
  return {
    port: (server.address() as AddressInfo).port,
    caBundle: Buffer.from(certificate.cert).toString("base64"),
    stop: () => server.close().closeAllConnections(),
  };
}

/**
 * Applies manifests.yaml. Two things are known only now: the certificate, and the port on which mockube finds the
 * webhooks.
 */
export async function install(config: KubeConfig, { port, caBundle }: Webhooks): Promise<void> {
  const objects = KubernetesObjectApi.makeApiClient(config);
  for (const manifest of loadAllYaml(await readFile(new URL("manifests.yaml", import.meta.url), "utf8"))) {
    if (manifest.kind === "Service") manifest.metadata.annotations = { "mockube.dev/served-at": `127.0.0.1:${port}` };
    for (const { clientConfig } of manifest.webhooks ?? [manifest.spec.conversion?.webhook ?? {}])
      if (clientConfig) clientConfig.caBundle = caBundle;
    await objects.patch(manifest, undefined, undefined, "webhook-example", true, PatchStrategy.ServerSideApply);
  }
}
