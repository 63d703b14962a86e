/** Rehearses upgrades with the real Helm and kubectl, and with the commands of docs/check.md. */

import { spawnSync } from "node:child_process";
import { readFileSync, truncateSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { PathReport } from "../../../testing/check/record.js";
import type { FileFinding } from "../../../testing/check/types.js";
import { buildOnce } from "../../cli/mockube.js";
import { edited } from "../../diagnosis/data/support.js";
import {
  claim,
  deployment,
  job,
  type Manifest,
  manifest,
  pod,
  script,
  service,
  statefulSet,
} from "../../diagnosis/support.js";
import { marked } from "../../docs/commands/markdown.js";
import { hasTool } from "../../support/tools.js";
import { CHART_FILE, chart, createProject, named, withClaim } from "./support.js";

const GUIDE = readFileSync(new URL("../../../docs/check.md", import.meta.url), "utf8");
const blockOfGuide = (info: string): string => marked(GUIDE, info) ?? expect.unreachable(`no block is marked ${info}`);
const argumentsOfGuide = (info: string): string => blockOfGuide(info).replace("mockube check ", "").trim();

const headless = service({}, { clusterIP: "None" });
const parallel = edited(statefulSet(), ({ spec }) => Object.assign(spec, { podManagementPolicy: "Parallel" }));
const hook = (object: Manifest, events: string) =>
  named(object, object.metadata.name, { annotations: { "helm.sh/hook": events } });
const dependency = {
  ...CHART_FILE,
  dependencies: [{ name: "db", version: "1.0.0", repository: "https://charts.example.com" }],
};

describe.runIf(hasTool("kubectl") && hasTool("helm"))("the check of a chart", () => {
  it("prints what the guide shows for a chart that works", async () => {
    const { code, stdout } = await createProject(chart([deployment(), service()])).check(argumentsOfGuide("sh chart"));
    expect(stdout).toBe(`${blockOfGuide("text passed")}\n`);
    expect(code).toBe(0);
  });

  it("fails if the upgrade erases a claim, unless that is intended", async () => {
    const project = createProject(chart(withClaim("data"))).commitAndChange(chart(withClaim("files")));
    project.git("update-ref", "refs/remotes/origin/main", "HEAD");
    const { code, stdout } = await project.check(argumentsOfGuide("sh upgrade"));
    expect(stdout).toMatch(/^error: chart\/templates\/all.yaml: .*claim data .*erased.*\[ErasedClaim\]/m);
    expect(stdout).not.toContain("kubeconfig");
    expect(code).toBe(1);

    const [files, app] = withClaim("files");
    project.write(
      chart([files, named(app, "shop", { annotations: { "mockube.dev/ignore-warnings": "ErasedClaim" } })]),
    );
    expect(await project.check("chart --against HEAD")).toMatchObject({ code: 0 });
  });

  it("finds a version in a claim template without an old revision", async () => {
    const labels = { "helm.sh/chart": "shop-{{ .Chart.Version }}" };
    const set = edited(statefulSet(), ({ spec }) => Object.assign(spec.volumeClaimTemplates[0].metadata, { labels }));
    const { code, stdout } = await createProject(chart([headless, set])).check("chart");
    expect(stdout).toMatch(/^error: chart\/templates\/all.yaml: statefulset\/shop: .*\[RefusedUpdate\]/m);
    expect(stdout).toContain("helm.sh/chart");
    expect(stdout).toContain("upgraded it to itself as 1.0.1");
    expect(stdout).toContain("fix: give that field a value that stays the same");
    expect(stdout).not.toContain("mockube.dev/replace");
    expect(code).toBe(1);
  });

  it("finds a password that each upgrade regenerates", async () => {
    const env = [{ name: "POSTGRES_PASSWORD", valueFrom: { secretKeyRef: { name: "db", key: "password" } } }];
    const { code, stdout } = await createProject(
      chart([
        headless,
        manifest("v1", "Secret", "db", { stringData: { password: "p{{ randAlphaNum 12 }}" } }),
        statefulSet({
          image: "postgres:17",
          env,
          volumeMounts: [{ name: "data", mountPath: "/var/lib/postgresql/data" }],
        }),
      ]),
    ).check("chart");
    expect(stdout).toMatch(/^error: .*\[StaleSecret\]/m);
    expect(code).toBe(1);
  });

  it("accepts a replacement once for each value of its annotation", async () => {
    const acknowledged = (object: Manifest) =>
      named(object, "shop", { annotations: { "mockube.dev/replace": "parallel" } });
    const project = createProject(chart([headless, statefulSet()])).commitAndChange(chart([headless, parallel]));
    expect((await project.check("chart --against HEAD")).stdout).toMatch(
      /^error: .*podManagementPolicy.*\[RefusedUpdate\]/m,
    );
    project.write(chart([headless, acknowledged(parallel)]));
    expect(await project.check("chart --against HEAD")).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("replaced statefulset/shop"),
    });
    project.commitAndChange(chart([headless, acknowledged(statefulSet())]));
    expect((await project.check("chart --against HEAD")).code).toBe(1);
  });

  it("makes a warning of an error that the old revision had too", async () => {
    const broken = [deployment({ ports: [{ name: "web", containerPort: 80 }] }), service({ targetPort: "http" })];
    const project = createProject(chart(broken)).commitAndChange({
      "chart/templates/new.yaml": manifest("v1", "ConfigMap", "new"),
    });
    const { code, stdout } = await project.check("chart --against HEAD");
    expect(stdout).toMatch(/^warning: .*\[UnknownTargetPort\]\n( {2}.*\n)* {2}HEAD has this error too/m);
    expect(code).toBe(0);
    expect((await project.check("chart")).code).toBe(1);
  });

  it("reads the old values from the old revision, and lets --set win", async () => {
    const project = createProject({ ...chart(withClaim("x{{ .Values.claim }}")), "prod.yaml": { claim: "a" } });
    project.commitAndChange({ "prod.yaml": { claim: "b" } });
    expect((await project.check("chart --against HEAD -f prod.yaml")).stdout).toMatch(/claim xa .*\[ErasedClaim\]/);
    expect(await project.check("chart --against HEAD -f prod.yaml --set claim=c")).toMatchObject({ code: 0 });
  });

  it("lends the dependencies to the old revision only if they are the same", async () => {
    const project = createProject({
      ...chart(deployment()),
      "chart/Chart.yaml": dependency,
      "chart/Chart.lock": "digest: a\n",
    });
    project.commitAndChange({});
    expect(await project.check("chart")).toMatchObject({
      code: 2,
      stdout: expect.stringContaining("helm dependency build chart"),
    });
    project.write({
      "chart/charts/db/Chart.yaml": { ...CHART_FILE, name: "db" },
      "chart/charts/db/templates/config.yaml": manifest("v1", "ConfigMap", "db"),
    });
    expect(await project.check("chart --against HEAD")).toMatchObject({ code: 0 });
    project.write({ "chart/Chart.lock": "digest: b\n" });
    expect(await project.check("chart --against HEAD")).toMatchObject({
      code: 2,
      stdout: expect.stringContaining("HEAD does not install"),
    });
  });

  it("waits for hooks on the cluster's clock, and tells failed tests from those that cannot run", async () => {
    const migration = hook(job("migrate", script("sleep 120")), "pre-install,pre-upgrade");
    const test = (name: string, container: object) => hook(pod(name, container, { restartPolicy: "Never" }), "test");
    const project = createProject(chart([deployment(), migration, test("own-image", {})]));
    const passed = await project.check("chart");
    expect(passed.stdout).toMatch(/not checked:\n(.*\n)* {2}pod\/own-image: /);
    expect(passed.code, passed.stdout).toBe(0);

    const smoke = test("shop-smoke-{{ randAlphaNum 5 | lower }}", script("exit 3"));
    project.write({ "chart/templates/all.yaml": deployment(), "chart/templates/test.yaml": smoke });
    const failed = await project.check("chart");
    expect(failed.stdout.match(/^error: \S+/gm), failed.stdout).toEqual(["error: chart/templates/test.yaml:"]);
    expect(failed.stdout).toContain("exited with code 3");
    expect(failed.code).toBe(1);
  });

  it("lets a chart bring what mockube's platform has too", async () => {
    const spec = {
      group: "metrics.k8s.io",
      version: "v1beta1",
      service: { name: "shop", namespace: "default", port: 80 },
    };
    const priorities = { groupPriorityMinimum: 100, versionPriority: 100, insecureSkipTLSVerify: true };
    const { code, stdout } = await createProject(
      chart([
        deployment({ ports: [{ containerPort: 80 }] }),
        service(),
        manifest("apiregistration.k8s.io/v1", "APIService", "v1beta1.metrics.k8s.io", {
          spec: { ...spec, ...priorities },
        }),
        manifest("rbac.authorization.k8s.io/v1", "ClusterRole", "system:aggregated-metrics-reader"),
        manifest("storage.k8s.io/v1", "StorageClass", "standard", { provisioner: "rancher.io/local-path" }),
      ]),
    ).check("chart");
    expect(code, stdout).toBe(0);
  });

  it("lets Helm skip an invalid schema and outdated CRDs", async () => {
    const crd = manifest("apiextensions.k8s.io/v1beta1", "CustomResourceDefinition", "shops.example.com");
    const project = createProject({
      ...chart(deployment()),
      "chart/values.schema.json": '{"examples": {}}',
      "chart/crds/shop.yaml": crd,
    });
    expect((await project.check("chart")).stdout).toMatch(/^error: chart\/values.schema.json: /m);
    expect(await project.check("chart --skip-schema-validation --skip-crds")).toMatchObject({ code: 0 });
  });

  it("gives no verdict for a huge file, unless Helm ignores it", async () => {
    const project = createProject({ ...chart(deployment()), "chart/disk.img": "" });
    truncateSync(`${project.folder}/chart/disk.img`, 33 * 2 ** 20);
    expect(await project.check("chart")).toMatchObject({
      code: 2,
      stdout: expect.stringContaining("chart/disk.img is larger than 32 MiB"),
    });
    project.write({ "chart/.helmignore": "*.img\n" });
    expect((await project.check("chart")).code).toBe(0);
  });

  it("fails for a hook that never ends", async () => {
    const stuck = hook(job("migrate", script("sleep infinity")), "pre-install");
    const { code, stdout } = await createProject(chart([deployment(), stuck])).check("chart --timeout 30s");
    expect(stdout).toMatch(/^error: chart\/templates\/all.yaml: job\/migrate/m);
    expect(code).toBe(1);
  });

  it.each([
    [
      "a required value",
      chart('{{ required "a host is needed" .Values.host }}'),
      2,
      /a host is needed\n {2}Pass the values with -f or --set/,
    ],
    ["no objects", chart("{{ if .Values.enabled }}{{ end }}"), 2, /nothing to check/],
    ["a broken template", chart("a: 1\n{{ end }}"), 1, /^error: chart\/templates\/all.yaml: helm: .*unexpected/m],
  ])("does not pass with %s", async (_, files, code, message) => {
    expect(await createProject(files).check("chart")).toMatchObject({ code, stdout: expect.stringMatching(message) });
  });
});

