import { describe, expect, it } from "vitest";
import { read } from "../repository/files.js";
import { blocksOf } from "./commands/markdown.js";

const EXAMPLE = "examples/failover/leader.images.test.ts";

describe("docs/faults.md", () => {
  // The guide's code needs real images, so it is run only as the example.
  it(`shows excerpts of ${EXAMPLE} in its TypeScript blocks`, () => {
    const excerpts = blocksOf(read("docs/faults.md"))
      .filter(({ info }) => info === "ts")
      .map(({ lines }) => lines.join("\n"));
    expect(excerpts.length).toBeGreaterThan(0);
    for (const excerpt of excerpts) expect(read(EXAMPLE)).toContain(excerpt);
  });
});
