import { describe, expect, it } from "vitest";
import { ADMIN } from "../../../server/auth/user.js";
import type { ReplicaRequest } from "../../../server/replica-pool/messages.js";
import { SimulatedServiceError } from "../../../server/webhooks/errors.js";
import { createApp, createPipeline, podSpec, type TestPipeline } from "../pipeline/test-pipeline.js";
import { replicaOf } from "./direct.js";

const MAPS = "/api/v1/namespaces/default/configmaps";
const PODS = "/api/v1/namespaces/default/pods";
const MERGE = "application/merge-patch+json";
const APPLY = "application/apply-patch+yaml";

type Request = readonly [
  method: ReplicaRequest["method"],
  url: string,
  body?: unknown,
  headers?: Record<string, string>,
];

const bytesOf = (body: unknown): Buffer | undefined =>
  body === undefined ? undefined : Buffer.from(typeof body === "string" ? body : JSON.stringify(body));
const headersOf = (given: Record<string, string> = {}) => ({
  "content-type": "application/json",
  "user-agent": "kubectl/v1.36",
  ...given,
});

async function asking(
  replica: ReturnType<typeof replicaOf>,
  [method, url, body, headers]: Request,
  more: Partial<ReplicaRequest> = {},
) {
  const answer = await replica.handle({
    method,
    url,
    headers: headersOf(headers),
    body: bytesOf(body),
    user: ADMIN,
    ...more,
  });
  return { ...answer, text: Buffer.from(answer.body).toString() };
}

