import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";
import { KINDS } from "../../../api/kinds/registry.js";
import { DEFAULT_RELEASE, getRelease, NEWEST_VERSION } from "../../../api/kinds/releases/index.js";
import { loadDescriptions } from "../../../api/kinds/schema/descriptions.js";
import { findDefinitionName, requireStructFact, schemaFacts, structFact } from "../../../api/kinds/schema/index.js";
import { builtInSchema } from "../../../api/kinds/schema/schema.js";
import type { FieldFact } from "../../../api/kinds/schema/types.js";
import { decodeValue } from "../../../server/codec/decode.js";
import { decodeMessage } from "../../../server/codec/protobuf/decode.js";
import { unwrapEnvelope } from "../../../server/codec/protobuf/envelope.js";
import { encodeMessage } from "../../../server/codec/protobuf/members.js";
import { getMessageDescriptor } from "../../../server/codec/protobuf/messages.js";
import {
  encodeEntry,
  encodeListItems,
  encodeProtobuf,
  listFrame,
  measureProtobuf,
  watchFrame,
} from "../../../server/codec/protobuf/response.js";
import type { KeyValue } from "../../../storage/store.js";
import { decodeJson } from "./decode-json.js";
import { filled } from "./filled.js";
import { DIGESTS } from "./protobuf-digests.js";
import { GOLDEN, WATCH_FRAME } from "./protobuf-golden.js";

const schemaOf = (apiVersion: string, kind: string): string => {
  const at = apiVersion.lastIndexOf("/");
  const name = findDefinitionName(apiVersion.slice(0, Math.max(at, 0)), apiVersion.slice(at + 1), kind);
  return name ?? `io.k8s.apimachinery.pkg.apis.meta.v1.${kind}`;
};

describe("protobuf compatibility with Go", () => {
  for (const [name, { object, bytes }] of Object.entries(GOLDEN)) {
    const schema = schemaOf(object.apiVersion, object.kind);
    it(`writes a ${name}`, () => {
      const canonical = decodeValue(builtInSchema(schema), object).object;
      expect(
        encodeProtobuf({ ...canonical, kind: object.kind, apiVersion: object.apiVersion })?.toString("base64"),
      ).toBe(bytes);
    });
    it(`reads a ${name}`, () => {
      const { apiVersion, kind, raw } = unwrapEnvelope(Buffer.from(bytes, "base64"));
      expect({ apiVersion, kind }).toEqual({ apiVersion: object.apiVersion, kind: object.kind });
      const { kind: _, apiVersion: __, ...rest } = object;
      expect(JSON.stringify(decodeValue(builtInSchema(schema), decodeMessage(schema, raw)).object)).toBe(
        JSON.stringify(decodeValue(builtInSchema(schema), rest).object),
      );
    });
  }

  it("computes the encoded size, and measures a shared subtree only once", () => {
    for (const { object } of Object.values(GOLDEN)) {
      const schema = builtInSchema(schemaOf(object.apiVersion, object.kind));
      const whole = { ...decodeValue(schema, object).object, kind: object.kind, apiVersion: object.apiVersion };
      expect(measureProtobuf(whole, schema)).toBe(encodeProtobuf(whole)?.length);
    }
    const pod = builtInSchema(schemaOf("v1", "Pod"));
    const spec = { containers: Array.from({ length: 100 }, (_, i) => ({ name: `c${i}`, image: "a" })) };
    let reads = 0;
    const watched = new Proxy(spec, {
      get(target, key) {
        reads++;
        return Reflect.get(target, key);
      },
    });
    const measure = (name: string) =>
      measureProtobuf({ ...{ metadata: { name }, spec: watched }, kind: "Pod", apiVersion: "v1" }, pod);
    measure("a");
    const first = reads;
    measure("b");
    expect([first > 0, reads]).toEqual([true, first]);
  });

  it("frames a watch event with its length, and gives it no envelope of its own", () => {
    const frame = watchFrame("MODIFIED", Buffer.from(GOLDEN.configMap?.bytes ?? "", "base64"));
    expect(frame.toString("base64")).toBe(WATCH_FRAME);
    expect(frame.readUInt32BE()).toBe(frame.length - 4);
  });

  it("assembles a list from stored objects, reusing those that a response has encoded", () => {
    const list = GOLDEN.list as (typeof GOLDEN)[string];
    const kind = KINDS.find((k) => k.kind === "ConfigMap") as (typeof KINDS)[number];
    const { metadata, items } = list.object as unknown as { metadata: object; items: object[] };
    const entries = items.map((item) => ({ memo: decodeValue(kind.schema, item).object }) as unknown as KeyValue);
    let parsed = 0;
    const objectOf = (entry: KeyValue): object => {
      parsed++;
      return entry.memo as object;
    };
    const whole = (): string => {
      const encoded = encodeListItems(entries, kind, objectOf);
      const { head, tail } = listFrame("v1", "ConfigMapList", metadata, encoded.length);
      return Buffer.concat([head, encoded, tail]).toString("base64");
    };
    expect(whole()).toBe(list.bytes);
    for (const entry of entries) encodeEntry(entry, kind, objectOf);
    parsed = 0;
    expect(whole()).toBe(list.bytes);
    expect(parsed).toBe(0);
  });

  it("gives items that share parts the bytes of separate copies", () => {
    const kind = KINDS.find((k) => k.kind === "Pod") as (typeof KINDS)[number];
    const containers = [{ name: "web", args: ["x".repeat(300)], ports: [{ containerPort: 80 }] }];
    const labels = [{ app: "a" }, { app: "b" }];
    const pods = [0, 0, 0, 1, 0, 0, 1, 1, 1].map((label, i) => ({
      metadata: { name: `web-${i}`, labels: labels[label] },
      spec: { containers, initContainers: i % 2 ? containers : undefined },
    }));
    const encode = (objects: object[]): Buffer => encodeListItems(objects as KeyValue[], kind, (object) => object);
    expect(encode(pods)).toEqual(Buffer.concat(pods.map((pod) => encode([structuredClone(pod)]))));
  });

  it("does not encode Tables or custom resources", () => {
    expect(encodeProtobuf({ kind: "Table", apiVersion: "meta.k8s.io/v1" })).toBeUndefined();
    expect(encodeProtobuf({ kind: "Thing", apiVersion: "example.com/v1" })).toBeUndefined();
  });
});

