import path from "node:path";
import { describe, expect, it } from "vitest";
import { askedFor, testsNear } from "../support/near.js";
import { ROOT } from "./files.js";

describe("tests of what has changed", () => {
  it("are those that import it, and not all that have a cluster", () => {
    const near = testsNear(ROOT, new Set([path.join(ROOT, "controllers/statefulset/plan.ts")]));
    expect(near).toContain("test/controllers/statefulset/plan.test.ts");
    expect(near.filter((test) => /acceptance|wire|cli/.test(test))).toEqual([]);
  });
  it("are the nearest ones where no test imports it within two steps", () => {
    const near = testsNear(ROOT, new Set([path.join(ROOT, "cel/recovery.ts")]));
    expect(near).toContain("test/cel/compile.test.ts");
    expect(near.filter((test) => /acceptance|wire/.test(test))).toEqual([]);
  });
  it("are none for a file that nothing imports", () => {
    expect(testsNear(ROOT, new Set([path.join(ROOT, "LICENSE")]))).toEqual([]);
  });
  it("are the test itself where that has changed", () => {
    expect(testsNear(ROOT, new Set([import.meta.filename]))).toEqual(["test/presubmit/near.test.ts"]);
  });
  it("are chosen only where somebody asks for them", () => {
    expect(askedFor(ROOT, ["run"])).toBeUndefined();
    expect(askedFor(ROOT, ["run", "--changed=HEAD"])).toEqual(askedFor(ROOT, ["run", "--changed"]));
  });
});
