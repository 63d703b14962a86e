import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";

const css = readFileSync(new URL("../../ui/styles/index.css", import.meta.url), "utf8");
/** The light and dark value of each colour, by name. */
const colours = new Map(
  [...css.matchAll(/--([\w-]+): light-dark\((#\w{6}), (#\w{6})\)/g)].map(([, name = "", light = "", dark = ""]) => [
    name,
    [light, dark],
  ]),
);

/** Source: WCAG 2.2, "relative luminance" and "contrast ratio". */
function luminance(colour: string): number {
  const [r = 0, g = 0, b = 0] = [1, 3, 5].map((at) => {
    const part = Number.parseInt(colour.slice(at, at + 2), 16) / 255;
    return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * r + 0.7152 * g + 0.0722 * b;
}
const contrast = (a: string, b: string): number => {
  const [light = 0, dark = 0] = [luminance(a), luminance(b)].sort((x, y) => y - x);
  return (light + 0.05) / (dark + 0.05);
};

describe("the colour scheme", () => {
  const texts = ["text", "quiet", "accent", "ready", "starting", "failing", "leaving"];
  it.each(texts.flatMap((text) => ["ground", "paper"].map((behind) => [text, behind])))(
    "meets WCAG AA contrast for --%s on --%s in both themes",
    (text, behind) => {
      for (const theme of [0, 1])
        expect(contrast(colours.get(text)?.[theme] ?? "", colours.get(behind)?.[theme] ?? "")).toBeGreaterThanOrEqual(
          4.5,
        );
    },
  );
  it("meets WCAG AA contrast for the primary button", () => {
    for (const theme of [0, 1])
      expect(
        contrast(colours.get("on-accent")?.[theme] ?? "", colours.get("accent")?.[theme] ?? ""),
      ).toBeGreaterThanOrEqual(4.5);
  });
});
