import { describe, expect, it } from "vitest";
import { formatHumanSize } from "../../../../simulation/lib/text/sizes.js";

describe("formatHumanSize", () => {
  it.each([
    [1023.9, "1023"],
    [1075, "1.0K"],
    [1076, "1.1K"],
    [1280, "1.3K"],
    [2047, "2.0K"],
    [1024 ** 2 - 1, "1024.0K"],
    [1076 * 1024 - 1, "1.0M"],
    [3 * 1024 ** 6, "3.0E"],
  ])("formats %d as %s", (bytes, text) => expect(formatHumanSize(bytes)).toBe(text));
});
