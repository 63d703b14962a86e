import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, describe, expect, it } from "vitest";
import { buildOnce } from "../support/build.js";
import { projectFiles, ROOT, read } from "./files.js";

const { shipped } = await import(pathToFileURL(path.join(ROOT, "scripts/release/npm.mjs")).href);

const manifest = JSON.parse(read("package.json"));
const BUILT_FILES = ["dist/bundle/mockube.cjs", "dist/bundle/0123456789abcdef.cache", "dist/node-version"];
const ours: readonly string[] = shipped([...projectFiles(), ...BUILT_FILES], manifest);
/** Of what stays out, one file of each folder and type: npm compares every name with every pattern. */
const others = new Map(
  projectFiles().flatMap((file) => (ours.includes(file) ? [] : [[path.dirname(file) + path.extname(file), file]])),
);
let packed: readonly string[];
let built: string;
beforeAll(() => {
  built = path.join(buildOnce(), "dist");
  // npm compresses all files to list them, so it gets empty ones
  const empty = mkdtempSync(path.join(tmpdir(), "mockube-ships-"));
  try {
    for (const file of [...ours, ...others.values(), ...BUILT_FILES, "package.json"]) {
      mkdirSync(path.join(empty, path.dirname(file)), { recursive: true });
      writeFileSync(path.join(empty, file), "");
    }
    // npm 10 runs `prepare` despite --ignore-scripts
    writeFileSync(path.join(empty, "package.json"), JSON.stringify({ ...manifest, scripts: {} }));
    const output = execFileSync("npm", ["pack", "--dry-run", "--json", "--ignore-scripts"], {
      cwd: empty,
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    });
    // npm 12 prints an object keyed by package name, and earlier versions an array
    const [{ files }] = Object.values<{ files: { path: string }[] }>(JSON.parse(output));
    packed = files.map((file) => file.path);
  } finally {
    rmSync(empty, { recursive: true, force: true });
  }
});

/** What a page links to within the project. */
const linksOf = (page: string): string[] =>
  [...read(page).matchAll(/\]\(([^)#\s]+)/g)]
    .map(([, to]) => to)
    .filter((to) => !/^\w+:/.test(to))
    .map((to) => path.posix.join(path.posix.dirname(page), to).replace(/\/$/, ""));

/** The pages for contributors, which only a clone has. */
const CONTRIBUTOR_PAGE =
  /^(ARCHITECTURE\.md$|CONTRIBUTING\.md$|docs\/contributing\/|(?!docs\/|examples\/|languages\/|labs\/lessons\/).+\/.+\.md$)/;

describe("the package", () => {
  it("contains the same files as npm pack", () => {
    expect(["package.json", ...ours].sort()).toEqual([...packed].sort());
  });
  it("leaves out the code cache, which suits only the Node that built it", () => {
    expect(packed.filter((file) => file.startsWith("dist/"))).toEqual(["dist/bundle/mockube.cjs"]);
  });
  it("leaves out the pages for contributors", () => {
    expect(packed.filter((file) => CONTRIBUTOR_PAGE.test(file))).toEqual([]);
  });
  it("has every other page and example that one of its pages links to", () => {
    const pages = packed.filter((file) => file.endsWith(".md"));
    expect(pages).toEqual(expect.arrayContaining(["README.md", "docs/clusters.md"]));
    const missing = pages.flatMap((page) =>
      linksOf(page).flatMap((to) =>
        CONTRIBUTOR_PAGE.test(to) || packed.some((file) => file === to || file.startsWith(`${to}/`))
          ? []
          : `${page} -> ${to}`,
      ),
    );
    expect(missing).toEqual([]);
  });
  it("lists every dependency in its SBOM and third-party licences", () => {
    const at = (file: string): string => readFileSync(path.join(built, file), "utf8");
    const { components } = JSON.parse(at("bom.json")) as {
      components: { name: string; version: string; licenses: object[] }[];
    };
    const licences = at("THIRD-PARTY-LICENSES.txt");
    const { dependencies, optionalDependencies } = manifest as Record<string, Record<string, string>>;
    const known = new Map(components.map(({ name, version }) => [name, version]));
    for (const [name, version] of Object.entries({ ...dependencies, ...optionalDependencies })) {
      expect(known.get(name), name).toBe(version);
      expect(licences).toContain(`${name} ${version} (`);
    }
    for (const { name, licenses } of components) expect(licenses, name).toHaveLength(1);
  });
});
