import { existsSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { SYSTEM_TESTS } from "../../vitest.config.js";
import { ROOT } from "./files.js";

// Vitest ignores a path that matches nothing, so a renamed file would move to `npm test` unnoticed
it("lists only existing files in SYSTEM_TESTS", () => {
  expect(SYSTEM_TESTS.filter((file) => !existsSync(path.join(ROOT, file)))).toEqual([]);
});
