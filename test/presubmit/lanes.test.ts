import { describe, expect, it } from "vitest";
import { nextFor, slowestFirst } from "../support/lanes.js";

describe("which worker runs which file", () => {
  const [docs, why, labs, pods] = ["readme/docs", "cli/why", "cli/lab/labs", "kinds/pods"].map((name) => `/repo/test/${name}.test.ts`);

  it("slow files begin first", () => {
    expect(slowestFirst([pods, labs, why, docs], String)).toEqual([docs, why, labs, pods]);
  });
  it("a worker takes the first file of its lane", () => {
    expect(nextFor("clusters", [docs, why, labs, pods])).toBe(2);
    expect(nextFor("programs", [labs, pods, why])).toBe(2);
  });
  it("a worker helps the other lane when its own has no file left", () => {
    expect(nextFor("programs", [labs, pods])).toBe(0);
    expect(nextFor("clusters", [docs, why])).toBe(0);
  });
});
