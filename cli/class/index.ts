import path from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { PACES } from "../../cluster/options/index.js";
import { DEFAULT_STATE, host, names, number } from "../flags.js";
import { languageOption } from "../language.js";
import type { ClassFlags } from "./start.js";

const MOST = 200;

function learners(text: string): number {
  const count = number(MOST)(text);
  if (count === 0) throw new InvalidArgumentError("somebody has to learn.");
  return count;
}

export function classCommand(): Command {
  return new Command("class")
    .description(
      "start a cluster and a lab for each learner, with a page for each and a board for the teacher. Ctrl-C ends it; the next start goes on from there",
    )
    .addOption(
      new Option("--learners <count>", `how many learn, up to ${MOST}`)
        .argParser(learners)
        .conflicts(["names", "namesFile"]),
    )
    .addOption(
      new Option("--names <names>", "who learns, with commas between them").argParser(names).conflicts("namesFile"),
    )
    .option(
      "--names-file <file>",
      "the same from a file: one name a line, or a table that a spreadsheet has saved as .csv",
    )
    .option("--lab <lab>", "a name of `mockube lab list`, or the folder of a lab (default: the first for beginners)")
    .option("--again", "begin the lab anew, or another one. What learners have done is gone; their links go on working")
    .addOption(
      new Option("--host <address>", "address or name by which learners reach this machine")
        .argParser(host)
        .default("127.0.0.1"),
    )
    .addOption(
      new Option("--port <port>", "port of the pages; the clusters take those after it (default: 6500)").argParser(
        number(65535),
      ),
    )
    .option("--state <dir>", "folder that keeps the class", path.join(DEFAULT_STATE, "class"))
    .addOption(languageOption())
    .addOption(new Option("--pace <name>", "how long simulated steps take").choices([...PACES]).default("brisk"))
    .addHelpText(
      "after",
      `
Examples:
  $ mockube class --learners 30 --host 192.168.1.20
  $ mockube class --names ana,ben --lab statefulset
  $ mockube class                                      the same class as last time
`,
    )
    .action(async (flags: ClassFlags) => (await import("./start.js")).startClass(flags));
}
