/** Checks a whole repository. Most cases need only the first step, which selects and renders the units. */
import { exec } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { promisify, stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import { nameUnit } from "../../../testing/check/format.js";
import { buildOnce } from "../../cli/mockube.js";
import { manifest } from "../../diagnosis/support.js";
import { marked } from "../../docs/commands/markdown.js";
import { hasTool } from "../../support/tools.js";
import { namesIn, renderAll } from "./rendering.js";
import { CHART_FILE, chart, createProject, withClaim } from "./support.js";

const map = (name: string) => manifest("v1", "ConfigMap", name);
const namedChart = (name: string, objects: string | object, rest: object = {}) => ({
  ...chart(objects, `charts/${name}`),
  [`charts/${name}/Chart.yaml`]: { ...CHART_FILE, name, ...rest },
});
const dependingOn = (name: string) => ({ dependencies: [{ name, version: "1.0.0", repository: `file://../${name}` }] });
const without = (files: object) => Object.fromEntries(Object.keys(files).map((name) => [name, undefined]));

const REPOSITORY = {
  ...namedChart("common", "", { type: "library" }),
  ...namedChart("db", map("db"), dependingOn("common")),
  ...namedChart("shop", map("shop"), dependingOn("db")),
  ...namedChart("blog", map("blog")),
  "base/kustomization.yaml": { resources: ["map.yaml"] },
  "base/map.yaml": map("base"),
  "prod/kustomization.yaml": {
    resources: ["../base"],
    configMapGenerator: [{ name: "a", envs: [".env"], files: ["b=../files/b"] }],
  },
  "test/kustomization.yaml": { resources: ["../base"], transformers: ["patcher.yaml"] },
  "test/patcher.yaml": manifest("builtin", "PatchTransformer", "a", { path: "patch.yaml" }),
  "test/patch.yaml": map("base"),
  "remote/kustomization.yaml": { helmCharts: [{ name: "a", valuesFile: "../files/values.yaml" }] },
  "files/b": "1",
  "files/values.yaml": "a: 1",
  "files/notes.txt": "1",
  "loose/map.yaml": map("loose"),
  "package.json": "{}",
};
const UNTRACKED = { "prod/.env": "a=1" };

async function listSelected(...args: Parameters<typeof renderAll>): Promise<string[]> {
  const units = await renderAll(...args);
  return units.filter(({ isUnchanged }) => !isUnchanged).map(nameUnit);
}

describe.runIf(hasTool("kubectl") && hasTool("helm"))("the check of a repository", () => {
  it.each([
    ["nothing", {}, []],
    ["files that nothing uses", { "files/notes.txt": "2", "package.json": "[]", "prod/README.md": "a" }, []],
    ["a downloaded dependency", { "charts/shop/charts/db-1.0.0.tgz": "", "charts/shop/Chart.lock": "" }, []],
    ["a packed subchart that is no dependency", { "charts/blog/charts/db-1.0.0.tgz": "" }, ["charts/blog"]],
    ["a template", chart(map("other"), "charts/blog"), ["charts/blog"]],
    ["a new file of a chart", { "charts/blog/files/a": "" }, ["charts/blog"]],
    ["a dependency of a dependency", { "charts/common/templates/all.yaml": undefined }, ["charts/db", "charts/shop"]],
    ["a base", { "base/map.yaml": { ...map("base"), data: { a: "1" } } }, ["prod", "test"]],
    ["a generator's file", { "files/b": "2" }, ["prod"]],
    ["a deleted file that is still named", { "files/b": undefined }, ["prod"]],
    ["a transformer's file", { "test/patch.yaml": { ...map("base"), data: { a: "1" } } }, ["test"]],
    ["the values of helmCharts", { "files/values.yaml": "a: 2" }, ["remote"]],
    ["a manifest", { "loose/map.yaml": map("other") }, ["."]],
    ["a file that is left out", { "loose/skaffold.yaml": "apiVersion: skaffold/v4\nkind: Config" }, ["."]],
    ["a deleted chart", without(namedChart("blog", "")), ["charts/blog"]],
  ])("selects the right units after a change of %s", async (_, changes, expected) => {
    const project = createProject(REPOSITORY).commitAndChange({ ...UNTRACKED, ...changes });
    expect(await listSelected(project, ".", "HEAD")).toEqual(expected);
  });

  it("follows links and values files", async () => {
    const project = createProject(REPOSITORY);
    symlinkSync("../../files/notes.txt", path.join(project.folder, "charts/blog/notes.txt"));
    project.commitAndChange({ "files/notes.txt": "2" });
    expect(await listSelected(project, "charts", "HEAD", { valuesFiles: ["files/values.yaml"] })).toEqual([
      "charts/blog",
    ]);
    project.write({ "files/values.yaml": "a: 2" });
    expect(await listSelected(project, "charts", "HEAD", { valuesFiles: ["files/values.yaml"] })).toHaveLength(3);
  });

  it("counts a new lock file, and a script that --prepare names", async () => {
    const project = createProject({ ...REPOSITORY, "prepare.sh": "" }).commitAndChange({
      "charts/blog/Chart.lock": "",
    });
    const options = { prepare: "sh ../../prepare.sh" };
    expect(await listSelected(project, "charts", "HEAD", options)).toEqual(["charts/blog"]);
    project.write({ "prepare.sh": "true" });
    expect(await listSelected(project, "charts", "HEAD", options)).toHaveLength(3);
  });

  it("follows --all and --exclude, and always checks a chart that is named", async () => {
    const project = createProject(REPOSITORY).commitAndChange(without(namedChart("blog", "")));
    const exclude = ["charts/blog", "charts/db"];
    expect(await listSelected(project, "charts", "HEAD", { all: true, exclude })).toEqual(["charts/shop"]);
    expect(await listSelected(project, "charts/db", "HEAD")).toEqual(["charts/db"]);
  });

  it.each([
    ["sh monorepo", /^passed: 1 path.*\n2 unchanged, and not checked: charts.db, charts.shop\n/],
    ["sh as-argocd", /^passed: chart: .*\n.*synced it again/s],
  ])("runs the guide's command %s", async (info, expected) => {
    const guide = readFileSync(new URL("../../../docs/repositories.md", import.meta.url), "utf8");
    const charts = Object.entries(REPOSITORY).filter(([name]) => /^charts.(common|db|shop)/.test(name));
    const project = createProject({ ...Object.fromEntries(charts), ...chart(map("a")) }).commitAndChange(
      chart(map("b")),
    );
    project.git("update-ref", "refs/remotes/origin/main", "HEAD");
    const env = {
      ...process.env,
      HOME: project.home,
      PATH: buildOnce() + path.delimiter + process.env.PATH,
      GITHUB_ACTIONS: "",
    };
    const { stdout } = await promisify(exec)(marked(guide, info) ?? "false", { cwd: project.folder, env });
    expect(stripVTControlCharacters(stdout)).toMatch(expected);
  });

  it("refuses a feature gate before it renders anything", async () => {
    const { code, stderr } = await createProject(REPOSITORY).check(". --render false --feature-gates NoSuchGate=true");
    expect(stderr).toContain("cannot set feature gate NoSuchGate");
    expect(code).toBe(2);
  });

  it("passes without a rehearsal if nothing has changed, and names ten of the rest", async () => {
    const names = Array.from({ length: 12 }, (_, i) => `c${i + 10}`);
    const project = createProject(
      Object.assign({}, ...names.map((name) => namedChart(name, withClaim(name)))),
    ).commitAndChange({});
    const idle = await project.check(". --against HEAD");
    expect(idle.stdout).toMatch(
      /^passed: nothing has changed, so nothing was checked\n12 unchanged, and not checked: charts.c10, .* charts.c19, and 2 more\n$/,
    );
    expect(idle.code).toBe(0);

    project.write({ ...namedChart("c10", withClaim("other")), "charts/c11/README.md": "" });
    const { code, stdout, stderr } = await project.check(". --against HEAD --json");
    const { paths, unchanged } = JSON.parse(stdout);
    expect(paths).toMatchObject([
      { path: "charts/c10", verdict: "failed" },
      { path: "charts/c11", verdict: "passed" },
    ]);
    expect(unchanged).toHaveLength(10);
    expect(stderr).toMatch(/^checked 1 of 2: charts.c1.\nchecked 2 of 2: charts.c1.\n$/);
    expect(code).toBe(1);
  });
});

describe.runIf(hasTool("helm"))("the values files in a chart's folder ci", () => {
  const template = (name: string) => chart(`{apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ ${name} }}"}}`);
  const OPTIONAL = template("default `plain` .Values.name");
  const REQUIRED = template("required `set name` .Values.name");
  const VALUES = {
    "chart/ci/a-values.yaml": "name: a",
    "chart/ci/other.yaml": "name: other",
    "chart/.helmignore": "ci/",
  };
  const NEW_FILE = { "chart/ci/b-values.yaml": "name: b" };

  it.each([
    ["are checked after the defaults", OPTIONAL, { "chart/ci/a-values.yaml": "name: z" }, ["plain → plain", "a → z"]],
    ["serve both revisions if the old one lacks them", OPTIONAL, NEW_FILE, ["plain → plain", "a → a", "b → b"]],
    ["replace defaults that never rendered", REQUIRED, {}, ["a → a"]],
    ["do not excuse defaults that rendered", OPTIONAL, REQUIRED, ["no verdict", "a → a"]],
    ["let defaults that render at last be installed", REQUIRED, OPTIONAL, ["nothing → plain", "a → a"]],
    [
      "are only installed if the old revision rejects them",
      template("ternary `a` `` (ne .Values.name `b`) | required `no`"),
      { ...OPTIONAL, ...NEW_FILE, "chart/values.yaml": "name: plain" },
      ["a → plain", "a → a", "nothing → b"],
    ],
    ["report a broken template once", OPTIONAL, template("nonsense"), ["error"]],
  ])("%s", async (_, before, changes, expected) => {
    const units = await renderAll(createProject({ ...before, ...VALUES }).commitAndChange(changes), "chart", "HEAD");
    const outcomes = units.map(({ old, current, reason }) => {
      if (reason || !current) return reason ? "no verdict" : "error";
      return `${namesIn(old) ?? "nothing"} → ${namesIn(current)}`;
    });
    expect(outcomes).toEqual(expected);
  });

  it("replace defaults that the old revision could not install", async () => {
    const project = createProject({ ...template(".Values.name"), ...VALUES, "chart/values.yaml": "name: Not_Valid" });
    const { code, stdout } = await project.commitAndChange({}).check("chart --against HEAD");
    expect(stdout).toMatch(
      /^passed: chart \(ci.a-values.yaml\).*the default values, with which HEAD does not install/s,
    );
    expect(code).toBe(0);
  });

  it("are left out with -f", async () => {
    const project = createProject({ ...OPTIONAL, ...VALUES });
    expect(await listSelected(project, "chart", undefined, { valuesFiles: ["chart/ci/other.yaml"] })).toEqual([
      "chart",
    ]);
  });

  it("are named in the report, and share an acknowledgement", async () => {
    const name = "{{ required `set name` .Values.name }}";
    const project = createProject({
      ...chart([map(name), ...withClaim("uploads")]),
      ...VALUES,
      ...NEW_FILE,
    }).commitAndChange(chart(map(name)));
    const { code, stdout } = await project.check("chart --against HEAD --allow-removal pvc/uploads");
    expect(stdout).toMatch(
      /^passed: 2 checks[\s\S]*^passed: chart \(ci.a-values.yaml\)[\s\S]*^passed: chart \(ci.b-values.yaml\)/m,
    );
    expect(stdout).toContain("not checked:\n  the default values, which do not render");
    expect(code).toBe(0);
  });
});
