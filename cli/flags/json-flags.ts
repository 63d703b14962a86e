import { type Command, Option } from "commander";

/**
 * Lets a command that defines either `--json` or `-o, --output <format>` accept both. The added flag sets the value of
 * the command's own, so the last one on the command line wins.
 */
export function addJsonAlias(command: Command): void {
  const json = command.options.find(({ long }) => long === "--json");
  const output = command.options.find(({ short, long }) => short === "-o" || long === "--output");
  if (json && !output) {
    const alias = new Option("-o, --output <format>", "output format; json is the same as --json");
    if (json.helpGroupHeading) alias.helpGroup(json.helpGroupHeading);
    command
      .addOption(alias.choices(["text", "json"]))
      .on("option:output", (format: string) => command.setOptionValueWithSource("json", format === "json", "cli"));
  } else if (!json && output?.flags.endsWith("<format>")) {
    command
      .option("--json", "the same as -o json")
      .on("option:json", () => command.setOptionValueWithSource("output", "json", "cli"));
  }
}
