/** A path may come from a stranger's pull request. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { deployment, job, manifest, script } from "../../diagnosis/support.js";
import { hasTool } from "../../support/tools.js";
import { CHART_FILE, chart, createProject, withClaim } from "./support.js";

/** Stands for any server of the machine, and counts its connections. */
async function listen() {
  const seen = { connections: 0, port: 0 };
  const server = createServer((socket) => {
    seen.connections++;
    socket.destroy();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return Object.assign(seen, { port: (server.address() as AddressInfo).port });
}

const contentsOf = (folder: string): string[] => readdirSync(folder, { recursive: true }).map(String).sort();
const leftovers = (folder: string): string[] =>
  contentsOf(folder).filter((name) => !name.startsWith("node-compile-cache"));

describe.runIf(hasTool("kubectl") && hasTool("helm") && process.platform !== "win32")("the check of a path", () => {
  it("leaves the user's cluster, home folder and working tree alone, and runs no hook or filter of Git", async () => {
    const server = await listen();
    const project = createProject({ ...chart(withClaim("data")), ".gitattributes": "* filter=mark\n" }).commitAndChange(
      {},
    );
    const mark = path.join(project.folder, "ran");
    project.write({ ".git/hooks/post-checkout": `#!/bin/sh\ntouch '${mark}'\n` });
    chmodSync(path.join(project.folder, ".git/hooks/post-checkout"), 0o755);
    project.git("config", "filter.mark.smudge", `touch '${mark}'; cat`);
    const address = `https://127.0.0.1:${server.port}`;
    const kubeconfig = {
      "current-context": "work",
      clusters: [{ name: "work", cluster: { server: address } }],
      contexts: [{ name: "work", context: { cluster: "work" } }],
    };
    project.write({ "../user/.kube/config": kubeconfig, ".mockube/kubeconfig": kubeconfig });
    const before = [project.folder, project.home].map(contentsOf);

    const env = {
      KUBECONFIG: path.join(project.home, ".kube/config"),
      HELM_KUBEAPISERVER: address,
      HELM_DRIVER: "sql",
    };
    expect(await project.check("chart --against HEAD", { env })).toMatchObject({ code: 0 });
    expect([project.folder, project.home].map(contentsOf)).toEqual(before);
    expect(leftovers(project.temporary)).toEqual([]);
    expect(server.connections).toBe(0);
  });

  it("dials no address of its input", async () => {
    const server = await listen();
    const url = `https://127.0.0.1:${server.port}/`;
    const webhook = {
      name: "check.example.com",
      clientConfig: { url },
      rules: [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["CREATE"], resources: ["pods"] }],
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
    };
    const transformer = { apiVersion: "builtin", kind: "PatchTransformer", metadata: { name: "patch" }, path: url };
    const project = createProject({
      ...chart([
        manifest("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "check", { webhooks: [webhook] }),
        job("call", script(`wget -T 1 http://127.0.0.1:${server.port}/ || true`), { hostNetwork: true }),
        deployment(),
      ]),
      "chart/values.schema.json": JSON.stringify({ $ref: url }),
      "remote/kustomization.yaml": { resources: [`${url}app.yaml`] },
      "capitals/kustomization.yaml": { Resources: [`${url}app.yaml`] },
      "inline/kustomization.yaml": { transformers: [JSON.stringify(transformer)] },
      "nested/kustomization.yaml": { transformers: ["settings"] },
      "nested/settings/kustomization.yaml": { resources: ["patch.yaml"] },
      "nested/settings/patch.yaml": transformer,
      ...chart(deployment(), "packed"),
      "db/Chart.yaml": { ...CHART_FILE, name: "db" },
      "db/values.schema.json": JSON.stringify({ $ref: url }),
    });
    mkdirSync(path.join(project.folder, "packed/charts"));
    execFileSync("tar", ["-czf", "packed/charts/db-1.0.0.tgz", "db"], { cwd: project.folder });
    const { stdout } = await project.check("chart remote capitals inline nested packed");
    expect(stdout).toMatch(/^passed: packed/m);
    expect(stdout).toContain("the schema of the values, which may refer to a URL");
    expect(stdout).toMatch(/^no verdict: chart: the webhook "check.example.com" is outside the cluster/m);
    expect(stdout.match(/^no verdict: .* would have to be downloaded/gm)).toHaveLength(4);
    expect(server.connections).toBe(0);
  });

  it("quotes no file outside the repository", async () => {
    const project = createProject({
      ...chart(manifest("v1", "ConfigMap", "a{{ .Files.Get `key` }}")),
      "up/kustomization.yaml": { resources: ["../../user/base"] },
      "file/kustomization.yaml": { configMapGenerator: [{ name: "a", files: ["../../user/key"] }] },
      "../user/key": "TOP_SECRET",
      "../user/base/kustomization.yaml": { configMapGenerator: [{ name: "TOP_SECRET" }] },
    }).commitAndChange({});
    project.write({ "far/kustomization.yaml": { resources: [`${"../".repeat(40)}${project.home}/base`] } });
    symlinkSync(path.join(project.home, "key"), path.join(project.folder, "chart/key"));
    const { stdout, stderr } = await project.check("chart up file far");
    expect(stdout + stderr).not.toContain("TOP_SECRET");
    expect(stdout).toContain("a link that leads outside the repository, or nowhere (chart/key)");
    expect(stdout).not.toMatch(/^passed: (up|file|far)/m);
  });

  it("runs no plugin of kustomize", async () => {
    const annotations = { "config.kubernetes.io/function": "exec: {path: ./plugin.sh}" };
    const project = createProject({
      "kustomization.yaml": { generators: ["generator.yaml"] },
      "generator.yaml": { apiVersion: "example.com/v1", kind: "Plugin", metadata: { name: "a", annotations } },
    });
    const mark = path.join(project.home, "ran");
    writeFileSync(path.join(project.folder, "plugin.sh"), `#!/bin/sh\ntouch '${mark}'\n`, { mode: 0o755 });
    const { code, stdout } = await project.check(".");
    expect(code).toBe(2);
    const [, advised] = /pipe the result into mockube check (.*)/.exec(stdout) ?? [];
    expect(await project.check(advised, { input: JSON.stringify(deployment()) })).toMatchObject({ code: 0 });
    expect(existsSync(mark)).toBe(false);
  });

  it.each(["SIGINT", "SIGTERM", "SIGKILL"] as const)("leaves no process and no folder after %s", async (signal) => {
    const project = createProject(chart(deployment()));
    const pidFile = path.join(project.home, "pid");
    // This Helm renders as usual, and hangs when the cluster is running.
    const script = `#!/bin/sh\n[ "$1" = template ] && PATH=\${PATH#*:} exec helm "$@"\necho $$ > '${pidFile}'\nexec sleep 1000\n`;
    writeFileSync(path.join(project.home, "helm"), script, { mode: 0o755 });
    const check = project.start("chart", { env: { PATH: `${project.home}:${process.env.PATH}` } });
    const patience = { timeout: 60_000 };
    await expect.poll(() => existsSync(pidFile) && readFileSync(pidFile, "utf8"), patience).toMatch(/\d\n/);
    check.kill(signal);
    expect((await check.ended).code).not.toBe(0);
    // A killed process cannot clean up, so the next one does.
    if (signal === "SIGKILL") await project.check("chart");
    await expect.poll(() => leftovers(project.temporary), patience).toEqual([]);
    await expect
      .poll(() => {
        try {
          return process.kill(Number(readFileSync(pidFile, "utf8")), 0);
        } catch {
          return false;
        }
      }, patience)
      .toBe(false);
  });

  it("says which program is missing", async () => {
    const project = createProject(chart(deployment()));
    symlinkSync(process.execPath, path.join(project.home, "node"));
    const { code, stdout } = await project.check("chart", { env: { PATH: project.home } });
    expect(stdout).toContain("helm is not on the PATH");
    expect(code).toBe(2);
  });
});
