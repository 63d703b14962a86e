import { expect, it } from "vitest";
import { projectFiles, read } from "./files.js";

it("exports no variable that can change, because other chunks of the bundle would keep its first value", () => {
  const sources = projectFiles().filter((file) => file.endsWith(".ts") && !file.startsWith("test/"));
  expect(sources.filter((file) => /^export (let|var) /m.test(read(file)))).toEqual([]);
});
