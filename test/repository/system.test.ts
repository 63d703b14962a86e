import { expect, it } from "vitest";
import { SAMPLED_TESTS } from "../../vitest.config.js";
import { importsOf, projectFiles } from "./files.js";

// otherwise, most cases of a file would never run, or all would run twice
it("lists exactly the files that use `sampled` in SAMPLED_TESTS, and none of them is a system test", () => {
  const users = projectFiles("test").filter(
    (file) => file.endsWith(".ts") && importsOf(file).includes("test/support/sampled.ts"),
  );
  expect(new Set(SAMPLED_TESTS)).toEqual(new Set(users));
  expect(users.filter((file) => file.endsWith(".system.test.ts"))).toEqual([]);
});
