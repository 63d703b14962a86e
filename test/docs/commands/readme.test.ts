import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { downCommand } from "../../../cli/commands/lifecycle/down.js";
import { upCommand } from "../../../cli/commands/up/command.js";
import { buildOnce, mockube, run } from "../../cli/mockube.js";
import { projectFiles, ROOT, read } from "../../repository/files.js";
import { hasTool } from "../../support/tools.js";
import { installedProject, VITEST } from "../../testing/runners/project.js";
import { blocksOf, marked, normal } from "./markdown.js";
import { DOCUMENTS, shell, tours } from "./tour.js";

tours("readme");

describe("the README's test", () => {
  const project = installedProject();
  it("passes in a project without other files", () => {
    rmSync(path.join(project.folder, "examples"));
    const code = marked(read("README.md"), "js vitest") ?? "";
    expect(project.run("redis.test.mjs", code, ...VITEST)).toMatch(/Tests +1 passed/);
  });
});

describe("README", () => {
  it("has at most 900 words", () => {
    expect(read("README.md").trim().split(/\s+/).length).toBeLessThanOrEqual(900);
  });
  it.skipIf(!hasTool("kubectl"))("quotes the report of its upgrade check", async () => {
    const text = read("README.md");
    const [, ...args] = marked(text, "sh upgrade")!.split(" ");
    const { code, stdout } = await run(args, { cwd: ROOT });
    expect(stdout).toContain(`\n${marked(text, "text finding")}\n`);
    expect(code).toBe(1);
  });
  it("creates the StatefulSet and resolves web-0 without kubectl", async () => {
    const text = read("docs/getting-started.md");
    const [create, resolve] = marked(text, "sh without-kubectl")!.replaceAll("mockube ", "").split("\n");
    const home = mkdtempSync(path.join(os.tmpdir(), "mockube-readme-"));
    const surroundings = { cwd: ROOT, env: { HOME: home } };
    const cluster = mockube(["up", "--port", "0", "--dns-port", "0"], surroundings);
    try {
      await cluster.shows(/export KUBECONFIG=/);
      expect(await run(create.split(" "), surroundings)).toMatchObject({ code: 0, stderr: "" });
      await expect
        .poll(async () => (await run(resolve.split(" "), surroundings)).stdout, { interval: 300 })
        .toMatch(/^answer +web-0\.nginx\.default\.svc\.cluster\.local\. 5 IN A 10\./m);
    } finally {
      cluster.kill("SIGINT");
      await cluster.ended;
      rmSync(home, { recursive: true, force: true });
    }
  });
  const programs = DOCUMENTS.flatMap((document) => {
    const blocks = blocksOf(read(document));
    return blocks.flatMap(({ info, lines }, at) =>
      info === "js run" ? [{ document, code: lines.join("\n"), output: blocks[at + 1].lines }] : [],
    );
  });
  it.for(programs)("runs the example program in $document", async ({ code, output: shown }, { skip }) => {
    skip(code.includes("kubectl ") && !hasTool("kubectl"));
    const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-library-"));
    try {
      // installed, as a dependent would have it: the package with what was just built
      const home = path.join(folder, "node_modules/mockube");
      mkdirSync(home, { recursive: true });
      writeFileSync(path.join(home, "package.json"), readFileSync(path.join(ROOT, "package.json")));
      cpSync(path.join(buildOnce(), "../dist"), path.join(home, "dist"), { recursive: true });
      writeFileSync(path.join(folder, "example.mjs"), code);
      const output = await shell(`node "${path.join(folder, "example.mjs")}"`, process.env);
      expect(output).toEqual(shown.map(normal));
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
  it("describes every flag of `mockube up`, and the page on clusters names only existing ones", () => {
    const options = upCommand().options.filter(({ hidden }) => !hidden);
    expect(options.length).toBeGreaterThan(8);
    expect(options.filter(({ description }) => !description)).toEqual([]);
    const named = read("docs/clusters.md").match(/(?<=`)--[a-z-]+/g) ?? [];
    expect(named).toContain("--name");
    const known = [...upCommand().options, ...downCommand().options].map(({ long }) => long);
    expect(named.filter((flag) => !known.includes(flag))).toEqual([]);
  });
  const files = projectFiles();
  it.each(DOCUMENTS)("has no broken links in %s", (document) => {
    const broken = [...read(document).matchAll(/\]\((?!https?:|#)([^)#]+)/g)]
      .map((m) => path.posix.normalize(path.posix.join(path.posix.dirname(document), m[1])))
      .filter(
        (target) => !files.some((f) => f === target || f.startsWith(target.endsWith("/") ? target : `${target}/`)),
      );
    expect(broken).toEqual([]);
  });
});
