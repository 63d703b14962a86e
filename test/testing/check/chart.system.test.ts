/** A chart is rendered as Helm would install it. */
import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { manifest } from "../../diagnosis/support.js";
import { hasTool } from "../../support/tools.js";
import { namesIn, render } from "./rendering.js";
import { CHART_FILE, chart, createProject } from "./support.js";

const map = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;
const ifServed = (version: string): string =>
  `{{ if .Capabilities.APIVersions.Has "${version}" }}\n${map("seen")}{{ end }}`;

const crd = manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "teas.example.com", {
  spec: { group: "example.com", names: { kind: "Tea", plural: "teas" }, versions: [{ name: "v1", served: true }] },
});

describe.runIf(hasTool("helm"))("the templates of a chart", () => {
  const withDependency = {
    "chart/Chart.yaml": { ...CHART_FILE, dependencies: [{ name: "tea", version: "1.0.0", condition: "brew" }] },
    "chart/charts/tea/Chart.yaml": { ...CHART_FILE, name: "tea" },
    "chart/charts/tea/crds/tea.yaml": crd,
  };
  it.each([
    ["see its own CRD", { "chart/crds/tea.yaml": crd }, [], "teas.example.com,seen"],
    ["do not see a CRD that is skipped", { "chart/crds/tea.yaml": crd }, ["--skip-crds"], ""],
    ["see the CRD of a dependency", withDependency, ["--set=brew=true"], "teas.example.com,seen"],
    ["do not see the CRD of a disabled dependency", withDependency, ["--set=brew=false"], ""],
  ])("%s", async (_, files, helmFlags, expected) => {
    const project = createProject({ ...chart(ifServed("example.com/v1/Tea")), ...files });
    const { current } = await render(project, "chart", undefined, { helmFlags });
    expect(namesIn(current)).toBe(expected);
  });

  it("find what every cluster has with lookup", async () => {
    const project = createProject(chart(map('{{ (lookup "v1" "Namespace" "" "kube-system").metadata.name }}')));
    expect(namesIn((await render(project, "chart")).current)).toBe("kube-system");
  });

  it("get no verdict if they need an object of the user's cluster, until they handle its absence", async () => {
    const project = createProject(chart(map('{{ (lookup "v1" "Secret" "default" "db").data.name }}')));
    expect(await render(project, "chart")).toMatchObject({
      findings: [],
      reason: expect.stringMatching(/uses lookup/),
    });
    project.write(chart(map('{{ lookup "v1" "Secret" "default" "db" | dig "data" "name" "none" }}')));
    expect(namesIn((await render(project, "chart")).current)).toBe("none");
  });

  it("fail for a missing value, although they use lookup", async () => {
    const project = createProject(chart(`{{ $_ := lookup "v1" "Secret" "a" "b" }}\n${map("{{ .Values.db.name }}")}`));
    expect((await render(project, "chart")).findings).toMatchObject([{ code: "InvalidManifest" }]);
  });
});

describe.runIf(hasTool("helm"))("a local dependency", () => {
  const files = (range: string, version = "1.0.0") => ({
    "chart/Chart.yaml": { ...CHART_FILE, dependencies: [{ name: "web", version: range, repository: "file://../web" }] },
    "chart/charts/.keep": "",
    ...chart(map("old"), "web"),
    "web/Chart.yaml": { ...CHART_FILE, name: "web", version },
  });

  it.each([
    ["its source if the archive is left over", "*.tgz\n", "new", []],
    ["its archive if that is committed", "", "old", [{ file: "chart/charts/web-1.0.0.tgz" }]],
  ])("comes from %s", async (_, ignored, name, notChecked) => {
    const project = createProject({ ...files("1.0.0"), ".gitignore": ignored });
    execFileSync("tar", ["-czf", "chart/charts/web-1.0.0.tgz", "web"], { cwd: project.folder });
    project.commitAndChange({ "web/templates/all.yaml": map("new") });
    const unit = await render(project, "chart", "HEAD");
    expect({ old: namesIn(unit.old), current: namesIn(unit.current) }).toEqual({ old: "old", current: name });
    expect(unit.notChecked).toMatchObject(notChecked);
  });

  it.each([
    ["1.4.0", []],
    ["2.0.0", [{ file: "chart/Chart.yaml", message: expect.stringMatching(/version 1.x.x, but .* has 2.0.0/) }]],
  ])("of version %s is compared with the range 1.x.x", async (version, findings) => {
    expect((await render(createProject(files("1.x.x", version)), "chart")).findings).toMatchObject(findings);
  });
});
