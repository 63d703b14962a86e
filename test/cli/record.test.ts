import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { generateCertificates } from "../../server/auth/ca.js";
import { run } from "./mockube.js";

const verbs = ["create", "list"];
const resource = (name: string, kind: string, namespaced = true) => ({ name, kind, namespaced, verbs });
const version = (groupVersion: string) => ({ groupVersion });
const config = (name: string) => ({
  metadata: { name, namespace: "shop", uid: name, resourceVersion: "1" },
  data: { a: name },
});
const denied = {
  code: 403,
  body: {
    kind: "Status",
    message: 'nodes is forbidden: User "jane" cannot list resource "nodes"',
    reason: "Forbidden",
  },
};

/** The responses of a fake remote cluster. */
const ANSWERS: Record<string, object> = {
  "/apis": {
    groups: [
      // the version that the server prefers lacks one of the two
      {
        name: "batch",
        preferredVersion: version("batch/v1"),
        versions: [version("batch/v1"), version("batch/v1beta1")],
      },
      {
        name: "metrics.k8s.io",
        preferredVersion: version("metrics.k8s.io/v1"),
        versions: [version("metrics.k8s.io/v1")],
      },
    ],
  },
  "/api/v1": {
    resources: [
      resource("configmaps", "ConfigMap"),
      resource("secrets", "Secret"),
      resource("nodes", "Node", false),
      resource("events", "Event"),
    ],
  },
  "/apis/batch/v1": { resources: [resource("jobs", "Job")] },
  "/apis/batch/v1beta1": { resources: [resource("jobs", "Job"), resource("cronjobs", "CronJob")] },
  "/apis/metrics.k8s.io/v1": { code: 503, body: "service unavailable" },
  "/api/v1/configmaps?limit=500": { metadata: { continue: "two/2" }, items: [config("a"), config("b")] },
  "/api/v1/configmaps?limit=500&continue=two%2F2": { metadata: {}, items: [config("c")] },
  "/api/v1/secrets?limit=500": { items: [{ metadata: { name: "password", namespace: "shop" }, data: { a: "Yg==" } }] },
  "/api/v1/nodes?limit=500": denied,
  "/apis/batch/v1/jobs?limit=500": { items: [] },
  "/apis/batch/v1beta1/cronjobs?limit=500": {
    items: [{ metadata: { name: "nightly", namespace: "shop" }, spec: { schedule: "0 0 * * *" } }],
  },
};

