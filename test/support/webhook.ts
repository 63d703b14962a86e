import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { generateCertificates } from "../../server/auth/ca.js";

/**
 * Handles a webhook's requests. The returned value is sent as JSON; undefined means that the hook has answered itself,
 * or does not answer.
 */
export type WebhookHandler = (body: unknown, request: IncomingMessage, response: ServerResponse) => unknown;

export interface Webhook {
  readonly port: number;
  /** In base64, as webhook configurations need it. */
  readonly caBundle: string;
  readonly server: Server;
  stop(): Promise<void>;
}

/** An HTTPS server on loopback with its own certificate authority. */
export async function startWebhook(
  handler: WebhookHandler,
  port = 0,
  certificates?: Awaited<ReturnType<typeof generateCertificates>>,
): Promise<Webhook> {
  const { ca, server: own } = certificates ?? (await generateCertificates(["localhost"], ["127.0.0.1"], Date.now()));
  const server = createServer({ key: own.key, cert: own.cert }, (request, response) => {
    const parts: Buffer[] = [];
    request.on("data", (part: Buffer) => parts.push(part));
    request.on("end", () => {
      const text = Buffer.concat(parts).toString("utf8");
      const answer = handler(text === "" ? undefined : JSON.parse(text), request, response);
      if (answer !== undefined)
        response
          .setHeader("content-type", "application/json")
          .end(typeof answer === "string" ? answer : JSON.stringify(answer));
    });
  });
  await new Promise<void>((resolve) => server.listen(port, "127.0.0.1", resolve));
  return {
    port: (server.address() as AddressInfo).port,
    caBundle: Buffer.from(ca.cert).toString("base64"),
    server,
    stop: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
