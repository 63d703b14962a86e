import { existsSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { filesOf, SYSTEM_TESTS } from "../support/system.js";
import { ROOT } from "./files.js";

describe("system tests", () => {
  it("exist", () => {
    expect(SYSTEM_TESTS.filter((file) => !existsSync(path.join(ROOT, file)))).toEqual([]);
  });
  it("are what `npm test` leaves out", () => {
    expect(filesOf("system", []).include).toEqual(filesOf("usual", ["run"]).exclude);
  });
  it("run with all others in Vitest's own command, and where a path names them", () => {
    expect(filesOf("test", ["run"]).exclude).toEqual([]);
    expect(filesOf("usual", ["run", "test/ships"]).exclude).toEqual([]);
  });
});
