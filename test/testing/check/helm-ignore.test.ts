import path from "node:path";
import { expect, it } from "vitest";
import { createHelmIgnoreFilter } from "../../../testing/check/helm-ignore.js";

it.each([
  ["*.img", "data/disk.img", true],
  ["*.img", "disk.image", false],
  ["# *.img\r\n\r\n*.md\r\n", "README.md", true],
  ["/*.md", "README.md", true],
  ["/*.md", "files/README.md", false],
  ["docs/*", "docs/a", true],
  ["docs/*", "files/docs/a", false],
  ["ci/", "ci/", true],
  ["ci/", "ci", false],
  ["*.md\n!NOTES.md", "README.md", false],
])("applies the rules %j to %s", (rules, file, isLeftOut) => {
  const filter = createHelmIgnoreFilter(path.resolve("chart"), rules);
  expect(filter?.(path.resolve("chart", file), file.endsWith("/")) ?? false).toBe(isLeftOut);
});