describe("protobuf encoding with all fields set", () => {
  // The digests are those of the default Kubernetes version.
  const isNewer = (name: string) =>
    loadDescriptions(getRelease(NEWEST_VERSION)).definition(name) &&
    !loadDescriptions(DEFAULT_RELEASE).definition(name);
  // WatchEvent is the only type that is never wrapped in an envelope.
  const types = Object.entries(schemaFacts().structs).flatMap(([name, struct]) =>
    struct.gvk && !isNewer(name) && !name.endsWith(".WatchEvent") ? [name] : [],
  );

  it("has a reference digest for every type", () => {
    expect(Object.keys(DIGESTS).sort()).toEqual(types.sort());
  });

  it.each(types)("matches Go's bytes for %s", (name) => {
    const [gvk] = requireStructFact(name).gvk ?? [];
    const { group, version, kind } = gvk as NonNullable<typeof gvk>;
    const { object } = decodeValue(builtInSchema(name), filled(name, { n: 0 }));
    const bytes = encodeProtobuf({ ...object, kind, apiVersion: group ? `${group}/${version}` : version });
    expect(
      createHash("sha256")
        .update(bytes as Buffer)
        .digest("hex")
        .slice(0, 16),
    ).toBe(DIGESTS[name]);
  });
});

describe("protobuf round trips", () => {
  for (const kind of KINDS) {
    it(`round-trips a fully populated ${kind.group || "core"}/${kind.version} ${kind.kind}`, () => {
      const object = decodeJson(JSON.stringify(filled(kind.schema.name, { n: 0 })), kind.schema).object;
      const bytes = encodeMessage(kind.schema.name, object);
      const back = decodeValue(kind.schema, decodeMessage(kind.schema.name, bytes));
      expect(back.strictErrors).toEqual([]);
      expect(JSON.stringify(back.object)).toBe(JSON.stringify(object));
      expect(encodeMessage(kind.schema.name, back.object).equals(bytes)).toBe(true);
    });
    it(`round-trips an empty ${kind.group || "core"}/${kind.version} ${kind.kind}`, () => {
      const object = decodeJson("{}", kind.schema).object;
      expect(
        JSON.stringify(
          decodeValue(kind.schema, decodeMessage(kind.schema.name, encodeMessage(kind.schema.name, object))).object,
        ),
      ).toBe(JSON.stringify(object));
    });
  }

  it("numbers the fields of every list alike: metadata 1, items 2", () => {
    for (const kind of KINDS) {
      // create-only kinds have no list type
      if (kind.verbs && !kind.verbs.includes("list")) continue;
      const name = findDefinitionName(kind.group, kind.version, kind.listKind ?? `${kind.kind}List`) as string;
      expect(
        structFact(name)
          ?.fields.filter((f) => f.proto !== undefined)
          .map((f) => [f.name, f.proto]),
        name,
      ).toEqual([
        ["metadata", 1],
        ["items", 2],
      ]);
    }
  });

  it("gives each schema field a unique field number in its message", () => {
    for (const [name, fact] of Object.entries(schemaFacts().structs)) {
      const message = getMessageDescriptor(name);
      if (!message) continue;
      let values = 0;
      const walk = (fields: typeof message.fields): void => {
        expect(new Set(fields.map((f) => f.number)).size, name).toBe(fields.length);
        for (const field of fields) {
          expect(field.goName, name).not.toBe("");
          if ("message" in field) walk(field.message.fields);
          else values++;
        }
      };
      walk(message.fields);
      expect(values, name).toBe(fact.fields.filter((f: FieldFact) => f.proto !== undefined).length);
    }
  });
});
