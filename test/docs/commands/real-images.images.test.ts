import { symlinkSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { ROOT, read } from "../../repository/files.js";
import { installedProject, VITEST } from "../../testing/runners/project.js";
import { marked } from "./markdown.js";
import { followExample } from "./terminals.js";

describe("the examples of real images", { timeout: 600_000 }, () => {
  const project = installedProject();

  it.each(["docs/real-images.md", "examples/real-images/README.md"])("has working commands in %s", (document) =>
    followExample(read(document), "real-image"),
  );

  it("forks PostgreSQL for each test", () => {
    symlinkSync(`${ROOT}/node_modules/pg`, `${project.folder}/node_modules/pg`);
    const code = marked(read("docs/real-images.md"), "js vitest") ?? "";
    expect(project.run("db.test.mjs", code, ...VITEST)).toMatch(/Tests +2 passed/);
  });

  it("passes the README's test with the real Redis", () => {
    const withRealRedis = `import { test as base } from "mockube/vitest";
      const test = base.extend({ clusterOptions: { realImages: ["redis"] } });`;
    const code = marked(read("README.md"), "js vitest")?.replace(/^import \{ test \}.*/, withRealRedis) ?? "";
    expect(code).toContain("realImages");
    const args = [...VITEST.slice(0, 2), "--testTimeout=120000", "--hookTimeout=120000", "--expect.poll.timeout=60000"];
    expect(project.run("cache.test.mjs", code, ...args)).toMatch(/Tests +1 passed/);
  });
});
