/** What a path defines is judged, and what it only names gets a stand-in. */
import { describe, expect, it } from "vitest";
import { claim, deployment, job, manifest, script, secretVariable, service } from "../../diagnosis/support.js";
import { hasTool } from "../../support/tools.js";
import { createProject, named, withClaim } from "./support.js";

const secret = (name: string, stringData: object = { token: "t" }) => manifest("v1", "Secret", name, { stringData });
const reader = (name: string, key = "token") => deployment(secretVariable(name, key));

describe.runIf(hasTool("kubectl"))("the needs of a path", () => {
  it("get stand-ins, and are all printed", async () => {
    const spec = {
      serviceAccountName: "robot",
      priorityClassName: "urgent",
      nodeSelector: { "kubernetes.io/arch": "arm64", disk: "ssd" },
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
    };
    const container = { ...secretVariable("payments", "token"), volumeMounts: [{ name: "data", mountPath: "/data" }] };
    const { code, stdout } = await createProject({
      "k8s/app.yaml": deployment(container, spec),
      "k8s/claim.yaml": claim({ storageClassName: "fast", accessModes: ["ReadWriteMany"] }),
      "k8s/monitor.yaml": manifest("monitoring.coreos.com/v1", "ServiceMonitor", "shop", { spec: {} }),
    }).check("k8s -n store");
    expect(code, stdout).toBe(0);
    for (const need of [
      "Secret store/payments (keys: token), for k8s/app.yaml",
      "ServiceAccount store/robot",
      "PriorityClass urgent",
      "StorageClass fast, for k8s/claim.yaml",
      "Namespace store",
      "Node with the label disk=ssd",
      "Node with the label kubernetes.io/arch=arm64",
      "CustomResourceDefinition for ServiceMonitor.monitoring.coreos.com",
    ])
      expect(stdout).toContain(`\n  ${need}`);
    expect(stdout).toMatch(/not checked:\n(.*\n)* {2}1 of kind ServiceMonitor/);
    expect(stdout).toMatch(/^passed: k8s: 2 objects, 0 errors, .* \d+ prerequisites? \(.*environment local\)\n/);
  });

  it.each([
    ["lacks the key", [secret("payments", { other: "x" })], /token/],
    ["has an unused one with a similar name", [secret("payment")], /defines payment, which nothing uses/],
    ["has it in another namespace", [named(secret(""), "payments", { namespace: "other" })], /in namespace other/],
  ])("fail if the path %s", async (_, objects, message) => {
    const { code, stdout } = await createProject({ "app.yaml": [reader("payments"), ...objects] }).check("app.yaml");
    expect(stdout).toMatch(new RegExp(`^error: app.yaml: .*${message.source}`, "m"));
    expect(code).toBe(1);
  });

  it("fail if the change has removed the definition, and are marked if they are new", async () => {
    const project = createProject({ "k8s/app.yaml": reader("payments"), "k8s/secret.yaml": secret("payments") });
    project.commitAndChange({ "k8s/secret.yaml": undefined });
    const removed = await project.check("k8s --against HEAD");
    expect(removed.stdout).toContain("Secret payments is not defined: this change has removed its definition");
    expect(removed.code).toBe(1);

    project.write({ "k8s/app.yaml": reader("vault") });
    const { passed, needs } = JSON.parse((await project.check("k8s --against HEAD --json")).stdout);
    expect({ passed, needs }).toMatchObject({
      passed: true,
      needs: [{ kind: "Secret", name: "vault", keys: ["token"], file: "k8s/app.yaml", isNew: true }],
    });
  });

  it("lose their stand-in when the new revision defines them", async () => {
    const typed = { ...secret("payments", { username: "u", token: "t" }), type: "kubernetes.io/basic-auth" };
    const project = createProject({ "k8s/app.yaml": reader("payments") }).commitAndChange({ "k8s/secret.yaml": typed });
    const { code, stdout } = await project.check("k8s --against HEAD");
    expect(stdout).not.toMatch(/must supply|StaleSecret/);
    expect(code, stdout).toBe(0);
  });

  it("give a warning for a claim, which fails only on request", async () => {
    const project = createProject({ "app.yaml": withClaim("data")[1] });
    const { code, stdout } = await project.check("app.yaml");
    expect(stdout).toMatch(/^warning: app.yaml: .*PersistentVolumeClaim data is not defined \[UndefinedObject\]/m);
    expect(code).toBe(0);
    expect((await project.check("app.yaml --fail-on-warnings")).code).toBe(1);
  });

  it("do not make a simulated program fail on an invented value", async () => {
    const container = { ...script('test "$TOKEN" = real'), ...secretVariable("payments", "token") };
    const { code, stdout } = await createProject({ "job.yaml": job("login", container) }).check("job.yaml");
    expect(stdout).toContain("the programs of job/login");
    expect(code, stdout).toBe(0);
  });

  it("do not include an unknown version of a built-in group", async () => {
    const project = createProject({ "app.yaml": [service(), { ...deployment(), apiVersion: "extensions/v1beta1" }] });
    const { code, stdout } = await project.check("app.yaml");
    expect(stdout).toMatch(/^error: app.yaml: deployment\/shop: no matches for kind .*extensions\/v1beta1/m);
    expect(stdout).toContain("fix: use the apiVersion apps/v1");
    expect(code).toBe(1);
  });

  it("include encrypted values and variables, while other files are listed as not checked", async () => {
    const sops = { ...secret("payments", { token: "ENC[AES256_GCM,data:AAAA]" }), sops: { version: "3.9.0" } };
    const { code, stdout } = await createProject({
      "k8s/app.yaml": deployment({ ...secretVariable("payments", "token"), image: `example.com/shop:\${TAG}` }),
      "k8s/secret.yaml": sops,
      "k8s/secret.example.yaml": secret("payments", { other: "x" }),
      "k8s/values.yaml": { replicas: 2 },
      "k8s/hook.yaml": { ...job("", script("true")), metadata: { generateName: "migrate-" } },
    }).check("k8s");
    for (const line of [
      "Variable TAG, for k8s/app.yaml",
      "values that SOPS has encrypted (k8s/secret.yaml)",
      "the example of a Secret (k8s/secret.example.yaml)",
      "a file that is no manifest (k8s/values.yaml)",
    ])
      expect(stdout).toContain(line);
    expect(code, stdout).toBe(0);
  });
});
