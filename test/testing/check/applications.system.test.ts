/** Rehearses what Flux and Argo CD would do. plan.test.ts and applications.test.ts have the rules one by one. */
import { describe, expect, it } from "vitest";
import { edited } from "../../diagnosis/data/support.js";
import {
  claim,
  deployment,
  job,
  type Manifest,
  manifest,
  secretVariable,
  service,
  statefulSet,
} from "../../diagnosis/support.js";
import { hasTool } from "../../support/tools.js";
import {
  application,
  fluxKustomization,
  helmRelease,
  inNamespace,
  ofApplication,
  ofKustomization,
  ofRelease,
  syncOptions,
  withMarks,
} from "./gitops.js";
import { chart, createProject, named, withClaim } from "./support.js";

const settings = manifest("v1", "ConfigMap", "settings");
const app = withClaim("uploads") as Manifest[];
const dataSourceRef = { apiGroup: "backup.example.com", kind: "Restore", name: "uploads" };
const restored = [named(claim({ dataSourceRef }), "uploads"), app[1]] as Manifest[];
const database = (storage = "1Gi", whenDeleted = "Retain") => [
  service({}, { clusterIP: "None" }),
  edited(statefulSet(), ({ spec }) => {
    spec.volumeClaimTemplates[0].spec.resources.requests.storage = storage;
    spec.persistentVolumeClaimRetentionPolicy = { whenDeleted };
  }),
];
const withToken = (token: string) => [
  manifest("v1", "Secret", "token", { stringData: { token } }),
  deployment(secretVariable("token", "token")),
];

async function check(before: readonly object[], after: readonly object[], flags = "--json") {
  return createProject({ "old/all.yaml": before, "new/all.yaml": after }).check(`new --against old ${flags}`.trim());
}

function listProblems(stdout: string): string[] {
  const { findings }: { findings: { severity: string; code: string }[] } = JSON.parse(stdout);
  return findings.filter(({ severity }) => severity !== "note").map(({ severity, code }) => `${severity} ${code}`);
}

describe.runIf(hasTool("kubectl") && hasTool("helm"))("the upgrade of rendered applications", () => {
  const kustomized = (spec: object, objects: readonly Manifest[]) =>
    ofKustomization("shop", ...objects, fluxKustomization("shop", spec));
  const synced = (policy: object | undefined, objects: readonly Manifest[]) =>
    ofApplication("shop", ...objects, application("shop", policy));
  const hook = (image: string) => withMarks(job("migrate", { image }), syncOptions("Force=true,Replace=true"));
  const inTea = ofRelease("b", ...app.map((object) => inNamespace(object, "tea")));
  it.each([
    ["a pruned claim", kustomized({}, [settings, ...app]), kustomized({}, [settings]), ["error ErasedClaim"]],
    [
      "a claim that is not pruned",
      kustomized({ prune: false }, [settings, ...app]),
      kustomized({ prune: false }, [settings]),
      [],
    ],
    ["a claim that a person prunes", synced({}, [settings, ...app]), synced({}, [settings]), ["warning ErasedClaim"]],
    [
      "a removed application",
      [...ofRelease("a", settings), ...ofRelease("b", ...database())],
      ofRelease("a", settings),
      ["error StrandedClaim"],
    ],
    [
      "another's Namespace",
      [...ofRelease("a", settings, manifest("v1", "Namespace", "tea")), ...inTea],
      [...ofRelease("a", settings), ...inTea],
      expect.arrayContaining(["error DeletedObject", "error ErasedClaim"]),
    ],
    ["a claim that a populator fills", kustomized({}, restored), kustomized({}, [...restored, settings]), []],
    ["the removal of such a claim", kustomized({}, restored), kustomized({}, [settings]), ["error ErasedClaim"]],
    ["a refused update", kustomized({}, database()), kustomized({}, database("2Gi")), ["error RefusedUpdate"]],
    [
      "a forced update that erases",
      kustomized({}, database("1Gi", "Delete")),
      kustomized({ force: true }, database("2Gi", "Delete")),
      ["error ErasedClaim"],
    ],
    [
      "a forced update of a Job",
      kustomized({}, [job("a")]),
      kustomized({ force: true }, [job("a", { image: "b" })]),
      [],
    ],
    ["force that is not needed", kustomized({}, app), kustomized({ force: true }, [...app, settings]), []],
    ["a Job that Argo CD replaces", [hook("a")], [hook("b")], []],
    [
      "a Secret that Flux may look up",
      ofRelease("a", ...withToken("first-one")),
      ofRelease("a", ...withToken("second-one")),
      ["warning StaleSecret"],
    ],
    [
      "a Secret of Argo CD",
      ofApplication("a", ...withToken("first-one")),
      ofApplication("a", ...withToken("second-one")),
      ["error StaleSecret"],
    ],
  ])("judges %s", async (_, before, after, expected) => {
    const { stdout } = await check(before, after);
    expect(listProblems(stdout), stdout).toEqual(expected);
  });

  it("reinstalls a renamed release, which keeps only the claims of a StatefulSet", async () => {
    const inTeaToo = database().map((object) => inNamespace(object, "tea"));
    const all = (spec: object) => [
      ...ofRelease("a", ...app, helmRelease("a", spec)),
      ...ofRelease("b", ...inTeaToo, helmRelease("b", spec)),
      ...ofRelease("c", settings),
    ];
    const { code, stdout } = await check(all({}), all({ releaseName: "store" }), "");
    expect(stdout).toMatch(
      /^failed: 2 checks \(1 passed, 1 failed.*\n1 unchanged, and not checked: HelmRelease default.c\n/,
    );
    expect(stdout).toMatch(
      /^failed: new \(HelmRelease default.a\).*\n {2}Flux uninstalls .* release name changes from a to store$/m,
    );
    expect(stdout).toContain("--allow-removal pvc/uploads");
    expect(code).toBe(1);
  });

  it("removes an Application without waiting for its finalizer", async () => {
    const { code, stdout } = await check([...synced({}, app), settings], [settings], "");
    expect(stdout).toContain("[ErasedClaim]");
    expect(stdout).not.toContain("finalizer");
    expect(code).toBe(1);
  });

  it("says that a claim with a new owner can be erased", async () => {
    const { code, stdout } = await check(ofKustomization("a", ...app), ofKustomization("b", ...app), "");
    expect(stdout).toMatch(/^error: .*the data on claim uploads can be erased \[ErasedClaim\]\n {2}its owner changes/m);
    expect(code).toBe(1);
  });

  it("gives no verdict for a changed HelmRelease without its objects", async () => {
    const { code, stdout } = await check(
      [settings, helmRelease("a")],
      [settings, helmRelease("a", { values: { a: 1 } })],
      "",
    );
    expect(stdout).toMatch(/^no verdict: new: HelmRelease default.a has changed.*\n {2}Pass --render/);
    expect(code).toBe(2);
  });

  it("finds a password that changes at every sync with --as argocd, although Helm keeps it", async () => {
    const project = createProject({
      ...chart([withToken("")[1]]),
      "chart/templates/secret.yaml": `{{ $old := lookup "v1" "Secret" .Release.Namespace "token" }}
apiVersion: v1
kind: Secret
metadata: {name: token}
data: {token: {{ dig "data" "token" (randAlphaNum 16 | b64enc) $old }} }
`,
    });
    expect(listProblems((await project.check("chart --json")).stdout)).toEqual([]);
    const { code, stdout } = await project.check("chart --as argocd");
    expect(stdout).toMatch(/\[StaleSecret\][\s\S]*this appeared at the step "synced it again"/);
    expect(code).toBe(1);
  });
});
