/** Finds the old revision of a path. Rendering shows which one was found, so no cluster is started. */
import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { manifest } from "../../diagnosis/support.js";
import { hasTool } from "../../support/tools.js";
import { namesIn, render } from "./rendering.js";
import { CHART_FILE, chart, createProject } from "./support.js";

const maps = (...names: string[]) => names.map((name) => manifest("v1", "ConfigMap", name));
const kustomization = (folder: string, ...names: string[]) => ({
  [`${folder}/kustomization.yaml`]: { resources: ["all.yaml"] },
  [`${folder}/all.yaml`]: maps(...names),
});
const without = (files: object) => Object.fromEntries(Object.keys(files).map((name) => [name, undefined]));

/** Returns the names of the old objects, `new`, or why there is no verdict. */
async function findOld(...args: Parameters<typeof render>): Promise<string> {
  const { old, reason } = await render(...args);
  return reason ?? namesIn(old) ?? "new";
}

describe.runIf(hasTool("kubectl") && hasTool("helm"))("the old revision of a path", () => {
  const blog = { ...chart(maps("a"), "old"), "old/Chart.yaml": { ...CHART_FILE, name: "blog" } };
  it.each([
    ["a chart of the same name", chart(maps("a"), "old"), chart(maps("b"), "deploy"), "a"],
    ["no chart of another name", blog, chart(maps("a"), "deploy"), "new"],
    ["a kustomization with its objects", kustomization("old", "a", "b"), kustomization("deploy", "a", "c"), "a,b"],
    ["no kustomization with other objects", kustomization("old", "a"), kustomization("deploy", "b"), "new"],
    [
      "a folder of manifests",
      { "k8s/a.yaml": maps("a"), "k8s/db/b.yaml": maps("b") },
      { "deploy/a.yaml": maps("a") },
      "a,b",
    ],
  ])("is, after a move, %s", async (_, before, after, expected) => {
    const project = createProject(before).commitAndChange({ ...without(before), ...after });
    expect(await findOld(project, "deploy", "HEAD")).toBe(expected);
  });

  it("is not the chart that it was copied from", async () => {
    const project = createProject(chart(maps("a"))).commitAndChange(chart(maps("a"), "copy"));
    expect(await findOld(project, "copy", "HEAD")).toBe("new");
  });

  it("is found in another checkout, but not in a folder that lacks it", async () => {
    const project = createProject({ ...chart(maps("a")), "docs/site.yaml": maps("site") }).commitAndChange(
      chart(maps("b")),
    );
    project.git("worktree", "add", "--detach", "../other");
    expect(await findOld(project, "chart", "../other")).toBe("a");
    expect(await findOld(project, "chart", "../other/chart")).toBe("a");
    expect(await findOld(project, "chart", "docs")).toMatch(/^docs has no old version of this path/);
  });

  it("must be named clearly if a folder has the name of a branch", async () => {
    const project = createProject(chart(maps("a"))).commitAndChange({
      ...chart(maps("b"), "production"),
      ...chart(maps("c")),
    });
    project.git("branch", "production");
    const reason = await findOld(project, "chart", "production");
    const [revision, folder] = [...reason.matchAll(/--against (\S+)/g)].map(([, name]) => name);
    expect(await findOld(project, "chart", revision)).toBe("a");
    expect(await findOld(project, "chart", folder)).toBe("b");
  });

  it("can be packed, and so can the new one", async () => {
    const project = createProject(chart(maps("a"))).commitAndChange({});
    execFileSync("tar", ["-czf", "shop.tgz", "chart"], { cwd: project.folder });
    project.write(chart(maps("b")));
    expect(await findOld(project, "chart", "shop.tgz")).toBe("a");
    const packed = await render(project, "shop.tgz", "chart");
    expect({ current: namesIn(packed.current), old: namesIn(packed.old) }).toEqual({ current: "a", old: "b" });
    expect(await findOld(project, "shop.tgz", "HEAD")).toMatch(/^HEAD has no old version/);
  });

  it("gets a remark if it is no ancestor, whose advice gives the merge base", async () => {
    const project = createProject(chart(maps("base"))).commitAndChange(chart(maps("later")));
    project.git("commit", "--all", "--message", "Later");
    project.git("tag", "later");
    project.git("checkout", "--detach", "HEAD~");
    const { remark = "" } = await render(project, "chart", "later");
    const fromBase = await render(project, "chart", remark.replace(/.*--against /, ""));
    expect({ old: namesIn(fromBase.old), remark: fromBase.remark }).toEqual({ old: "base", remark: undefined });
  });

  it("is the commit that it records for a submodule", async () => {
    const library = createProject(chart(maps("a"))).commitAndChange({});
    const project = createProject({ "README.md": "" }).commitAndChange({});
    project.git("-c", "protocol.file.allow=always", "submodule", "add", library.folder, "deploy/shop");
    project.commitAndChange(chart(maps("b"), "deploy/shop/chart"));
    project.git("-C", "deploy/shop", "commit", "--all", "--message", "New");
    expect(await findOld(project, "deploy", "HEAD")).toBe("a");
    expect(await findOld(project, "deploy/shop/chart", "HEAD")).toBe("a");

    project.git("update-index", "--cacheinfo", `160000,${"1".repeat(40)},deploy/shop`);
    project.git("commit", "--message", "Unknown commit");
    expect(await findOld(project, "deploy/shop/chart", "HEAD")).toMatch(/submodule deploy\/shop is missing/);
  });

  it.each([
    ["Git has converted", "*.txt text eol=crlf\n", "secret\n"],
    ["the user has changed", "*.txt -text\n", "secret\r\n"],
  ])("differs only by real changes if %s the line ends", async (_, attributes, expected) => {
    const project = createProject({
      ".gitattributes": attributes,
      "app/kustomization.yaml": { configMapGenerator: [{ name: "a", files: ["a.txt"] }] },
      "app/a.txt": "secret\n",
    }).commitAndChange({ "app/a.txt": "secret\r\n" });
    const { current } = await render(project, "app", "HEAD");
    expect(current?.objects[0].object).toMatchObject({ data: { "a.txt": expected } });
  });
});
