import https from "node:https";
import { describe, expect, it } from "vitest";
import { ALL_VERBS, type Kind, storageKey } from "../../../api/kinds/kind.js";
import { DEFAULT_RELEASE } from "../../../api/kinds/releases/index.js";
import { getBuiltInKinds } from "../../../api/kinds/releases/kinds.js";
import { structFact } from "../../../api/kinds/schema/index.js";
import { builtInSchema } from "../../../api/kinds/schema/schema.js";
import { decodeValue } from "../../../server/codec/decode.js";
import { decodeMessage } from "../../../server/codec/protobuf/decode.js";
import { unwrapEnvelope, wrapInEnvelope } from "../../../server/codec/protobuf/envelope.js";
import { encodeProtobuf } from "../../../server/codec/protobuf/response.js";
import type { Json } from "../../support/http.js";
import { CORE_DEFAULT, useTestServer } from "./support.js";

const PROTOBUF = "application/vnd.kubernetes.protobuf";
/** client-go's default Accept header. */
const CLIENT_GO = `${PROTOBUF},application/json`;
const META = "io.k8s.apimachinery.pkg.apis.meta.v1";
const server = useTestServer();

interface Reply {
  readonly code: number;
  readonly type: string;
  readonly bytes: Buffer;
}

/** Sends a request and returns the raw response. `stop` ends a stream, given the bytes so far. */
const request = (
  method: string,
  path: string,
  body?: Buffer,
  stop?: (bytes: Buffer) => boolean,
  accept = CLIENT_GO,
): Promise<Reply> =>
  new Promise((resolve, reject) => {
    const { cluster } = server;
    const headers = {
      authorization: `Bearer ${cluster.token}`,
      accept,
      ...(body ? { "content-type": PROTOBUF, "content-length": body.length } : {}),
    };
    const request = https.request(cluster.url + path, { method, ca: cluster.ca, headers }, (response) => {
      let bytes = Buffer.alloc(0);
      const done = (): void =>
        resolve({ code: response.statusCode ?? 0, type: response.headers["content-type"] ?? "", bytes });
      response.on("data", (chunk: Buffer) => {
        bytes = Buffer.concat([bytes, chunk]);
        if (!stop?.(bytes)) return;
        done();
        request.destroy();
      });
      response.on("end", done).on("error", reject);
    });
    request.on("error", reject).end(body);
  });

/** An envelope's object in the shape JSON has it. */
function opened(bytes: Buffer, schema: string): Json {
  const { apiVersion, kind, raw } = unwrapEnvelope(bytes);
  return decodeValue(builtInSchema(schema), { kind, apiVersion, ...decodeMessage(schema, raw) }).object as Json;
}
const status = (reply: Reply): Json => {
  expect(reply.type).toBe(PROTOBUF);
  return opened(reply.bytes, `${META}.Status`);
};

const frames = (bytes: Buffer): Buffer[] => {
  const out: Buffer[] = [];
  for (let at = 0; at + 4 <= bytes.length;) {
    const end = at + 4 + bytes.readUInt32BE(at);
    if (end > bytes.length) break;
    out.push(bytes.subarray(at + 4, end));
    at = end;
  }
  return out;
};
/** Field 1 is the type; field 1 of field 2 (a RawExtension) the object in its envelope. */
const event = (frame: Buffer): { type: string; object: Buffer } => ({
  type: frame.subarray(2, 2 + (frame[1] as number)).toString(),
  object: frame.subarray(frame.indexOf("k8s\0")),
});

const schemaOfList = (kind: Kind): string => kind.schema.name.replace(/[^.]+$/, kind.listKind ?? `${kind.kind}List`);
const pathOf = ({ group, version, namespaced, resource }: Kind): string =>
  `${group ? `/apis/${group}` : "/api"}/${version}${namespaced ? "/namespaces/default" : ""}/${resource}`;