describe("mockube record", () => {
  let folder = "";
  let server: Server;
  const asked: string[] = [];
  beforeAll(async () => {
    folder = await mkdtemp(path.join(os.tmpdir(), "record-"));
    const { ca, server: own } = await generateCertificates([], ["127.0.0.1"], Date.now());
    server = createServer(own, (request, response) => {
      asked.push(
        `${request.method} ${request.url} ${request.headers.authorization} as ${request.headers["impersonate-user"]}`,
      );
      const answer = (ANSWERS[request.url ?? ""] ?? { code: 404, body: "404 page not found" }) as {
        code?: number;
        body?: unknown;
      };
      response.statusCode = answer.code ?? 200;
      response.end(typeof answer.body === "string" ? answer.body : JSON.stringify(answer.body ?? answer));
    });
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    const exec = { apiVersion: "client.authentication.k8s.io/v1", interactiveMode: "Never" };
    const entry = (name: string, more: object) => ({ name, ...more });
    const kubeconfig = {
      "current-context": "none",
      clusters: [
        entry("far", {
          cluster: {
            server: `https://127.0.0.1:${(server.address() as AddressInfo).port}/`,
            "certificate-authority-data": Buffer.from(ca.cert).toString("base64"),
          },
        }),
      ],
      users: [
        entry("jane", {
          user: { as: "bob", exec: { ...exec, command: "./login", args: ["jane"], env: [{ name: "A", value: "b" }] } },
        }),
        entry("lost", { user: { exec: { ...exec, command: "./none", installHint: "Install it." } } }),
      ],
      contexts: [
        entry("staging", { context: { cluster: "far", user: "jane" } }),
        entry("lost", { context: { cluster: "far", user: "lost" } }),
      ],
    };
    await writeFile(path.join(folder, "config"), JSON.stringify(kubeconfig));
    const credential = JSON.stringify({
      kind: "ExecCredential",
      apiVersion: exec.apiVersion,
      status: { token: "TOKEN" },
    });
    await writeFile(path.join(folder, "login"), `#!/bin/sh\necho '${credential}' | sed "s/TOKEN/$1-$A/"\n`, {
      mode: 0o755,
    });
  });
  beforeEach(async () => {
    await rm(path.join(folder, "out"), { recursive: true, force: true });
    asked.length = 0;
  });
  afterAll(async () => {
    await new Promise((done) => server.close(done));
    await rm(folder, { recursive: true, force: true });
  });
  const record = (...args: string[]) =>
    run(["record", "out", "--context", "staging", ...args], {
      cwd: folder,
      env: { KUBECONFIG: path.join(folder, "config") },
    });

  it("reads all pages with the context's credentials and reports skipped resources", async () => {
    const { code, stdout, stderr } = await record();
    expect([code, stderr]).toEqual([0, ""]);
    expect(stdout.split("\n").sort()).toEqual([
      "",
      "4 objects: 4 files written, 0 removed",
      "Secrets were skipped: use --secrets to include them",
      "skipped metrics.k8s.io/v1: service unavailable",
      'skipped nodes: nodes is forbidden: User "jane" cannot list resource "nodes"',
    ]);
    expect(asked.length).toBeGreaterThan(8);
    expect(asked.filter((line) => !/^GET .* Bearer jane-b as bob$/.test(line))).toEqual([]);
    expect(asked.filter((line) => /secrets|events/.test(line))).toEqual([]);
    expect(await readFile(path.join(folder, "out/shop/configmaps/c.yaml"), "utf8")).toBe(
      "apiVersion: v1\ndata:\n  a: c\nkind: ConfigMap\nmetadata:\n  name: c\n  namespace: shop\n",
    );
    expect(await readFile(path.join(folder, "out/shop/cronjobs.batch/nightly.yaml"), "utf8")).toContain(
      "apiVersion: batch/v1beta1\n",
    );
  });
  it("includes Secrets with --secrets, and keeps the files of unreadable resources", async () => {
    await record();
    expect((await record("--secrets")).stdout).toMatch(/^5 objects: 1 file written, 0 removed\n/);
    const page = ANSWERS["/api/v1/configmaps?limit=500"];
    ANSWERS["/api/v1/configmaps?limit=500"] = denied;
    expect((await record()).stdout).toMatch(/^1 object: 0 files written, 1 removed\n/);
    expect(await readFile(path.join(folder, "out/shop/configmaps/c.yaml"), "utf8")).toContain("name: c");
    ANSWERS["/api/v1/configmaps?limit=500"] = page;
  });
  it("reports an unknown context and a missing credential plugin", async () => {
    expect((await record("--context", "typo")).stderr).toContain('context "typo" does not exist');
    expect((await record("--context", "lost")).stderr).toMatch(
      /getting credentials: exec: executable .*\/none not found\n.*\n\nInstall it\.\n$/s,
    );
    expect(asked).toEqual([]);
  });
  it("rejects import and export against a cluster that is not mockube", async () => {
    await record();
    const env = { KUBECONFIG: path.join(folder, "proxy") };
    const text = (await readFile(path.join(folder, "config"), "utf8")).replace(
      '"current-context":"none"',
      '"current-context":"staging"',
    );
    await writeFile(path.join(folder, "proxy"), text);
    expect(await run(["import", "out"], { cwd: folder, env })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("kubectl apply -R -f out"),
    });
    expect(await run(["export", "out"], { cwd: folder, env })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("mockube record out"),
    });
    const inHome = { cwd: folder, env: { HOME: folder } };
    const { stderr } = await run(["export", "advised", "--kubeconfig", "proxy"], inHome);
    const advised = /clusters: mockube (.*)/.exec(stderr)?.[1].split(" ") ?? [];
    expect(await run(advised, inHome)).toMatchObject({ code: 0 });
    expect(await readFile(path.join(folder, "advised/shop/configmaps/c.yaml"), "utf8")).toContain("name: c");
    expect(asked.filter((line) => !line.startsWith("GET "))).toEqual([]);
  });
});
