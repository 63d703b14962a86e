import { expect, it } from "vitest";
import { limitAnnotations } from "../../../testing/check/annotation-limit.js";

const commands = (severity: string, file: string, length: number): string[] =>
  Array.from({ length }, (_, i) => `::${severity} file=${file}::${i}`);

it("keeps ten annotations of each severity", () => {
  const all = [...commands("error", "a", 10), ...commands("warning", "a", 10)];
  expect(limitAnnotations([all])).toEqual(all);
});

it("shows every path, and counts what it leaves out", () => {
  const shown = limitAnnotations([commands("error", "a", 30), commands("error", "b", 1)]);
  expect(shown).toHaveLength(10);
  expect(shown).toContain("::error file=b::0");
  expect(shown.at(-1)).toBe("::error title=More errors::22 more are in the log of this step");
});