interface Sample {
  readonly resource: string;
  readonly group?: string;
  readonly object: Json;
}
const pod = { containers: [{ name: "c", image: "registry.local/c:1", resources: { limits: { cpu: "1500m" } } }] };
const SAMPLES: readonly Sample[] = [
  { resource: "podtemplates", object: { template: { spec: pod } } },
  { resource: "services", object: { spec: { ports: [{ port: 80, targetPort: "http" }] } } },
  { resource: "secrets", object: { data: { a: "AP8=" } } },
  { resource: "nodes", object: { spec: { taints: [{ key: "k", effect: "NoSchedule" }] } } },
  {
    resource: "deployments",
    group: "apps",
    object: {
      spec: { selector: { matchLabels: { a: "b" } }, template: { metadata: { labels: { a: "b" } }, spec: pod } },
    },
  },
  {
    resource: "endpointslices",
    group: "discovery.k8s.io",
    object: { addressType: "IPv4", endpoints: [{ addresses: ["10.0.0.1"], conditions: { ready: false } }] },
  },
  {
    resource: "leases",
    group: "coordination.k8s.io",
    object: { spec: { holderIdentity: "h", renewTime: "2026-01-02T03:04:05.000006Z" } },
  },
  {
    resource: "resourceslices",
    group: "resource.k8s.io",
    object: {
      spec: {
        driver: "d.example.com",
        allNodes: true,
        pool: { name: "p", generation: 1, resourceSliceCount: 1 },
        devices: [{ name: "d", attributes: { a: { int: -1 } }, capacity: { m: { value: "16Gi" } } }],
      },
    },
  },
];
const samples = SAMPLES.map((s) => {
  const kind = getBuiltInKinds(DEFAULT_RELEASE).find(
    (k) => k.resource === s.resource && k.group === (s.group ?? ""),
  ) as Kind;
  return [
    kind.kind,
    kind,
    {
      kind: kind.kind,
      apiVersion: kind.group ? `${kind.group}/${kind.version}` : kind.version,
      metadata: { name: "sample" },
      ...s.object,
    },
  ] as const;
});

describe("protobuf with client-go's default Accept header", () => {
  it.each(samples)(
    "creates, gets, lists, watches and deletes a %s with the same results as JSON",
    async (_, kind, object) => {
      const path = pathOf(kind);
      const created = await request("POST", path, encodeProtobuf(decodeValue(kind.schema, object).object) as Buffer);
      expect([created.code, created.type]).toEqual([201, PROTOBUF]);
      const json = await server.get200(`${path}/sample`);
      expect(opened(created.bytes, kind.schema.name)).toEqual(json);
      expect(opened((await request("GET", `${path}/sample`)).bytes, kind.schema.name)).toEqual(json);

      const query = "fieldSelector=metadata.name%3Dsample";
      const list = await server.get200(`${path}?${query}`);
      const listed = opened((await request("GET", `${path}?${query}`)).bytes, schemaOfList(kind));
      expect({ ...listed, metadata: {} }).toEqual({ ...list, metadata: {} });

      const watched = await request(
        "GET",
        `${path}?watch=1&${query}&resourceVersion=0`,
        undefined,
        (bytes) => frames(bytes).length > 0,
      );
      expect([watched.code, watched.type]).toEqual([200, `${PROTOBUF};stream=watch`]);
      const [first] = frames(watched.bytes).map(event);
      expect([first?.type, opened(first?.object as Buffer, kind.schema.name)]).toEqual(["ADDED", json]);

      const gone = await request("DELETE", `${path}/sample?gracePeriodSeconds=0`);
      expect([gone.code, gone.type]).toEqual([200, PROTOBUF]);
      expect(status(await request("GET", `${path}/sample`))).toMatchObject({
        code: 404,
        reason: "NotFound",
        message: expect.stringContaining('"sample" not found'),
      });
    },
  );

  it("lists every kind of the registry", async () => {
    for (const kind of getBuiltInKinds(DEFAULT_RELEASE)) {
      if (!(kind.verbs ?? ALL_VERBS).includes("list")) continue;
      expect(structFact(schemaOfList(kind)), kind.kind).toBeDefined();
      const { code, type, bytes } = await request("GET", pathOf(kind));
      expect([kind.kind, code, type]).toEqual([kind.kind, 200, PROTOBUF]);
      const list = opened(bytes, schemaOfList(kind));
      const json = await server.get200(pathOf(kind));
      expect([list.kind, list.apiVersion]).toEqual([json.kind, json.apiVersion]);
      expect(
        (list.items ?? []).map((item: Json) => storageKey(kind, item.metadata.namespace ?? "", item.metadata.name)),
      ).toEqual(json.items.map((item: Json) => storageKey(kind, item.metadata.namespace ?? "", item.metadata.name)));
    }
  });

  it("serves Tables in JSON and PartialObjectMetadata in protobuf", async () => {
    const table = "as=Table;v=v1;g=meta.k8s.io";
    const rows = await request(
      "GET",
      "/api/v1/namespaces",
      undefined,
      undefined,
      `${PROTOBUF};${table},application/json;${table},application/json`,
    );
    expect([rows.code, rows.type]).toEqual([200, "application/json"]);
    expect(JSON.parse(rows.bytes.toString()).kind).toBe("Table");
    const refused = await request("GET", "/api/v1/namespaces", undefined, undefined, `${PROTOBUF};${table}`);
    expect(refused.code).toBe(406);
    const partial = "as=PartialObjectMetadata;v=v1;g=meta.k8s.io";
    const single = await request(
      "GET",
      "/api/v1/namespaces/default",
      undefined,
      undefined,
      `${PROTOBUF};${partial},application/json;${partial},application/json`,
    );
    expect(single.type).toBe(PROTOBUF);
    expect(opened(single.bytes, `${META}.PartialObjectMetadata`)).toMatchObject({
      kind: "PartialObjectMetadata",
      metadata: { name: "default" },
    });
  });

  it("serves the scale and eviction subresources", async () => {
    const [, kind, object] = samples.find(([name]) => name === "Deployment") as (typeof samples)[number];
    await request("POST", pathOf(kind), encodeProtobuf(decodeValue(kind.schema, object).object) as Buffer);
    const scale = {
      kind: "Scale",
      apiVersion: "autoscaling/v1",
      metadata: { name: "sample", namespace: "default" },
      spec: { replicas: 3 },
    };
    const scaled = await request("PUT", `${pathOf(kind)}/sample/scale`, encodeProtobuf(scale) as Buffer);
    expect([scaled.code, opened(scaled.bytes, "io.k8s.api.autoscaling.v1.Scale").spec]).toEqual([200, { replicas: 3 }]);
    const eviction = { kind: "Eviction", apiVersion: "policy/v1", metadata: { name: "nobody", namespace: "default" } };
    expect(
      status(await request("POST", `${CORE_DEFAULT}/pods/nobody/eviction`, encodeProtobuf(eviction) as Buffer)),
    ).toMatchObject({
      code: 404,
      details: { name: "nobody" },
    });
    await request("DELETE", `${pathOf(kind)}/sample`);
  });
});

