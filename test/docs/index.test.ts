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

/** The anchor that GitHub generates for a heading. */
const anchorOf = (title: string): string =>
  title
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, "")
    .replace(/\s/g, "-");

/** A page without its code blocks, in which `#` begins no heading. */
const proseOf = (page: string): string => read(page).replace(/^(`{3,}).*?^\1$/gms, "");
const headingsOf = (page: string): string[] =>
  [...proseOf(page).matchAll(/^#+ (.+)$/gm)].map(([, title]) => anchorOf(title));
const sectionsOf = (page: string): string[] => [...proseOf(page).matchAll(/^## (.+)$/gm)].map(([, title]) => title);

describe("docs/README.md", () => {
  it("links to every page of the manual, and to every example", () => {
    const listed = new Set(linksOf("docs/README.md"));
    const expected = pages.filter((page) => /^(docs|examples|languages)\//.test(page) && page !== "docs/README.md");
    expect(expected.filter((page) => !listed.has(page))).toEqual([]);
  });

  it("leads to every other page", () => {
    const reached = new Set(["docs/README.md"]);
    for (const page of reached) {
      for (const link of linksOf(page)) {
        const [target] = link.split("#");
        if (pages.includes(target)) reached.add(target);
      }
    }
    expect(pages.filter((page) => page !== "README.md" && !reached.has(page))).toEqual([]);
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

describe("the manual", () => {
  const GENERATED = /\/(commands|library|findings|feature-gates)\.md$/;
  const handWritten = pages.filter(
    (page) => page.startsWith("docs/") && page !== "docs/README.md" && !GENERATED.test(page),
  );

  const CONTENTS = /^\*\*On this page:\*\*.*?(?=\n\n)/ms;
  const needsContents = (page: string): boolean => read(page).split(/\s+/).length > 1000 || CONTENTS.test(read(page));
  it.each([...handWritten, "SECURITY.md", "examples/tutorials/README.md"].filter(needsContents))(
    "lists the sections of %s",
    (page) => {
      const links = sectionsOf(page).map((title) => `[${title}](#${anchorOf(title)})`);
      expect(CONTENTS.exec(read(page))?.[0].replaceAll("\n", " ")).toBe(`**On this page:** ${links.join(" · ")}`);
    },
  );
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
  const folderPages = files.filter((file) =>
    /^(?!docs|examples|languages|scripts|test\/.*\/|labs\/lessons).*\/README\.md$/.test(file),
  );
  it.each(["ARCHITECTURE.md", "CONTRIBUTING.md", "docs/contributing/one-apply.md", ...folderPages])(
    "named in %s exist",
    (page) => {
      // such as `api/kinds/registry.ts`, and not `api/kinds/<group>/`
      const named = [...read(page).matchAll(/`([\w.-]+\/[\w./-]*)`/g)]
        .map(([, name]) => name.replace(/\/$/, ""))
        .filter((name) => top.has(name.split("/")[0]) || /\.tsx?$/.test(name));
      // A folder's page may leave out the beginning of a path in that folder.
      const folder = page.slice(0, page.indexOf("/") + 1);
      const isNamed = (file: string, name: string): boolean =>
        `${file}/`.startsWith(`${name}/`) || (file.startsWith(folder) && `${file}/`.includes(`/${name}/`));
      expect(named.length).toBeGreaterThan(0);
      expect(named.filter((name) => !files.some((file) => isNamed(file, name)))).toEqual([]);
    },
  );
});
