import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import type { Cluster } from "../../cluster/index.js";
import { apply, edited, remove, startWith, withMetadata } from "./data/support.js";
import { deployment, job, type Manifest, manifest, pod, problems, script } from "./support.js";

const asTest = (object: Manifest, labels = {}) =>
  withMetadata(object, { labels, annotations: { "helm.sh/hook": "test" } });
const testPod = (container: object, labels = {}) => asTest(pod("smoke", container, { restartPolicy: "Never" }), labels);
const FAILING = testPod(script("echo no such table; exit 1"));

/** Helm's record of a revision that was deployed at noon. */
function record(test: Manifest, { phase = "Failed", at = "12:01", version = "1", status = "deployed", ...hook } = {}) {
  const release = {
    info: { last_deployed: "2026-01-01T12:00:00.123456789+09:00" },
    hooks: [
      {
        manifest: stringify(test),
        events: ["test"],
        last_run: { phase, started_at: `2026-01-01T${at}:00+09:00` },
        ...hook,
      },
    ],
  };
  return manifest("v1", "Secret", "", {
    metadata: { name: `shop.v${version}`, labels: { owner: "helm", name: "shop", version, status } },
    stringData: { release: gzipSync(JSON.stringify(release)).toString("base64") },
  });
}

const report = async (cluster: Cluster): Promise<string> =>
  (await problems(cluster, "within=0"))
    .flatMap(({ severity, code, object, message, log = [] }) => [
      `${severity} ${code} ${object.name}: ${message}`,
      ...log,
    ])
    .join("\n");

describe("a Helm test that has failed", () => {
  it.each<[string, Manifest]>([
    ["pod/smoke", FAILING],
    ["job/smoke", asTest(job("smoke", script("echo no such table; exit 1")))],
  ])("has one error, with its log, before and after %s is deleted", async (name, test) => {
    const cluster = await startWith([test, record(test, { delete_policies: ["hook-failed"] } as object)]);
    expect(await report(cluster)).toMatch(/^error Failed smoke(?!.*HelmTestFailed)/s);
    await remove(cluster, name);
    expect(await report(cluster)).toMatch(
      /^error HelmTestFailed smoke: this test of Helm release shop has failed in revision 1\n.*code 1.*hook-failed\nno such table$/s,
    );
  });

  it("says that mockube could not run it", async () => {
    const test = testPod({});
    const cluster = await startWith([test, record(test)]);
    await remove(cluster, "pod/smoke");
    expect(await report(cluster)).toMatch(/^error HelmTestFailed.*\nmockube failed .* instead of assuming its result/);
  });

  it("does not quote the log of an earlier run", async () => {
    const cluster = await startWith([FAILING, record(FAILING)]);
    await remove(cluster, "pod/smoke");
    await apply(cluster, testPod(script("sleep 9999")));
    expect(await report(cluster)).toMatch(/^error HelmTestFailed[^\n]*\nit is still running$/);
  });

  it("names a DaemonSet that adopts its pod, but no Deployment", async () => {
    const test = testPod(script("sleep 5"), { app: "shop" });
    const daemonSet = edited(deployment(), (copy) => {
      Object.assign(copy, { kind: "DaemonSet" });
      delete copy.spec.replicas;
    });
    const cluster = await startWith([daemonSet, deployment()]);
    expect(await report(await apply(cluster, test, record(test)))).toMatch(
      /^error HelmTestFailed.*\nit was deleted, or could not be created\ndaemonset\/shop selects the test's labels.*$/,
    );
  });

  it("is a warning if the test succeeded after Helm had stopped waiting", async () => {
    const test = testPod(script("sleep 5"));
    expect(await report(await startWith([test, record(test)]))).toMatch(/^warning HelmTestFailed.*\nit has succeeded/);
  });

  it.each<[string, Manifest[]]>([
    ["a test that passed", [record(FAILING, { phase: "Succeeded" })]],
    ["a test that was not run", [record(FAILING, { phase: "" })]],
    ["an earlier revision", [record(FAILING), record(FAILING, { version: "2", phase: "" })]],
    ["a result that a rollback has copied", [record(FAILING, { at: "11:00" })]],
    ["an uninstalled release", [record(FAILING, { status: "uninstalled" })]],
    ["another kind of hook", [record(FAILING, { events: ["pre-delete"] } as object)]],
  ])("is not reported for %s", async (_, objects) => {
    expect(await report(await startWith(objects))).toBe("");
  });
});