describe("malformed protobuf bodies", () => {
  const good = encodeProtobuf({ kind: "ConfigMap", apiVersion: "v1", metadata: { name: "cut" }, data: { k: "v" } } as {
    kind: string;
  }) as Buffer;
  const { raw } = unwrapEnvelope(good);
  const unrecognized = "the object provided is unrecognized (must be of type ConfigMap): ";
  const unhandled = 'ConfigMap in version "v1" cannot be handled as a ConfigMap: ';

  it.each([
    ["an empty body", Buffer.alloc(0), `${unrecognized}empty data (<empty>)`],
    ["the magic number alone", good.subarray(0, 4), `${unrecognized}empty body (6b387300)`],
    ["a truncated envelope", good.subarray(0, 7), `${unrecognized}unexpected EOF (6b3873000a0f0a)`],
    [
      "a truncated message",
      wrapInEnvelope("v1", "ConfigMap", raw.subarray(0, raw.length - 1)),
      `${unhandled}unexpected EOF`,
    ],
    [
      "a wrong wire type",
      wrapInEnvelope("v1", "ConfigMap", Buffer.from([0x08, 0x01])),
      `${unhandled}proto: wrong wireType = 0 for field ObjectMeta`,
    ],
    [
      "field number 0",
      wrapInEnvelope("v1", "ConfigMap", Buffer.from([0x02, 0x00])),
      `${unhandled}proto: ConfigMap: illegal tag 0 (wire type 2)`,
    ],
  ])("returns a descriptive 400 for %s", async (_, body, message) => {
    const reply = await request("POST", `${CORE_DEFAULT}/configmaps`, body);
    expect([reply.code, status(reply)]).toEqual([
      400,
      { kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, reason: "BadRequest", code: 400 },
    ]);
  });

  it("ignores unknown fields even with fieldValidation=Strict", async () => {
    const later = Buffer.concat([raw, Buffer.from([0xfa, 0x07, 0x02, 0x68, 0x69])]);
    const reply = await request(
      "POST",
      `${CORE_DEFAULT}/configmaps?fieldValidation=Strict`,
      wrapInEnvelope("v1", "ConfigMap", later),
    );
    expect([reply.code, opened(reply.bytes, "io.k8s.api.core.v1.ConfigMap").data]).toEqual([201, { k: "v" }]);
  });
});
