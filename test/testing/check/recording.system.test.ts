/** `--against` with a recording. drift.system.test.ts compares its verdicts with real upgrades. */
import { mkdirSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { createServer } from "node:net";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { run } from "../../cli/mockube.js";
import { claim, deployment, job, manifest, script, secretVariable } from "../../diagnosis/support.js";
import { hasTool } from "../../support/tools.js";
import { crd, helmRelease, ofKustomization } from "./gitops.js";
import { startProduction } from "./production.js";
import { chart, named } from "./support.js";

const INSTALL = "helm upgrade --install shop ./chart";
const app = (container: object = {}, spec: object = {}) => deployment(container, spec);
const mounting = (container: object = {}) =>
  [
    { ...container, volumeMounts: [{ name: "data", mountPath: "/data" }] },
    { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] },
  ] as const;
const renamed = (object: object, name: string): object =>
  JSON.parse(JSON.stringify(object).replaceAll('"shop"', `"${name}"`));

describe.skipIf(!hasTool("helm") || !hasTool("kubectl"))("check --against a recording", () => {
  it("updates what Flux has marked, and gives no verdict for a HelmRelease that differs", async () => {
    const own = [claim(), app(...mounting())];
    const names = { kind: "HelmRelease", plural: "helmreleases" };
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    const versions = [{ name: "v2", served: true, storage: true, schema }];
    const spec = { group: "helm.toolkit.fluxcd.io", scope: "Namespaced", names, versions };
    const production = await startProduction({
      "crd.yaml": { ...named(crd, "helmreleases.helm.toolkit.fluxcd.io"), spec },
      "live.yaml": ofKustomization("shop", ...own, helmRelease("blog", { timeout: "5m" })),
      "same.yaml": [...own, helmRelease("blog")],
      "other.yaml": [...own, helmRelease("blog", { releaseName: "news" })],
    });
    await production.must("kubectl apply -f crd.yaml");
    await production.must("kubectl apply -f live.yaml");
    await production.record("");
    expect(await production.check("same.yaml --against prod")).toMatchObject({ code: 0 });
    const { stdout } = await production.check("other.yaml --against prod");
    expect(stdout).toMatch(/^no verdict: other.yaml: HelmRelease default.blog has changed/);
  });

  it("gives no verdict if the recording lacks the release, its Secrets, the objects or the managers", async () => {
    const production = await startProduction({ ...chart([app()]), "plain.yaml": renamed(app(), "blog") });
    await production.must(INSTALL);
    const refusal = async (args: string) => {
      const { code, stdout, stderr } = await production.check(args);
      expect(code, stdout + stderr).toBe(2);
      return stdout + stderr;
    };

    await production.record("");
    expect(await refusal("chart --against prod")).toMatch(/--secrets.*sensitive/);
    const login = manifest("v1", "Secret", "login");
    production.write({ "secret.yaml": login, "both.yaml": [login, app()] });
    expect(await refusal("secret.yaml --against prod")).toContain("Record again with --secrets");
    const partial = await production.check("both.yaml --against prod");
    expect(partial.stdout).toContain("any change of secret/login, which prod lacks without record --secrets");
    await production.record("--secrets -n default");
    expect(await refusal("chart --against prod --release store")).toContain("It has: shop -n default");
    expect(await refusal("plain.yaml --against prod")).toContain("has none of its objects");
    expect(await refusal("plain.yaml --against prod -n team")).toContain("Record the namespace team too");

    const file = path.join(production.folder, "prod/.mockube-recording");
    expect(statSync(file).mode & 0o777).toBe(0o600);
    const lines = readFileSync(file, "utf8").trim().split("\n");
    const stripped = lines.map((line) => JSON.stringify({ ...JSON.parse(line), managedFields: [] }));
    production.write({ "prod/.mockube-recording": stripped.join("\n") });
    expect(await refusal("chart --against prod")).toContain("has no field managers");
    production.write({ "prod/.mockube-recording": "{" });
    expect(await refusal("chart --against prod")).toContain("is damaged");
    rmSync(file);
    expect(await refusal("chart --against prod")).toContain("record it again");
  });

  it("refuses a recording that has the name of a revision", async () => {
    const production = await startProduction({ "plain.yaml": app() });
    await production.must("kubectl apply -f plain.yaml");
    await production.record();
    production.commitAndChange({}).git("branch", "release/old");
    mkdirSync(path.join(production.folder, "release"));
    renameSync(path.join(production.folder, "prod"), path.join(production.folder, "release/old"));

    const { stdout } = await production.check("plain.yaml --against release/old");
    expect(stdout).toContain("is both a revision and a folder");
  });

  it("warns of other values, and prints none of the release or of its Secrets", async () => {
    const secret = manifest("v1", "Secret", "login", { stringData: { token: "{{ .Values.token }}" } });
    const web = app({
      image: 'example.com/shop:{{ .Values.tag | default "new" }}',
      ...secretVariable("login", "token"),
    });
    const production = await startProduction(chart([secret, web]));
    await production.must(`${INSTALL} --set token=sesame-4711 --set tag=r47`);
    await production.must("kubectl set image deployment/shop main=example.com/hotfix:r47");
    await production.must("kubectl create secret generic other --from-literal=key=parsley-0815");
    await production.record();
    const quote = `{{ with lookup "v1" "Secret" "default" "other" }}{{ fail (.data.key | b64dec) }}{{ end }}`;
    const hotfixed = app({ image: "example.com/hotfix:r48" });

    production.write({ ...chart([app({ image: "example.com/hotfix:r47" })]), "chart/templates/quote.yaml": quote });
    const quoted = await production.check("chart --against prod --json");
    expect(quoted.stdout).toMatch(/execution error.*\*\*\*/);
    expect(quoted.stdout).toContain("change or leave out: tag, token");

    production.write({ "plain.yaml": hotfixed });
    const published = await production.check("plain.yaml --against prod --markdown report.md");
    expect(published.stdout).toContain("example.com/hotfix:r47 → example.com/hotfix:r48");
    expect(readFileSync(path.join(production.folder, "report.md"), "utf8")).toContain(
      "(recorded) → example.com/hotfix:r48",
    );
    expect(JSON.stringify([quoted, published])).not.toMatch(/sesame|parsley/);
  });

  it("counts a claim that only a Job has used as data, unless its volume is retained", async () => {
    const production = await startProduction(chart([app(), claim(), job("fill", ...mounting())]));
    await production.must(INSTALL);
    await production.record();
    production.write(chart([app()]));
    expect((await production.check("chart --against prod")).stdout).toContain("[ErasedClaim]");

    const [{ metadata }] = await production.cluster.list("persistentvolumes");
    await production.cluster.patch(`pv/${metadata.name}`, { spec: { persistentVolumeReclaimPolicy: "Retain" } });
    await production.record();
    const { stdout } = await production.check("chart --against prod");
    expect(stdout).toContain("its volume is retained [StrandedClaim]");
  });

  it("passes a program that needs the files of its volume", async () => {
    const reader = (version: number) => app(...mounting(script(`cat /data/orders || exit ${version}; sleep 9999`)));
    const production = await startProduction(
      chart([claim(), job("fill", ...mounting(script("echo 1 > /data/orders")))]),
    );
    await production.must(INSTALL);
    production.write(chart([claim(), reader(1)]));
    await production.must(INSTALL);
    await production.record();
    production.write(chart([claim(), reader(2)]));

    const { stdout } = await production.check("chart --against prod");
    expect(stdout).toMatch(/^passed: .* 0 errors, 0 warnings/);
    expect(stdout).toContain("the files on the recorded volumes");
  });

  it("leaves out other workloads and webhooks, but lets clients reach the Services that they name", async () => {
    let connections = 0;
    const listener = createServer((socket) => {
      connections++;
      socket.destroy();
    });
    await new Promise<void>((resolve) => listener.listen(0, "127.0.0.1", resolve));
    onTestFinished(() => void listener.close());
    const webhook = manifest("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "gate", {
      webhooks: [
        {
          name: "gate.example.com",
          admissionReviewVersions: ["v1"],
          sideEffects: "None",
          clientConfig: { url: `https://127.0.0.1:${Reflect.get(Object(listener.address()), "port")}/` },
          rules: [{ apiGroups: ["apps"], apiVersions: ["*"], operations: ["*"], resources: ["deployments"] }],
        },
      ],
    });
    const client = (version: number) =>
      app({}, { initContainers: [{ name: "wait", ...script(`nc -z ledger 80 || exit ${version}`) }] });
    const ledger = renamed(
      manifest("v1", "Service", "shop", { spec: { selector: { app: "shop" }, ports: [{ port: 80 }] } }),
      "ledger",
    );
    const production = await startProduction({ "plain.yaml": client(1) });
    await production.cluster.apply([
      ledger,
      renamed(app({ image: "nginx" }), "ledger"),
      renamed(app(script("exit 1")), "broken"),
    ]);
    await production.must("kubectl apply -f plain.yaml");
    await production.cluster.apply(webhook);
    await production.record();
    production.write({ "plain.yaml": client(2) });

    const { stdout } = await production.check("plain.yaml --against prod");
    expect(stdout).toMatch(/^passed: .* 0 errors, 0 warnings \(/);
    expect(stdout).toContain("nothing counts as removed");
    expect(stdout).toContain("2 other workloads");
    expect(stdout).toContain("the webhooks and APIServices of prod (1)");
    expect(connections).toBe(0);
  });

  it.for([
    {
      name: "a kind without a CRD",
      added: [manifest("cert-manager.io/v1", "Issuer", "own", { spec: { selfSigned: {} } })],
      error: 'no matches for kind "Issuer"',
    },
    {
      name: "a Secret that the cluster lacks",
      added: [renamed(app(secretVariable("payments", "token")), "till")],
      error: "Secret payments is neither defined nor in prod",
    },
    {
      name: "an object that a policy refuses",
      added: [named(manifest("v1", "ConfigMap", ""), "forbidden")],
      error: "ValidatingAdmissionPolicy 'names'",
    },
  ])("fails $name", async ({ added, error }) => {
    const production = await startProduction({ "plain.yaml": app() });
    const rule = { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] };
    await production.cluster.apply([
      manifest("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy", "names", {
        spec: {
          matchConstraints: { resourceRules: [rule] },
          validations: [{ expression: "object.metadata.name != 'forbidden'" }],
        },
      }),
      manifest("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicyBinding", "names", {
        spec: { policyName: "names", validationActions: ["Deny"] },
      }),
    ]);
    await production.must("kubectl apply -f plain.yaml");
    await production.record();
    production.write({ "plain.yaml": [app(), ...added] });

    expect(await production.check("plain.yaml --against prod")).toMatchObject({
      code: 1,
      stdout: expect.stringContaining(error),
    });
  });

  it("lets Helm and kubectl upgrade a cluster that starts from the recording", async () => {
    const settings = (name: string, data: object) => manifest("v1", "ConfigMap", name, { data });
    const filesOf = (data: object) => ({ ...chart([settings("a", data)]), "plain.yaml": settings("b", data) });
    const production = await startProduction(filesOf({ tea: "green", cake: "lemon" }));
    await production.must(INSTALL);
    await production.must("kubectl apply -f plain.yaml");
    await production.record();
    production.write(filesOf({ tea: "black" }));

    const commands = `${INSTALL} >&2 && kubectl apply -f plain.yaml >&2 && kubectl get cm a b -o 'jsonpath={..data}'`;
    const surroundings = { cwd: production.folder, env: { HOME: production.home } };
    const { stdout } = await run(["exec", "--from", "prod", "--", "sh", "-c", commands], surroundings);
    expect(stdout).toBe('{"tea":"black"} {"tea":"black"}');
  });
});
