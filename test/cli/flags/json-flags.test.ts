import { expect, it } from "vitest";
import { commandsFor, flattenCommands } from "../../../cli/program.js";

it.each([
  ["up -o json", { json: true }],
  ["status --output=json", { json: true }],
  ["list --json -o text", { json: false }],
  ["why --json", { output: "json" }],
  ["requests --json", { output: "json" }],
])("parses mockube %s", async (line, expected) => {
  const [name, ...args] = line.split(" ");
  const [command] = await commandsFor(name);
  command.parseOptions(args);
  expect(command.opts()).toMatchObject(expected);
});

it("offers --json and -o together, unless -o names a file", async () => {
  for (const command of (await commandsFor()).flatMap(flattenCommands)) {
    const flags = command.options.map((option) => option.flags);
    expect(flags.includes("--json"), command.name()).toBe(flags.includes("-o, --output <format>"));
  }
});
