/** The old revision is read without Git's filters, and without a download. */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { namesIn, render } from "./rendering.js";
import { createProject } from "./support.js";

type Project = Pick<ReturnType<typeof createProject>, "folder" | "temporary">;

const map = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;
const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex");
const pointerTo = (text: string): string =>
  `version https://git-lfs.github.com/spec/v1\noid sha256:${digestOf(text)}\nsize ${text.length}\n`;

async function findOld(project: Project, against = "HEAD"): Promise<string | undefined> {
  const { old, reason } = await render(project, "k8s", against, { all: true });
  return reason ?? namesIn(old);
}

describe("a file of Git LFS", () => {
  it("comes from the working tree if it is unchanged, and otherwise from what Git LFS has downloaded", async () => {
    const project = createProject({ "k8s/a.yaml": pointerTo(map("old")) }).commitAndChange({
      "k8s/a.yaml": map("old"),
    });
    expect(await findOld(project)).toBe("old");

    project.write({ "k8s/a.yaml": map("new") });
    expect(await findOld(project)).toMatch(/Git LFS has not downloaded k8s\/a.yaml in HEAD/);

    const digest = digestOf(map("old"));
    project.write({ [`.git/lfs/objects/${digest.slice(0, 2)}/${digest.slice(2, 4)}/${digest}`]: map("old") });
    expect(await findOld(project)).toBe("old");
  });

  it("must be downloaded if it is a manifest, but not if it is other data", async () => {
    const project = createProject({ "k8s/a.yaml": map("a"), "k8s/b.json": pointerTo("[]") }).commitAndChange({});
    expect(await findOld(project)).toBe("a");
    project.write({ "k8s/a.yaml": pointerTo(map("a")) });
    expect(await findOld(project)).toMatch(/^Git LFS has not downloaded k8s\/a.yaml\nRun git lfs pull/);
  });
});

it.runIf(process.platform !== "win32")(
  "reads a filtered file only if it is unchanged, and runs no filter",
  async () => {
    const project = createProject({
      ".gitattributes": "a.yaml filter=rot\n",
      "k8s/a.yaml": map("a"),
      "k8s/b.yaml": map("b"),
    });
    const mark = path.join(project.home, "ran");
    const rotate = "tr a-z n-za-m";
    const setFilter = (command: string): void => {
      for (const direction of ["clean", "smudge"]) project.git("config", `filter.rot.${direction}`, command);
    };
    project.git("init");
    setFilter(rotate);
    project.commitAndChange({ "k8s/b.yaml": map("c") });
    setFilter(`touch '${mark}'; ${rotate}`);
    expect(await findOld(project)).toBe("a,b");

    project.write({ "k8s/a.yaml": map("changed") });
    expect(await findOld(project)).toMatch(/k8s\/a.yaml in HEAD needs Git's filter rot.*\n.*git worktree add/);
    expect(existsSync(mark)).toBe(false);

    project.git("worktree", "add", "--detach", "../old");
    expect(await findOld(project, "../old")).toBe("a,b");
  },
);

it.each(["blob:none", "tree:0"])("downloads nothing in a partial clone with the filter %s", async (filter) => {
  const origin = createProject({ "k8s/a.yaml": map("old") }).commitAndChange({ "k8s/a.yaml": map("new") });
  origin.git("commit", "--all", "--message", "New");
  origin.git("config", "uploadpack.allowFilter", "true");
  const clone = createProject();
  clone.git("clone", `--filter=${filter}`, pathToFileURL(origin.folder).href, ".");
  const before = clone.git("count-objects", "--verbose");

  expect(await findOld(clone, "HEAD")).toBe("new");
  expect(await findOld(clone, "HEAD~")).toMatch(/this clone lacks .* in HEAD~.*\n.*git worktree add/);
  expect(clone.git("count-objects", "--verbose")).toBe(before);

  clone.git("worktree", "add", "--detach", "../old", "HEAD~");
  expect(await findOld(clone, "../old")).toBe("old");
});
