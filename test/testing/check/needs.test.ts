import { describe, expect, it } from "vitest";
import { keyOfObject } from "../../../diagnosis/findings/finding.js";
import { createContradictionFinder, listNeeds } from "../../../testing/check/needs.js";
import { claim, deployment, manifest, secretVariable } from "../../diagnosis/support.js";
import { revision } from "./records.js";

const keysOf = (...objects: object[]): string[] => listNeeds(revision(...objects)).map(keyOfObject);
const reader = (name: string) => deployment(secretVariable(name, "token"));
const secret = (name: string, namespace?: string) => ({
  ...manifest("v1", "Secret", name),
  metadata: { name, namespace },
});

const annotated = (apiVersion: string, kind: string, annotations: object, spec: object) => ({
  ...manifest(apiVersion, kind, "web", { spec }),
  metadata: { name: "web", annotations },
});
const TLS = { tls: [{ hosts: ["web.test"], secretName: "web-tls" }] };
const PUBLIC = { "cert-manager.io/cluster-issuer": "public" };
const ingress = (annotations: object, spec: object = TLS) =>
  annotated("networking.k8s.io/v1", "Ingress", annotations, spec);
const gateway = annotated("gateway.networking.k8s.io/v1", "Gateway", PUBLIC, { listeners: [] });
const certificate = manifest("cert-manager.io/v1", "Certificate", "web", { spec: { issuerRef: { name: "own" } } });

describe("the needs of a revision", () => {
  it.each([
    ["a Secret that a pod reads", [reader("db")], ["Secret/default/db"]],
    ["no Secret that it defines", [reader("db"), secret("db")], []],
    ["the class of a claim", [claim({ storageClassName: "fast" })], ["StorageClass//fast"]],
    ["the issuer of a Certificate", [certificate], ["Issuer/default/own"]],
    ["the ClusterIssuer of an Ingress", [ingress(PUBLIC)], ["ClusterIssuer//public"]],
    ["the Issuer of an Ingress", [ingress({ "cert-manager.io/issuer": "own" })], ["Issuer/default/own"]],
    ["the issuer of a Gateway", [gateway], ["ClusterIssuer//public"]],
    ["no issuer of an Ingress without TLS", [ingress(PUBLIC, {})], []],
    ["no issuer that it defines", [ingress(PUBLIC), manifest("cert-manager.io/v1", "ClusterIssuer", "public")], []],
  ])("include %s", (_, objects, expected) => {
    expect(keysOf(...objects)).toEqual(expected);
  });

  /** Yields a copy for each field, with that field missing or of another type. */
  function* damage(value: unknown): Generator<unknown> {
    yield* [undefined, "text", 1, [], ["text"], [{}], {}];
    if (typeof value !== "object" || value === null) return;
    for (const [key, item] of Object.entries(value))
      for (const damaged of damage(item))
        yield JSON.parse(JSON.stringify(Object.assign(structuredClone(value), { [key]: damaged ?? undefined })));
  }
  const volumes = [{ name: "a", projected: { sources: [{ secret: { name: "a", items: [{ key: "a" }] } }] } }];
  const container = { name: "a", ...secretVariable("db", "token"), volumeMounts: [{ name: "a", subPath: "a" }] };
  const template = { spec: { containers: [container], volumes, imagePullSecrets: [{ name: "a" }] } };
  const paths = [{ backend: { service: { name: "web", port: { name: "http" } } } }];
  it.each([
    manifest("apps/v1", "StatefulSet", "db", { spec: { template, volumeClaimTemplates: [claim()] } }),
    manifest("batch/v1", "CronJob", "backup", { spec: { jobTemplate: { spec: { template } } } }),
    manifest("v1", "Pod", "once", template),
    claim({ storageClassName: "fast" }),
    ingress(PUBLIC, { ...TLS, rules: [{ http: { paths } }] }),
    certificate,
    gateway,
  ])("can be listed however a $kind is malformed", (object) => {
    const { spec, metadata } = object as { spec?: unknown; metadata: { annotations?: unknown } };
    for (const damaged of damage(spec)) expect(() => keysOf({ ...object, spec: damaged })).not.toThrow();
    for (const annotations of damage(metadata.annotations))
      expect(() => keysOf({ ...object, metadata: { ...metadata, annotations } })).not.toThrow();
  });
});

describe("the contradiction of a need", () => {
  const HASHED = "settings-5k9h2tg7bm";
  const otherReader = { ...reader(HASHED), metadata: { name: "other" } };
  it.each([
    ["an unused object with a similar name", [secret("setings")], "app.yaml defines setings, which nothing uses"],
    ["an unused object with kustomize's hash", [secret(HASHED)], `app.yaml defines ${HASHED}, which nothing uses`],
    ["such an object in another namespace", [secret(HASHED, "a")], expect.stringContaining("in namespace a")],
    ["no such object that is used", [secret(HASHED), otherReader], undefined],
    ["no object with another word for a suffix", [secret("settings-production")], undefined],
  ])("is %s", (_, objects, expected) => {
    const current = revision(reader("settings"), ...objects);
    const need = listNeeds(current).find(({ name }) => name === "settings")!;
    expect(createContradictionFinder(current, undefined)(need)).toEqual(expected);
  });
});
