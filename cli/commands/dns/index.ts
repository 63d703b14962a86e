import { Command } from "commander";
import { queryCommand } from "./query.js";
import { installCommand, removeCommand } from "./setup.js";

export function dnsCommand(): Command {
  return new Command("dns")
    .description("query cluster DNS, or make this machine use it")
    .addCommand(queryCommand())
    .addCommand(installCommand())
    .addCommand(removeCommand());
}
