import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import type { ClusterOptions } from "../../../cluster/index.js";
import { indentJson, stringify } from "../../../server/codec/encode.js";
import { startTestServer, type TestServer, withClients } from "../../support/cluster.js";
import { settledFork } from "../../support/fresh-cluster.js";
import type { Json } from "../../support/http.js";

export const CORE_DEFAULT = "/api/v1/namespaces/default";
export const APPS_DEFAULT = "/apis/apps/v1/namespaces/default";
export const MERGE = "application/merge-patch+json";
export const STRATEGIC = "application/strategic-merge-patch+json";
export const JSON_PATCH = "application/json-patch+json";
export const APPLY = "application/apply-patch+yaml";

/** A Failure as it goes over the wire, in the server's order of fields. `reason` and `details` undefined: not there. */
export function failure(code: number, reason: string | undefined, message: string, details?: object): Json {
  return {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message,
    ...(reason && { reason }),
    ...(details && { details }),
    code,
  };
}

export const invalid = (
  kind: string,
  name: string,
  field: string,
  cause: string,
  message: string,
  group?: string,
): Json =>
  failure(422, "Invalid", `${group ? `${kind}.${group}` : kind} "${name}" is invalid: ${field}: ${message}`, {
    ...(name && { name }),
    ...(group && { group }),
    kind,
    causes: [{ reason: cause, message, field }],
  });

/** Request options. A string body is sent verbatim, any other as JSON. */
export interface RequestOptions {
  readonly body?: unknown;
  readonly type?: string;
  readonly accept?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** The response bypasses content negotiation, so it is indented and has no trailing newline. */
  readonly raw?: boolean;
}

export type Method = "get" | "post" | "put" | "patch" | "delete" | "head" | "options";

/** Starts a cluster for the enclosing suite. With the scope "test", each test gets a fork. `request` uses supertest. */
export function useTestServer(options: ClusterOptions = { controllers: false }, scope: "suite" | "test" = "suite") {
  let server: TestServer;
  let origin: TestServer;
  beforeAll(async () => {
    origin = await startTestServer(options);
    server = origin;
  });
  afterAll(() => origin?.stop());
  if (scope === "test") {
    beforeEach(async () => {
      server = withClients(await settledFork(origin.cluster));
    });
    afterEach(() => server.stop());
  }
  const request = async (
    method: Method,
    path: string,
    { body, type = "application/json", accept, headers = {} }: RequestOptions = {},
  ) => {
    const request = server.request(method, path);
    for (const [name, value] of Object.entries(headers)) request.set(name, value);
    if (accept) request.set("accept", accept);
    if (body !== undefined)
      request.set("content-type", type).send(typeof body === "string" ? body : JSON.stringify(body));
    const { status, body: document, text, headers: responseHeaders } = await request;
    return { code: status, body: document as Json, text, headers: responseHeaders };
  };
  return {
    get cluster() {
      return server.cluster;
    },
    get api() {
      return server.api;
    },
    request,
    /** Sends a GET, expects 200 and returns the body. */
    async get200(path: string, options: RequestOptions = {}): Promise<Json> {
      const { code, body, text } = await request("get", path, options);
      expect([code, code === 200 ? "" : text]).toEqual([200, ""]);
      return body;
    },
    async create(path: string, body: object): Promise<Json> {
      const { code, body: created, text } = await request("post", path, { body });
      expect([code, code === 201 ? "" : text]).toEqual([201, ""]);
      return created;
    },
  };
}

export type RejectionCase = readonly [
  name: string,
  method: Method,
  path: string,
  expected: Json,
  options?: RequestOptions,
];

/** One test for each row: the answer is exactly this Status. */
export function itRejects(
  server: { request: ReturnType<typeof useTestServer>["request"] },
  rows: readonly RejectionCase[],
): void {
  it.each(rows)("rejects %s", async (_name, method, path, expected, options) => {
    const { code, body, text } = await server.request(method, path, options);
    expect(body).toEqual(expected);
    expect(code).toBe(expected.code);
    // the order of fields is part of the answer
    expect(text).toBe(options?.raw ? indentJson(stringify(expected)) : `${stringify(expected)}\n`);
  });
}

/** Decodes the claims of a service account token. */
export const tokenClaims = (token: string): Json =>
  JSON.parse(Buffer.from(token.split(".")[1] ?? "", "base64url").toString("utf8"));

export const lease = (name: string, spec: object = {}, metadata: object = {}): Json => ({
  apiVersion: "coordination.k8s.io/v1",
  kind: "Lease",
  metadata: { name, ...metadata },
  spec,
});
export const secret = (name: string, data: object = {}, metadata: object = {}): Json => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name, ...metadata },
  stringData: data,
});
export const configMap = (name: string, data: object = {}, metadata: object = {}): Json => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, ...metadata },
  data,
});
export const deployment = (name: string, replicas = 1, spec: object = {}): Json => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name },
  spec: {
    replicas,
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: { containers: [{ name: "main", image: "shop/api:3" }] } },
    ...spec,
  },
});