describe("replica API server", () => {
  it.each<[string, readonly Request[]]>([
    [
      "a create and a duplicate",
      [
        ["POST", MAPS, { metadata: { name: "a" }, data: { resourceVersion: "7", b: "ä\u2028" } }],
        ["POST", MAPS, { metadata: { name: "a" } }],
      ],
    ],
    ["generateName", [["POST", PODS, { metadata: { generateName: "web-" }, spec: podSpec }]]],
    [
      "cluster IP and node port allocation",
      [
        [
          "POST",
          "/api/v1/namespaces/default/services",
          { metadata: { name: "web" }, spec: { type: "NodePort", ports: [{ port: 80 }] } },
        ],
      ],
    ],
    [
      "invalid requests",
      [
        ["POST", PODS, { metadata: { name: "A" }, spec: {} }],
        ["POST", MAPS, "{"],
        ["POST", `${MAPS}?fieldValidation=Strict`, { metadata: { name: "a" }, x: 1 }],
      ],
    ],
    ["warnings", [["POST", MAPS, { metadata: { name: "a" }, x: 1, y: 2 }]]],
    [
      "YAML",
      [
        [
          "POST",
          MAPS,
          "metadata:\n  name: a\ndata:\n  a: b\n",
          { "content-type": "application/yaml", accept: "application/yaml" },
        ],
      ],
    ],
    [
      "Tables",
      [["POST", MAPS, { metadata: { name: "a" } }, { accept: "application/json;as=Table;g=meta.k8s.io;v=v1" }]],
    ],
    [
      "updates, patches and deletes",
      [
        ["POST", MAPS, { metadata: { name: "a", finalizers: ["a.com/b"] }, data: { a: "1", b: "2" } }],
        ["PATCH", `${MAPS}/a`, { data: { a: null, c: "3" } }, { "content-type": MERGE }],
        [
          "PATCH",
          `${MAPS}/a?fieldManager=m`,
          { apiVersion: "v1", kind: "ConfigMap", data: { b: "9" } },
          { "content-type": APPLY },
        ],
        [
          "PATCH",
          `${MAPS}/a?fieldManager=m&force=true`,
          { apiVersion: "v1", kind: "ConfigMap", data: { b: "9" } },
          { "content-type": APPLY },
        ],
        ["PUT", `${MAPS}/a`, { metadata: { name: "a", resourceVersion: "1" } }],
        ["DELETE", `${MAPS}/a`],
        ["PATCH", `${MAPS}/a`, { metadata: { finalizers: null } }, { "content-type": MERGE }],
        ["DELETE", `${MAPS}/a`],
      ],
    ],
    [
      "a dry run",
      [
        ["POST", `${MAPS}?dryRun=All`, { metadata: { name: "a" } }],
        ["DELETE", `${MAPS}/a`],
      ],
    ],
    [
      "unknown namespaces and resources",
      [
        ["POST", "/api/v1/namespaces/none/configmaps", { metadata: { name: "a" } }],
        ["POST", "/apis/a.com/v1/as", {}],
      ],
    ],
  ])("matches the main server for %s", async (_, requests) => {
    const [here, there] = await Promise.all([createPipeline(), createPipeline()]);
    const { app } = createApp(here);
    const replica = replicaOf(there);
    for (const [method, url, body, headers] of requests) {
      const expected = await app.inject({
        method: method as "POST",
        url,
        payload: bytesOf(body),
        headers: headersOf(headers),
      });
      const given = await asking(replica, [method, url, body, headers]);
      const { "content-type": type, warning } = given.headers;
      expect([given.code, type, warning, given.text]).toEqual([
        expected.statusCode,
        expected.headers["content-type"],
        expected.headers.warning,
        expected.payload,
      ]);
    }
    const stored = ({ store }: TestPipeline) =>
      store.list("/registry/").entries.map(({ key, created, bytes }) => [key, created, bytes.toString()]);
    expect(stored(there)).toEqual(stored(here));
    await app.close();
  });

  it("retries a write if an object that it read has changed", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("configmaps/a", { data: { a: "1" } });
    let times = 0;
    const before = async (name: string): Promise<void> => {
      if (name === "commit" && times++ === 0) await pipeline.patch("configmaps/a", { data: { b: "2" } });
    };
    const { code } = await asking(replicaOf(pipeline, { before }), [
      "PATCH",
      `${MAPS}/a`,
      { data: { c: "3" } },
      { "content-type": MERGE },
    ]);
    expect([code, times, pipeline.get("configmaps/a").data]).toEqual([200, 2, { a: "1", b: "2", c: "3" }]);
  });

  it("retries a write if a collection that it listed has grown", async () => {
    const pipeline = await createPipeline();
    const before = async (name: string): Promise<void> => {
      if (name !== "commit" || pipeline.has("limitranges/small")) return;
      await pipeline.create("limitranges/small", { spec: { limits: [{ type: "Container", max: { cpu: "1" } }] } });
    };
    const spec = { containers: [{ ...podSpec.containers[0], resources: { limits: { cpu: "2" } } }] };
    const { code, text } = await asking(replicaOf(pipeline, { before }), [
      "POST",
      PODS,
      { metadata: { name: "a" }, spec },
    ]);
    expect([code, pipeline.has("pods/a")]).toEqual([403, false]);
    expect(text).toContain("maximum cpu usage per Container is 1, but limit is 2");
  });

  it("charges a quota in the same commit as the object", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("resourcequotas/one", { spec: { hard: { configmaps: "1" } } });
    await pipeline.patch("resourcequotas/one/status", {
      status: { hard: { configmaps: "1" }, used: { configmaps: "0" } },
    });
    const replica = replicaOf(pipeline);
    const codes = [];
    for (const name of ["a", "b"]) codes.push((await asking(replica, ["POST", MAPS, { metadata: { name } }])).code);
    expect([codes, pipeline.get("resourcequotas/one").status]).toEqual([
      [201, 403],
      { hard: { configmaps: "1" }, used: { configmaps: "1" } },
    ]);
  });

  it("picks up new CRDs", async () => {
    const pipeline = await createPipeline();
    const replica = replicaOf(pipeline);
    const url = "/apis/a.com/v1/namespaces/default/boxes";
    const box = { apiVersion: "a.com/v1", kind: "Box", metadata: { name: "a" }, size: 1, z: { b: 1, a: 2 } };
    expect((await asking(replica, ["POST", url, box])).code).toBe(404);
    const names = { plural: "boxes", kind: "Box" };
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    const versions = [{ name: "v1", served: true, storage: true, schema }];
    await pipeline.create("customresourcedefinitions/boxes.a.com", {
      spec: { group: "a.com", scope: "Namespaced", names, versions },
    });
    const accepted = {
      type: "NamesAccepted",
      status: "True",
      lastTransitionTime: "2026-01-01T00:00:00Z",
      reason: "Test",
      message: "",
    };
    await pipeline.patch("customresourcedefinitions/boxes.a.com/status", {
      status: { acceptedNames: names, conditions: [accepted] },
    });
    expect((await asking(replica, ["POST", url, box])).code).toBe(201);
    expect(pipeline.store.list("/registry/a.com/").entries[0]?.bytes.toString()).toContain(
      '"size":1,"z":{"a":2,"b":1}',
    );
    expect(pipeline.get("boxes/a")).toMatchObject(box);
  });

  it("calls webhooks through the main server", async () => {
    const pipeline = await createPipeline();
    const webhook = {
      name: "a.b.c",
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
      clientConfig: { service: { name: "a", namespace: "default" } },
    };
    const rules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }];
    await pipeline.create("validatingwebhookconfigurations/a", {
      webhooks: [{ ...webhook, rules, failurePolicy: "Ignore" }],
    });
    const answers = [
      (uid: string) =>
        JSON.stringify({
          apiVersion: "admission.k8s.io/v1",
          kind: "AdmissionReview",
          response: { uid, allowed: false, status: { message: "no" } },
        }),
      () => {
        throw new SimulatedServiceError("nobody is there", "the webhook was not asked");
      },
    ];
    const post = async (_: unknown, body: string): Promise<string> =>
      (answers.shift() as (uid: string) => string)(JSON.parse(body).request.uid);
    const replica = replicaOf(pipeline, { webhookClient: { post, skipWarning: async () => undefined, close() {} } });
    const create = (name: string) => asking(replica, ["POST", MAPS, { metadata: { name } }]);
    const [refused, simulated] = [await create("a"), await create("b")];
    expect([refused.code, JSON.parse(refused.text).message]).toEqual([
      400,
      'admission webhook "a.b.c" denied the request: no',
    ]);
    expect([simulated.code, simulated.headers.warning]).toEqual([201, '299 - "the webhook was not asked"']);
  });

  it("returns only the audit data that the audit level needs", async () => {
    const pipeline = await createPipeline();
    const replica = replicaOf(pipeline);
    const auditResult = async (name: string, audit: ReplicaRequest["audit"]) =>
      (await asking(replica, ["POST", MAPS, { metadata: { name } }], { audit })).auditMessages;
    expect(await auditResult("a", undefined)).toEqual([]);
    expect(await auditResult("b", "Metadata")).toMatchObject([
      { type: "logRequestObject", metadata: { name: "b" }, text: undefined },
      { type: "logResponseObject", text: undefined },
    ]);
    const [requestObject, responseObject] = await auditResult("c", "RequestResponse");
    expect([
      requestObject?.type === "logRequestObject" && requestObject.text,
      responseObject?.type === "logResponseObject" && JSON.parse(responseObject.text ?? "").metadata.name,
    ]).toEqual([expect.stringContaining('"name":"c"'), "c"]);
  });
});
