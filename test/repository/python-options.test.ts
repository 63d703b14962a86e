import { expect, it } from "vitest";
import { FAULT_OPTION_TYPES } from "../../server/faults/options.js";
import { read } from "./files.js";

it("declares every fault option in the Python package", () => {
  const declared = read("languages/python/src/pytest_mockube/options.py").match(/(?<=^ {4})\w+(?=: )/gm) ?? [];
  const inCamelCase = declared.map((name) => name.replace(/_(.?)/g, (_, letter) => letter.toUpperCase()));
  expect(inCamelCase.sort()).toEqual([...FAULT_OPTION_TYPES.keys()].sort());
});
