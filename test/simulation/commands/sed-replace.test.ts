import { describe, expect, it } from "vitest";
import { Regex } from "../../../simulation/lib/regex/index.js";
import { replace } from "../../../simulation/lib/regex/replace.js";

describe("sed: substitution", () => {
  it.each([
    ["0*", 1, true, { text: "-8-8-", count: 3 }],
    ["0*", 2, true, { text: "8-8-", count: 2 }],
    ["0*", 3, false, { text: "808-", count: 1 }],
    ["0*", 4, false, undefined],
    ["$", 1, true, { text: "8080-", count: 1 }],
  ])("replaces %s from match %i (global: %s)", (source, nth, isGlobal, expected) =>
    expect(replace("8080", new Regex(source), { parts: ["-"], nth, isGlobal })).toEqual(expected),
  );
});
