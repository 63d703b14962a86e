/** Rehearses removals with the real Helm and kubectl. removals.test.ts has the rules one by one. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { edited } from "../../diagnosis/data/support.js";
import {
  claim,
  deployment,
  job,
  type Manifest,
  manifest,
  script,
  service,
  statefulSet,
} from "../../diagnosis/support.js";
import { marked } from "../../docs/commands/markdown.js";
import { hasTool } from "../../support/tools.js";
import { chart, createProject, named } from "./support.js";

const GUIDE = readFileSync(new URL("../../../docs/check.md", import.meta.url), "utf8");
const blockOfGuide = (info: string): string => marked(GUIDE, info) ?? expect.unreachable(`no block is marked ${info}`);

const renamed = (object: object, name: string): Manifest =>
  JSON.parse(JSON.stringify(object).replaceAll('"shop"', `"${name}"`));
const mounting = (claimName: string) =>
  [
    { volumeMounts: [{ name: "data", mountPath: "/data" }] },
    { volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] },
  ] as const;
const app = (name: string, annotations = {}) => [
  named(claim(), name, { annotations }),
  renamed(deployment(...mounting(name)), name),
];
const database = (name: string, replicas = 1) => [
  renamed(service({}, { clusterIP: "None" }), name),
  edited(renamed(statefulSet(), name), ({ spec }) => Object.assign(spec, { replicas })),
];
const crd = (plural: string, annotations = {}) =>
  named(
    manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "", {
      spec: {
        group: "example.com",
        scope: "Namespaced",
        names: { kind: plural.toUpperCase(), plural, singular: `a${plural}` },
        versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
      },
    }),
    `${plural}.example.com`,
    { annotations },
  );
const settings = manifest("v1", "ConfigMap", "settings");
const kustomization = (objects: readonly object[], folder = "app") => ({
  [`${folder}/kustomization.yaml`]: { resources: ["all.yaml"] },
  [`${folder}/all.yaml`]: objects,
});
const without = (files: object) => Object.fromEntries(Object.keys(files).map((name) => [name, undefined]));

/** Returns each error and warning with the name that would acknowledge it. */
function listProblems(stdout: string): string[] {
  const { findings }: { findings: { severity: string; code: string; message: string }[] } = JSON.parse(stdout);
  const problems = findings.filter(({ severity }) => severity !== "note");
  return problems
    .map(({ severity, code, message }) => `${severity} ${code} ${/--allow-removal (\S+),/.exec(message)?.[1]}`)
    .sort();
}

describe.runIf(hasTool("kubectl") && hasTool("helm"))("the removals of an upgrade", () => {
  it.each([
    ["a chart", (objects: object[]) => chart(objects, "app"), { "helm.sh/resource-policy": "keep" }],
    ["a kustomization", kustomization, { "kustomize.toolkit.fluxcd.io/prune": "disabled" }],
    [
      "manifests",
      (objects: object[]) => ({ "app/all.yaml": objects }),
      { "argocd.argoproj.io/sync-options": "Prune=false" },
    ],
  ])("are judged alike in %s", async (_, toFiles, protection) => {
    const cache = named(renamed(deployment(), "cache"), "cache", {
      annotations: { "mockube.dev/ignore-warnings": "ErasedClaim" },
    });
    const [container, pod] = mounting("scratch");
    const harmless = [
      named(claim(), "scratch"),
      job("import", { ...script("true"), ...container }, pod),
      crd("cups", protection),
      settings,
    ];
    const harmful = [
      ...app("uploads"),
      ...app("archive", protection),
      ...database("index"),
      crd("teas"),
      manifest("v1", "Namespace", "extra"),
    ];
    const project = createProject(toFiles([cache, ...database("db", 2), ...harmless, ...harmful]));
    project.commitAndChange(toFiles([cache, ...database("db", 1)]));

    const { code, stdout } = await project.check("app --against HEAD --json");
    const problems = listProblems(stdout);
    expect(problems).toEqual([
      "error DeletedObject crd/teas.example.com",
      "error DeletedObject namespace/extra",
      "error ErasedClaim pvc/uploads",
      "error StrandedClaim pvc/data-index",
      "warning StrandedClaim pvc/archive",
    ]);
    expect(code).toBe(1);

    const flags = problems.map((problem) => `--allow-removal ${problem.split(" ")[2]}`).join(" ");
    const allowed = await project.check(`app --against HEAD --fail-on-warnings ${flags}`);
    expect(allowed.code, allowed.stdout).toBe(0);
  });

  it("are acknowledged as the guide shows, by a trailer only until it is merged", async () => {
    const project = createProject(chart([settings, ...app("uploads")])).commitAndChange(chart([settings]));
    project.git("update-ref", "refs/remotes/origin/main", "HEAD");
    expect(await project.check(blockOfGuide("sh removal").replace("mockube check ", "").trim())).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(
        "allowed removals:\n  persistentvolumeclaim/uploads (--allow-removal pvc/uploads)\n",
      ),
    });

    project.git(
      "commit",
      "--all",
      "--message",
      `Drop uploads\n\n${blockOfGuide("text trailer")}\nAllow-Removal: elsewhere:pvc/a\n\nSquashed: yes`,
    );
    expect(await project.check("chart --against origin/main --fail-on-warnings")).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("(Allow-Removal: pvc/uploads)"),
    });

    project.write(chart([settings, ...app("uploads")]));
    project.commitAndChange(chart([settings]));
    expect((await project.check("chart --against HEAD")).code).toBe(1);
  });

  it("include deleted folders, but not those that have moved or held no data", async () => {
    const old = {
      ...kustomization(app("uploads"), "apps/old/uploads"),
      ...chart(database("index"), "apps/old/index"),
      ...kustomization([settings], "apps/settings"),
      ...kustomization(app("blog"), "apps/blog"),
    };
    const project = createProject(old).commitAndChange({ ...without(old), ...kustomization(app("blog"), "apps/news") });
    const { stdout } = await project.check("apps --against HEAD --json");
    expect(listProblems(stdout)).toEqual(["error ErasedClaim pvc/uploads", "error StrandedClaim pvc/data-index"]);

    const allowed = await project.check("apps --against HEAD --allow-removal apps/old");
    expect(allowed.stdout).toContain("steps: was apps/blog in HEAD, installed HEAD, upgraded");
    expect(allowed.code, allowed.stdout).toBe(0);
  });

  it("only warn of a Namespace that another kustomization takes over", async () => {
    const namespace = manifest("v1", "Namespace", "store");
    const web = named(deployment(), "shop", { namespace: "store" });
    const project = createProject({
      ...kustomization([namespace, web], "apps/web"),
      ...kustomization([settings], "apps/infra"),
    });
    project.commitAndChange({
      ...kustomization([web], "apps/web"),
      ...kustomization([settings, namespace], "apps/infra"),
    });
    const { code, stdout } = await project.check("apps --against HEAD --json");
    expect(listProblems(stdout)).toEqual(["warning MovedObject namespace/store"]);
    expect(code).toBe(0);
  });
});
