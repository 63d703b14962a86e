import { describe, expect, it } from "vitest";
import { read } from "../repository/files.js";
import { blocksOf } from "./commands/markdown.js";

const EXAMPLE = "examples/failover/leader.images.test.ts";

describe("docs/failover.md", () => {
  // The guide's code needs real images, so it is run only as the example.
  it(`shows ${EXAMPLE} in its TypeScript blocks`, () => {
    const excerpts = blocksOf(read("docs/failover.md"))
      .filter(({ info }) => info === "ts")
      .map(({ lines }) => lines.join("\n"));
    expect(excerpts.join("\n\n")).toBe(read(EXAMPLE).trimEnd());
  });
});
