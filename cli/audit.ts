import { type Command, Option } from "commander";
import { integerParser } from "./flags.js";

const count = integerParser(1_000_000);

export const addAuditFlags = (command: Command): Command =>
  command
    .optionsGroup("Audit log:")
    .option("--audit-log-path <file>", "log API requests to this file as JSON lines; - means stdout")
    .option(
      "--audit-policy-file <file>",
      "audit policy that selects requests and their level of detail (default: the metadata of every request)",
    )
    .addOption(new Option("--audit-log-format <format>").choices(["json", "legacy"]).default("json").hideHelp())
    .addOption(new Option("--audit-log-mode <mode>").choices(["batch", "blocking"]).default("batch").hideHelp())
    .addOption(new Option("--audit-log-maxsize <megabytes>").argParser(count).default(100).hideHelp())
    .addOption(new Option("--audit-log-maxbackup <files>").argParser(count).default(100).hideHelp())
    .addOption(new Option("--audit-log-maxage <days>").argParser(count).default(366).hideHelp());