describe.runIf(hasTool("kubectl"))("the check of kustomizations and manifests", () => {
  const overlays = (objects: readonly object[]) => ({
    "deploy/base/app.yaml": objects,
    "deploy/base/kustomization.yaml": { resources: ["app.yaml"] },
    "deploy/production/kustomization.yaml": { resources: ["../base"], namespace: "production" },
    "deploy/staging/kustomization.yaml": { resources: ["../base"], namePrefix: "staging-" },
  });

  it("gives each overlay a cluster, and names the base's file", async () => {
    const project = createProject(overlays(withClaim("data"))).commitAndChange(overlays(withClaim("files")));
    const { code, stdout } = await project.check("deploy --against HEAD --json");
    const { paths, findings }: { paths: PathReport[]; findings: FileFinding[] } = JSON.parse(stdout);
    expect(paths.map(({ path }) => path)).toEqual(["deploy/production", "deploy/staging"]);
    expect(findings.filter(({ severity }) => severity === "error")).toMatchObject(
      paths.map(({ path }) => ({ code: "ErasedClaim", file: "deploy/base/app.yaml", path })),
    );
    expect(code).toBe(1);
  });

  it("is a step of the GitHub action, with its exit code", () => {
    const { steps } = parse(readFileSync(new URL("../../../action.yml", import.meta.url), "utf8")).runs;
    const { folder } = createProject({ "my app/app.yaml": deployment() });
    const env = { ...process.env, GITHUB_STEP_SUMMARY: undefined, PATH: `${buildOnce()}:${process.env.PATH}` };
    const exitCodeFor = (ARGS: string) =>
      spawnSync("bash", ["-eo", "pipefail", "-c", steps.at(-1).run], { cwd: folder, env: { ...env, ARGS } }).status;
    expect(["'my app' -n shop", "my*"].map(exitCodeFor)).toEqual([0, 2]);
  });

  it("says what the upgrade does as the guide shows, also in a file and in the job's summary", async () => {
    const project = createProject({
      "old/app.yaml": [deployment({ name: "app", image: "nginx:1.27" }), manifest("v1", "ConfigMap", "legacy")],
      "new/app.yaml": deployment({ name: "app", image: "nginx:1.28" }),
      "summary.md": "Earlier text\n",
    });
    const env = { GITHUB_ACTIONS: "true", GITHUB_STEP_SUMMARY: "summary.md" };
    const { stdout } = await project.check("new --against old --markdown report.md", { env });
    expect(stdout).toContain(`environment local)\n${blockOfGuide("text changes")}\n`);
    const markdown = readFileSync(`${project.folder}/report.md`, "utf8");
    expect(markdown).toContain(blockOfGuide("text changes"));
    expect(readFileSync(`${project.folder}/summary.md`, "utf8")).toBe(`Earlier text\n${markdown}`);
  });

  it("masks the value of a Secret that an error of kubectl quotes", async () => {
    const secret = manifest("v1", "Secret", "db", { stringData: { password: "tea and cake" } });
    const labelled = named(manifest("v1", "ConfigMap", "a"), "a", { labels: { password: "tea and cake" } });
    const { stdout } = await createProject({ "app.yaml": [secret, labelled] }).check("app.yaml");
    expect(stdout).toMatch(/^error: .*Invalid value: "\*\*\*"/m);
    expect(stdout).not.toContain("tea and cake");
  });

  it("takes a folder as the old version", async () => {
    const project = createProject({ "old/app.yaml": [headless, statefulSet()], "new/app.yaml": [headless, parallel] });
    const { code, stdout } = await project.check("new --against old");
    expect(stdout.match(/^error: .*/gm)).toEqual([
      expect.stringMatching(/new\/app.yaml: .*podManagementPolicy.*RefusedUpdate/),
    ]);
    expect(code).toBe(1);
  });

  it("excuses an inherited crash whose pod has another name, but not a new one under a similar name", async () => {
    const backup = (name: string, text: string, image = "busybox") => {
      const object = deployment({ ...script(text), image });
      return JSON.parse(JSON.stringify(object).replaceAll('"shop"', JSON.stringify(name)));
    };
    const project = createProject({
      "old/app.yaml": [backup("backup-mssql", "exit 3"), backup("backup-pgsql", "sleep infinity")],
      "new/app.yaml": [backup("backup-mssql", "exit 3", "busybox:1.37"), backup("backup-pgsql", "exit 3")],
    });
    const { findings }: { findings: FileFinding[] } = JSON.parse(
      (await project.check("new --against old --timeout 30s --json")).stdout,
    );
    const namesWith = (wanted: string) =>
      new Set(findings.filter(({ severity }) => severity === wanted).map(({ object }) => object.name));
    expect(namesWith("error")).toEqual(new Set(["backup-pgsql"]));
    expect(namesWith("warning")).toEqual(new Set(["backup-mssql"]));
  });

  it("reports only the refusal if an upgrade is applied in part", async () => {
    const labelled = (objects: object) => JSON.parse(JSON.stringify(objects).replaceAll('"app"', '"name"'));
    const project = createProject({
      "old/app.yaml": [deployment(), service()],
      "new/app.yaml": labelled([deployment(), service()]),
    });
    const { stdout } = await project.check("new --against old");
    expect(stdout.match(/\[\w+\]$/gm)).toEqual(["[RefusedUpdate]"]);
    expect(stdout).toContain("mockube.dev/replace");
  });

  it("asks for a generator's file that is missing, and passes with it", async () => {
    const project = createProject({ "kustomization.yaml": { secretGenerator: [{ name: "keys", envs: [".env"] }] } });
    expect(await project.check(".")).toMatchObject({
      code: 2,
      stdout: expect.stringMatching(/kustomize: loading .*\.env.*\n {2}Create that file/),
    });
    project.commitAndChange({ ".env": "TOKEN=any\n" });
    expect(await project.check(". --against HEAD")).toMatchObject({ code: 0 });
  });

  it("refuses to shrink a claim, and does not suggest deleting it", async () => {
    const [data, app] = withClaim("data");
    const smaller = edited(data, ({ spec }) => Object.assign(spec.resources, { requests: { storage: "1Mi" } }));
    const project = createProject({ "old/app.yaml": [data, app], "new/app.yaml": [smaller, app] });
    const { code, stdout } = await project.check("new --against old");
    expect(stdout).not.toMatch(/mockube.dev.replace|lets claim data grow/);
    expect(code).toBe(1);
  });

  it("lets a claim of the default class grow, and says that the class must allow it", async () => {
    const [data, app] = withClaim("data");
    const larger = edited(data, ({ spec }) => Object.assign(spec.resources, { requests: { storage: "2Gi" } }));
    const project = createProject({ "old/app.yaml": [data, app], "new/app.yaml": [larger, app] });
    const { code, stdout } = await project.check("new --against old --set a=b");
    expect(stdout).toContain("StorageClass that lets claim data grow, for new/app.yaml, new in this change");
    expect(stdout).toContain("the flags for Helm, because this is no chart");
    expect(stdout).not.toMatch(/^(error|warning)/m);
    expect(code).toBe(0);
  });

  it("only installs a path that is new", async () => {
    const project = createProject({ "README.md": "" }).commitAndChange({ "k8s/app.yaml": deployment() });
    expect(await project.check("k8s --against HEAD")).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("steps: new since HEAD, installed\n"),
    });
  });

  it("reads standard input, and files as Windows saves them", async () => {
    const text = `\ufeff${JSON.stringify(deployment(), null, 1)}\n---\n${JSON.stringify(service())}\n`.replaceAll(
      "\n",
      "\r\n",
    );
    const project = createProject({ "app.yaml": Buffer.from(text, "utf16le") });
    expect((await project.check("-", { input: text })).stdout).toContain("passed: -: 2 objects");
    expect((await project.check("app.yaml")).stdout).toContain("passed: app.yaml: 2 objects");
  });

  it("annotates a finding's line on GitHub, and keeps the input from giving commands", async () => {
    const project = createProject({ "a,b.yaml": [service(), named(claim(), "x\n::warning::y")] });
    const { code, stdout } = await project.check("a,b.yaml", {
      env: { GITHUB_ACTIONS: "true", GITHUB_WORKSPACE: project.folder },
    });
    const [outside] = stdout.split(/^::stop-commands::.*/m);
    expect(outside).toMatch(/^::error file=a%2Cb.yaml,line=1\d,title=InvalidManifest::/m);
    expect(outside).not.toMatch(/^::warning::y/m);
    expect(code).toBe(1);
  });

  it.each([
    ["-", /nothing to check/],
    ["docs", /nothing to check/],
    ["missing", /no such file or folder/],
    ["k8s --against origin/main", /origin\/main is neither a folder nor a revision/],
    ["k8s --against HEAD", /HEAD does not install: k8s\/app.yaml/],
    ["k8s -f missing.yaml", /missing.yaml does not exist/],
    ["k8s --name work", /--name cannot be used with a path/],
    ["k8s --state .", /--state cannot be used with a path/],
    ["k8s --kubeconfig config", /--kubeconfig cannot be used with a path/],
    ["--against HEAD", /--against needs a path/],
  ])("gives no verdict for %s", async (args, message) => {
    const project = createProject({ "k8s/app.yaml": deployment({}, {}, -1), "docs/site.yaml": { title: "Shop" } });
    const { code, stdout, stderr } = await project
      .commitAndChange({ "k8s/app.yaml": deployment() })
      .check(args, { input: "" });
    expect(stdout + stderr).toMatch(message);
    expect(code).toBe(2);
  });
});
