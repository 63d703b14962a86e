/** What holds for every `Client` and every `Informers`, wherever the API server is. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { KubeObject } from "../../api/kinds/object.js";
import { type Client, type Informers, isAlreadyExists, isConflict, isInvalid, isNotFound } from "../../client/index.js";
import { createPipeline, podSpec, type TestPipeline } from "../server/pipeline/test-pipeline.js";
import type { Fixture } from "../support/fixture.js";
import { waitFor } from "../support/wait-for.js";

export const MAPS = { group: "", version: "v1", resource: "configmaps" };
export const PODS = { group: "", version: "v1", resource: "pods" };
const DEPLOYMENTS = { group: "apps", version: "v1", resource: "deployments" };

/** A client and informers of one server. */
export interface ClientUnderTest {
  readonly client: Client;
  readonly informers: Informers;
  /** Resolves when the informer of a resource has its objects. */
  ready(ref: typeof MAPS): Promise<void>;
  stop(): Promise<void> | void;
}

export const nameOf = ({ metadata }: KubeObject): string | undefined => metadata.name;

export function describeClient(
  name: string,
  connect: (pipeline: TestPipeline) => Promise<ClientUnderTest> | ClientUnderTest,
): void {
  let pipeline: TestPipeline;
  let under: ClientUnderTest;
  let client: Client;
  beforeAll(async () => {
    pipeline = await createPipeline();
    under = await connect(pipeline);
    ({ client } = under);
  });
  afterAll(() => under.stop());

  describe(`${name}: client`, () => {
    it("applies defaults, field managers, validation and preconditions", async () => {
      const maps = client
        .as("system:serviceaccount:kube-system:x", "kube-controller-manager")
        .resource<KubeObject>(MAPS);
      const given = Object.freeze({ metadata: Object.freeze({ name: "way" }), data: Object.freeze({ k: "1" }) });
      const map = await maps.create("default", given);
      expect(map).toMatchObject({ kind: "ConfigMap", apiVersion: "v1", data: { k: "1" } });
      expect(map.metadata.managedFields?.[0]).toMatchObject({
        manager: "kube-controller-manager",
        operation: "Update",
      });
      await expect(maps.create("default", given)).rejects.toSatisfy(isAlreadyExists);
      await expect(maps.create("nowhere", given)).rejects.toSatisfy(isNotFound);
      await expect(maps.create("default", { metadata: { name: "No" } })).rejects.toSatisfy(isInvalid);
      await expect(
        maps.update("default", { ...map, metadata: { ...map.metadata, resourceVersion: "1" } }),
      ).rejects.toSatisfy(isConflict);
      const changed = await maps.update("default", { ...map, data: { k: "2" } }, { fieldManager: "me" });
      expect([changed.data.k, changed.metadata.managedFields?.map(({ manager }) => manager)]).toEqual([
        "2",
        ["kube-controller-manager", "me"],
      ]);
      expect((await maps.list("default", { fieldSelector: "metadata.name=way" })).items).toEqual([changed]);
      await expect(maps.delete("default", "way", { preconditions: { uid: "another" } })).rejects.toSatisfy(isConflict);
      await maps.delete("default", "way", { preconditions: { uid: map.metadata.uid } });
      await expect(maps.get("default", "way")).rejects.toThrow('configmaps "way" not found');
    });

    it("loses no update among concurrent modify calls, and skips no-op writes", async () => {
      const maps = client.resource<KubeObject>(MAPS);
      await maps.create("default", { metadata: { name: "sum" }, data: { n: "0" } });
      const more = (current: KubeObject): KubeObject => ({
        ...current,
        data: { n: String(Number(current.data.n) + 1) },
      });
      await Promise.all(Array.from({ length: 20 }, () => maps.modify("default", "sum", more)));
      expect((await maps.get("default", "sum")).data.n).toBe("20");
      const before = pipeline.store.revision;
      await maps.modify("default", "sum", () => undefined);
      expect((await maps.modify("default", "sum", (current) => current)).data.n).toBe("20");
      expect(pipeline.store.revision).toBe(before);
      await expect(maps.modify("default", "none", more)).rejects.toSatisfy(isNotFound);
    });

    it("ignores spec changes on the status subresource", async () => {
      const pods = client.resource<KubeObject>(PODS);
      const pod = await pods.create("default", { metadata: { name: "view" }, spec: podSpec });
      const metadata = { ...pod.metadata, labels: { x: "y" } };
      const written = await pods.updateStatus("default", {
        ...pod,
        metadata,
        spec: { ...pod.spec, nodeName: "n" },
        status: { phase: "Running" },
      });
      expect([written.status.phase, written.spec.nodeName]).toEqual(["Running", undefined]);
      const change = (now: KubeObject): KubeObject => ({ ...now, spec: {}, status: { phase: "Failed" } });
      const failed = await pods.modify("default", "view", change, { subresource: "status" });
      expect([failed.status.phase, failed.spec.containers.length]).toEqual(["Failed", 1]);
    });

    it("does nothing on a dry run", async () => {
      const maps = client.resource<KubeObject>(MAPS);
      const before = pipeline.store.revision;
      expect((await maps.create("default", { metadata: { name: "dry" } }, { dryRun: true })).metadata.uid).toBeTruthy();
      await expect(maps.delete("default", "none", { dryRun: true })).rejects.toSatisfy(isNotFound);
      expect(pipeline.store.revision).toBe(before);
    });

    it("patches, applies, scales, and writes to subresources", async () => {
      const deployments = client.resource<KubeObject>(DEPLOYMENTS);
      const [selector, template] = [
        { matchLabels: { app: "x" } },
        { metadata: { labels: { app: "x" } }, spec: podSpec },
      ];
      const object = {
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: "web" },
        spec: { selector, template },
      };
      await deployments.patch("default", "web", "application/apply-patch+yaml", object, { fieldManager: "me" });
      const scale = await deployments.getScale("default", "web");
      expect((await deployments.updateScale("default", { ...scale, spec: { replicas: 3 } })).spec?.replicas).toBe(3);
      const merge = { metadata: { labels: { a: "b" } } };
      const patched = await deployments.patch("default", "web", "application/merge-patch+json", merge);
      expect([patched.metadata.labels, patched.spec.replicas]).toEqual([{ a: "b" }, 3]);
      const rival = { ...object, metadata: { name: "web", labels: { a: "c" } } };
      await expect(
        deployments.patch("default", "web", "application/apply-patch+yaml", rival, { fieldManager: "they" }),
      ).rejects.toSatisfy(isConflict);
      const forced = await deployments.patch("default", "web", "application/apply-patch+yaml", rival, {
        fieldManager: "they",
        force: true,
      });
      expect(forced.metadata.labels).toEqual({ a: "c" });
      await client.resource<KubeObject>(PODS).create("default", { metadata: { name: "bound" }, spec: podSpec });
      const binding = { metadata: { name: "bound" }, target: { kind: "Node", name: "node-0" } };
      expect(
        ((await client.resource<KubeObject>(PODS).createSubresource("default", "bound", "binding", binding)) as Fixture)
          .status,
      ).toBe("Success");
      expect((await client.resource<KubeObject>(PODS).get("default", "bound")).spec.nodeName).toBe("node-0");
    });

    it("preserves integers above 2^53", async () => {
      const pods = client.resource<KubeObject>(PODS);
      const seconds = 9_007_199_254_740_993n;
      const spec = { ...podSpec, terminationGracePeriodSeconds: seconds as unknown as number };
      const pod = await pods.create("default", { metadata: { name: "patient" }, spec });
      expect(pod.spec.terminationGracePeriodSeconds).toBe(seconds);
      const changed = await pods.modify("default", "patient", (now) => ({
        ...now,
        metadata: { ...now.metadata, labels: { a: "b" } },
      }));
      expect([changed.metadata.labels, changed.spec.terminationGracePeriodSeconds]).toEqual([{ a: "b" }, seconds]);
    });
  });

  describe(`${name}: informer`, () => {
    it("reflects awaited writes, and delivers each change once", async () => {
      const maps = client.as("", "teller").resource<KubeObject>(MAPS);
      const informer = under.informers.informer<KubeObject>(MAPS);
      await under.ready(MAPS);
      const seen: string[] = [];
      const note = (text: string, { metadata }: KubeObject): void => {
        if (metadata.namespace === "kube-system") seen.push(text);
      };
      await maps.create("kube-system", { metadata: { name: "z" } });
      const stop = informer.handle({
        add: (o) => note(`add ${o.metadata.name}`, o),
        update: (o, old) =>
          note(`update ${old.data?.k ?? ""}→${o.data?.k ?? ""} ${informer.get("kube-system", "a") === o}`, o),
        delete: (o) => note(`delete ${o.metadata.name} ${informer.get("kube-system", "a") === undefined}`, o),
      });
      await maps.create("kube-system", { metadata: { name: "a" }, data: { k: "1" } });
      expect(informer.get("kube-system", "a")).toEqual(await maps.get("kube-system", "a"));
      await maps.modify("kube-system", "a", (o) => ({ ...o, data: { k: "2" } }));
      expect(informer.get("kube-system", "a")?.data.k).toBe("2");
      await maps.delete("kube-system", "a");
      await waitFor(() => expect(seen).toEqual(["add z", "add a", "update 1→2 true", "delete a true"]));
      stop();
      await maps.create("kube-system", { metadata: { name: "b" } });
      expect(seen).toHaveLength(4);
      expect(informer.list("kube-system").map(nameOf)).toEqual(["b", "z"]);
      expect(informer.list("nowhere")).toEqual([]);
    });

    it("updates its indexes before calling handlers", async () => {
      const pods = client.resource<KubeObject>(PODS);
      const informer = under.informers.informer<KubeObject>(PODS);
      await under.ready(PODS);
      await pods.create("default", { metadata: { name: "a", labels: { app: "x" } }, spec: podSpec });
      informer.addIndex("app", (o) => (nameOf(o) === "a" ? Object.values(o.metadata.labels ?? {}) : []));
      const at = (key: string) => informer.byIndex("app", key).map(nameOf);
      const seen: unknown[] = [];
      const stop = informer.handle({ update: () => seen.push(at("x"), at("y")) });
      expect([at("x"), at("y")]).toEqual([["a"], []]);
      await pods.modify("default", "a", (o) => ({
        ...o,
        metadata: { ...o.metadata, labels: { app: "y", also: "x2" } },
      }));
      expect(seen).toEqual([[], ["a"]]);
      await pods.modify("default", "a", (o) => ({ ...o, metadata: { ...o.metadata, annotations: { n: "1" } } }));
      expect(informer.byIndex("app", "x2")[0]?.metadata.annotations).toEqual({ n: "1" });
      stop();
      // an informer may strip managedFields, but modify must preserve them
      const changed = await client
        .as("", "another")
        .resource<KubeObject>(PODS)
        .modify("default", "a", (o) => ({ ...o, metadata: { ...o.metadata, finalizers: ["a/b"] } }));
      expect(new Set(changed.metadata.managedFields?.map(({ manager }) => manager))).toEqual(
        new Set(["mockube", "another"]),
      );
      await pods.patch("default", "a", "application/merge-patch+json", { metadata: { finalizers: null } });
      await pods.delete("default", "a", { gracePeriodSeconds: 0 });
      await waitFor(() => expect([at("x"), at("y"), at("x2")]).toEqual([[], [], []]));
      expect(() => informer.byIndex("nope", "x")).toThrow("informer of pods has no index nope");
      expect(under.informers.informer<KubeObject>(PODS)).toBe(informer);
    });
  });
}
