import { type Command, Option } from "commander";
import { number } from "./flags.js";

const count = number(1_000_000);

export const addAuditFlags = (command: Command): Command =>
  command
    .option(
      "--audit-log-path <file>",
      "write all requests to the API into this file, one JSON line each; - means standard output",
    )
    .option(
      "--audit-policy-file <file>",
      "which requests are written, and how much of them (default: the metadata of all)",
    )
    .addOption(new Option("--audit-log-format <format>").choices(["json", "legacy"]).default("json").hideHelp())
    .addOption(new Option("--audit-log-mode <mode>").choices(["batch", "blocking"]).default("batch").hideHelp())
    .addOption(new Option("--audit-log-maxsize <megabytes>").argParser(count).default(100).hideHelp())
    .addOption(new Option("--audit-log-maxbackup <files>").argParser(count).default(100).hideHelp())
    .addOption(new Option("--audit-log-maxage <days>").argParser(count).default(366).hideHelp());
