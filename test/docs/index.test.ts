import path from "node:path";
import { describe, expect, it } from "vitest";
import { projectFiles, read } from "../repository/files.js";

const files = projectFiles();
const pages = files.filter((file) => file.endsWith(".md") && !/^(labs\/lessons|examples\/ported-lab)\//.test(file));

/** Where the links of a page lead, as paths of the project; `#heading` stays. */
const linksOf = (page: string): string[] =>
  [...read(page).matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, to]) => to)
    .filter((to) => !/^\w+:/.test(to))
    .map((to) => (to.startsWith("#") ? `${page}${to}` : path.posix.join(path.posix.dirname(page), to)))
    .map((to) => (to.endsWith("/") ? `${to}README.md` : to));

/** The anchors that GitHub generates for a page's headings. */
const headingsOf = (page: string): string[] =>
  [...read(page).matchAll(/^#+ (.+)$/gm)].map(([, title]) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N}\s_-]/gu, "")
      .replace(/\s/g, "-"),
  );

describe("docs/README.md", () => {
  it("links to every page of the project", () => {
    const listed = new Set(linksOf("docs/README.md"));
    expect(pages.filter((page) => !["README.md", "docs/README.md"].includes(page) && !listed.has(page))).toEqual([]);
  });
});

describe("links to headings", () => {
  it.each(pages)("resolve in %s", (page) => {
    const broken = linksOf(page).filter((to) => {
      const [target, heading] = to.split("#");
      return (
        heading !== undefined &&
        target.endsWith(".md") &&
        !(files.includes(target) && headingsOf(target).includes(heading))
      );
    });
    expect(broken).toEqual([]);
  });
});

describe("pages that the source names", () => {
  it("exist, with their headings", () => {
    const named = files
      .filter((file) => /\.(tsx?|java|py|go|sh|proto)$/.test(file) && !file.startsWith("test/"))
      .flatMap((file) => read(file).match(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? []);
    expect(named.length).toBeGreaterThan(0);
    const broken = named.filter((link) => {
      const [page, heading] = link.split("#");
      return !files.includes(page) || (heading !== undefined && !headingsOf(page).includes(heading));
    });
    expect(broken).toEqual([]);
  });
});

describe("files and folders", () => {
  const top = new Set(files.map((file) => file.split("/")[0]));
  const folderPages = [
    "api",
    "cluster",
    "simulation",
    "controllers",
    "diagnosis",
    "entry",
    "labs",
    "runtimes",
    "server",
    "test",
  ].map((folder) => `${folder}/README.md`);
  it.each(["ARCHITECTURE.md", "CONTRIBUTING.md", "docs/one-apply.md", ...folderPages])("named in %s exist", (page) => {
    // such as `api/kinds/registry.ts`, and not `api/kinds/<group>/`
    const named = [...read(page).matchAll(/`([\w.-]+\/[\w./-]*)`/g)]
      .map(([, name]) => name.replace(/\/$/, ""))
      .filter((name) => top.has(name.split("/")[0]));
    expect(named.length).toBeGreaterThan(0);
    expect(named.filter((name) => !files.some((file) => file === name || file.startsWith(`${name}/`)))).toEqual([]);
  });
});
