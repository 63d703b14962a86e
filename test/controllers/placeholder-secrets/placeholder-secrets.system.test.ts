import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import {
  check,
  job,
  type Manifest,
  manifest,
  pod,
  problems,
  script,
  secretVariable,
  start,
} from "../../diagnosis/support.js";

const RBAC = "rbac.authorization.k8s.io/v1";
const APP = pod("app", secretVariable("token", "password"));

/** Runs a Job, and deletes it with its permissions, as Helm does with a hook. */
async function runHook(
  cluster: Cluster,
  { container = {}, verb = "create", namespace = "default" } = {},
): Promise<void> {
  const objects = [
    manifest("v1", "ServiceAccount", "hook"),
    manifest(RBAC, "Role", "hook", { rules: [{ apiGroups: [""], resources: ["secrets"], verbs: [verb] }] }),
    manifest(RBAC, "RoleBinding", "hook", {
      roleRef: { kind: "Role", name: "hook" },
      subjects: [{ kind: "ServiceAccount", name: "hook" }],
    }),
    job("hook", container, { serviceAccountName: "hook" }),
  ];
  for (const object of objects) await cluster.apply(object, { namespace });
  await cluster.wait("job/hook", ({ status }) => Boolean(status?.succeeded || status?.failed), { namespace });
  for (const object of objects) await cluster.delete(object, { namespace });
}

/** The keys of each Secret, once the controllers are idle. */
async function secretKeys(cluster: Cluster, namespace = "default"): Promise<Record<string, string[]>> {
  await cluster.time?.advance(1000);
  const secrets = await cluster.list("secrets", { namespace });
  return Object.fromEntries(secrets.map(({ metadata, data = {} }) => [metadata.name, Object.keys(data).sort()]));
}

function stateFolder(): string {
  const state = mkdtempSync(join(tmpdir(), "placeholders-"));
  onTestFinished(() => rmSync(state, { recursive: true, force: true }));
  return state;
}

describe("placeholder Secrets", () => {
  it("have the keys that pods require, and get one warning each", async () => {
    const cluster = await start({ placeholderSecrets: true });
    await cluster.apply(APP);
    await runHook(cluster);
    await cluster.wait(APP, "ready");
    const volumes = [
      { name: "a", projected: { sources: [{ secret: { name: "token", items: [{ key: "ca.crt", path: "ca" }] } }] } },
      { name: "b", secret: { secretName: "tls" } },
    ];
    const volumeMounts = [
      { name: "a", mountPath: "/a" },
      { name: "b", mountPath: "/key", subPath: "tls.key" },
    ];
    await cluster.apply(
      pod(
        "later",
        { volumeMounts, envFrom: [{ secretRef: { name: "env" } }], ...secretVariable("optional", "x", true) },
        { volumes },
      ),
    );
    expect(await secretKeys(cluster)).toEqual({ token: ["ca.crt", "password"], tls: ["tls.key"], env: [] });
    expect((await problems(cluster)).map(({ code }) => code)).toEqual(Array(3).fill("PlaceholderSecret"));
    expect((await cluster.why(APP)).text).toContain("warning: secret/token");
    await cluster.delete("secrets", { labels: "mockube.dev/placeholder" });
    expect(await secretKeys(cluster)).toEqual({});
  });

  it("never change a Secret that a client has created or filled", async () => {
    const cluster = await start({ placeholderSecrets: true });
    await runHook(cluster);
    await cluster.apply([manifest("v1", "Secret", "own"), APP]);
    await cluster.wait(APP, "ready");
    await cluster.patch("secret/token", { stringData: { password: "real" } });
    await cluster.apply([pod("a", secretVariable("own", "x")), pod("b", secretVariable("token", "x"))]);
    expect(await secretKeys(cluster)).toEqual({ own: [], token: ["password"] });
  });

  it.each([
    ["had no permission", { verb: "get" }, {}],
    ["really ran", { container: script("true") }, {}],
    ["was in another namespace", { namespace: "kube-public" }, {}],
    ["failed in strict mode", {}, { strict: true }],
  ])("are neither created nor suggested if the Job %s", async (_, hook, options) => {
    const cluster = await start({ placeholderSecrets: true, ...options });
    await runHook(cluster, hook);
    await cluster.apply(APP);
    expect(await secretKeys(cluster)).toEqual({});
    expect((await cluster.why(APP)).text).not.toContain("placeholder");
  });

  it("are suggested without the option, and created after a restart with it", async () => {
    const state = stateFolder();
    const first = await start({ state });
    await runHook(first);
    await first.apply(APP);
    expect(await secretKeys(first)).toEqual({});
    expect((await first.why(APP)).text).toMatch(/not really run: job\/hook\n.*placeholderSecrets: true/);
    await first.stop();
    await (await start({ state, placeholderSecrets: true })).wait(APP, "ready");
  });

  it("follow forks and snapshots", async () => {
    const cluster = await start({ placeholderSecrets: true });
    const before = await cluster.snapshot();
    await runHook(cluster);
    const fork = await cluster.fork();
    await cluster.restore(before);
    for (const copy of [cluster, fork]) await copy.apply(APP);
    expect(await secretKeys(cluster)).toEqual({});
    expect(await secretKeys(fork)).toEqual({ token: ["password"] });
  });

  it("are not created in a new namespace of the same name", async () => {
    const state = stateFolder();
    const cluster = await start({ state, placeholderSecrets: true });
    const namespace = manifest("v1", "Namespace", "shop");
    await cluster.apply(namespace);
    await runHook(cluster, { namespace: "shop" });
    const { uid } = (await cluster.get("ns/shop")).metadata;
    await cluster.delete(namespace);
    expect(readdirSync(join(state, "logs"))).not.toContain(uid);
    await cluster.apply([namespace, APP], { namespace: "shop" });
    expect(await secretKeys(cluster, "shop")).toEqual({});
  });
});

describe("a missing file in a Secret volume", () => {
  const EMPTY = manifest("v1", "Secret", "tls");
  const FILLED = manifest("v1", "Secret", "tls", { stringData: { "tls.crt": "x" } });
  const READER = job(
    "reader",
    { ...script("cat /tls/ca.crt"), volumeMounts: [{ name: "tls", mountPath: "/tls" }] },
    { volumes: [{ name: "tls", secret: { secretName: "tls" } }] },
  );

  it.each<[string, { secrets: Manifest[]; verb?: string; placeholderSecrets?: boolean; code: string }]>([
    ["is reported as unknown in a placeholder", { secrets: [], code: "NotRun" }],
    ["is reported as unknown in an empty Secret", { secrets: [EMPTY], code: "NotRun" }],
    ["fails the Job if the Secret has other keys", { secrets: [FILLED], code: "Failed" }],
    [
      "fails the Job if no skipped program could create Secrets",
      {
        secrets: [EMPTY],
        verb: "get",
        code: "Failed",
      },
    ],
    ["fails the Job without the option", { secrets: [EMPTY], placeholderSecrets: false, code: "Failed" }],
  ])("%s", async (_, { secrets, verb, placeholderSecrets = true, code }) => {
    const cluster = await start({ placeholderSecrets });
    await runHook(cluster, { verb });
    await cluster.apply([...secrets, READER]);
    const { findings } = await check(cluster);
    const codes = findings.filter(({ object }) => object.name === "reader").map((finding) => finding.code);
    expect([...new Set(codes)]).toEqual([code]);
  });
});
