import type { AddressInfo } from "node:net";
import { afterAll, beforeAll } from "vitest";
import WebSocket from "ws";
import { systemClock } from "../../../client/clock/clock.js";
import { type Authenticator, createAuthenticator } from "../../../server/auth/authenticator.js";
import { ADMIN, ANONYMOUS } from "../../../server/auth/user.js";
import type { Json } from "../../support/http.js";
import { createApp, createPipeline, type TestPipeline } from "../pipeline/test-pipeline.js";
import { FakePods } from "./pods.js";

export const POD = "/api/v1/namespaces/default/pods";

const running = (name: string, more: object = {}) => ({
  name,
  ready: true,
  restartCount: 0,
  image: "i",
  imageID: "i",
  containerID: "containerd://1",
  state: { running: {} },
  ...more,
});

async function fill(pipeline: TestPipeline): Promise<void> {
  await pipeline.create("nodes/node-0", {});
  await pipeline.patch("nodes/node-0/status", { status: { addresses: [{ type: "InternalIP", address: "10.0.0.1" }] } });
  const container = (name: string, more: object = {}) => ({ name, image: "nginx", ...more });
  const pod = async (name: string, spec: object, status?: object): Promise<void> => {
    await pipeline.create(`pods/${name}`, { spec: { nodeName: "node-0", containers: [container("main")], ...spec } });
    if (status) await pipeline.patch(`pods/${name}/status`, { status });
  };
  await pod("web", {}, { phase: "Running", podIP: "10.244.0.5", containerStatuses: [running("main")] });
  await pod(
    "typed",
    { containers: [container("main", { tty: true, stdin: true })] },
    { phase: "Running", podIP: "10.244.0.6", containerStatuses: [running("main")] },
  );
  await pod("several", { containers: [container("a"), container("b")], initContainers: [container("first")] }, {});
  await pod(
    "new",
    {},
    {
      phase: "Pending",
      containerStatuses: [
        { ...running("main"), containerID: undefined, state: { waiting: { reason: "ContainerCreating" } } },
      ],
    },
  );
  await pod("nowhere", { nodeName: undefined });
  await pod("lost", { nodeName: "node-9" });
}

/** A listening API server backed by FakePods. The bearer token is the user name, and defaults to the administrator. */
export function served() {
  const pods = new FakePods();
  let pipeline: TestPipeline;
  let app: ReturnType<typeof createApp>["app"];
  const internal: unknown[] = [];
  const byName = createAuthenticator({
    audiences: ["api"],
    tokenAuthenticators: [(name, audiences) => ({ user: { name, groups: [] }, audiences })],
  });
  const request: Authenticator["authenticateRequest"] = (asking) => {
    const user = byName.authenticateRequest(asking);
    return user === ANONYMOUS ? ADMIN : user;
  };
  beforeAll(async () => {
    pipeline = await createPipeline({ authenticator: { ...byName, authenticateRequest: request } });
    await fill(pipeline);
    ({ app } = createApp(pipeline, {
      clock: systemClock,
      streamingRuntime: pods,
      onInternalError: (error) => internal.push(error),
    }));
    await app.listen({ host: "127.0.0.1", port: 0 });
  });
  afterAll(async () => {
    app.closeStreams();
    await app.close();
    await pipeline.store.close();
  });
  const port = (): number => (app.server.address() as AddressInfo).port;
  return {
    pods,
    internal,
    get pipeline() {
      return pipeline;
    },
    get port() {
      return port();
    },
    get url() {
      return `http://127.0.0.1:${port()}`;
    },
    async get(
      path: string,
      headers: Record<string, string> = {},
    ): Promise<{ code: number; type: string | null; text: string; body: Json }> {
      const answer = await fetch(`http://127.0.0.1:${port()}${path}`, { headers });
      const text = await answer.text();
      return {
        code: answer.status,
        type: answer.headers.get("content-type"),
        text,
        body: text.startsWith("{") ? JSON.parse(text) : undefined,
      };
    },
    socket: (path: string, protocols: readonly string[], headers: Record<string, string> = {}) =>
      new WebSocket(`ws://127.0.0.1:${port()}${path}`, [...protocols], { headers }),
  };
}

/** Collects a WebSocket's messages until it closes, or the HTTP response if the upgrade is rejected. */
export function heard(
  socket: WebSocket,
): Promise<{ messages: Buffer[]; protocol: string; refusal?: { code: number; text: string } }> {
  const messages: Buffer[] = [];
  return new Promise((resolve, reject) => {
    socket.on("message", (message: Buffer) => messages.push(message));
    socket.on("close", () => resolve({ messages, protocol: socket.protocol }));
    socket.on("error", reject);
    socket.on("unexpected-response", (_request, answer) => {
      const chunks: Buffer[] = [];
      answer.on("data", (chunk: Buffer) => chunks.push(chunk));
      answer.on("end", () =>
        resolve({
          messages,
          protocol: "",
          refusal: { code: answer.statusCode ?? 0, text: Buffer.concat(chunks).toString() },
        }),
      );
    });
  });
}
