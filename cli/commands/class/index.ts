import path from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { isQuantity, quantityValue } from "../../../api/machinery/quantity.js";
import { parseNameList } from "../../../cluster/options/flags/value-types.js";
import { PACES } from "../../../cluster/options/index.js";
import { mockubeHome } from "../../../host/named-clusters.js";
import { integerParser, parseHost } from "../../flags/common.js";
import { languageOption } from "../../flags/language.js";
import { labsOption } from "../lab/labs-option.js";
import type { ClassFlags } from "./start.js";

const MAX_LEARNERS = 200;
const MIN_DISK_LIMIT = 16 * 1024 * 1024;

function parseLearnerCount(text: string): number {
  const count = integerParser(MAX_LEARNERS)(text);
  if (count === 0) throw new InvalidArgumentError("there must be at least one learner.");
  return count;
}

function parseDiskLimit(text: string): number {
  const bytes = isQuantity(text) ? quantityValue(text) : 0;
  if (bytes < MIN_DISK_LIMIT || !Number.isSafeInteger(bytes))
    throw new InvalidArgumentError("it must be a size of at least 16Mi, such as 500Mi or 2Gi.");
  return bytes;
}

function parsePublicUrl(text: string): URL {
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text))
    throw new InvalidArgumentError("it must be a URL, such as https://class.example.org.");
  const url = new URL(text);
  if (url.href !== `${url.origin}/`)
    throw new InvalidArgumentError(`the class must be at the root of its host, as in ${url.origin}.`);
  return url;
}

export function classCommand(): Command {
  return new Command("class")
    .summary("run a lab for a class, with one cluster per learner")
    .description(
      "start a cluster, a lab and a web UI for each learner, and a progress board for the teacher. Stop with Ctrl-C, and run it again to resume",
    )
    .addOption(
      new Option("--learners <count>", `number of learners, up to ${MAX_LEARNERS}`)
        .argParser(parseLearnerCount)
        .conflicts(["names", "namesFile"]),
    )
    .addOption(
      new Option("--names <names>", "comma-separated learner names").argParser(parseNameList).conflicts("namesFile"),
    )
    .option("--names-file <file>", "read learner names from a file: one per line, or a spreadsheet saved as .csv")
    .addOption(
      new Option(
        "--names-column <columns>",
        "heading or number of the column of --names-file that has the names; several, separated by commas, are joined (default: detected)",
      ).argParser(parseNameList),
    )
    .option(
      "--id-column <column>",
      "heading or number of the column of --names-file that has the student numbers, or none (default: detected)",
    )
    .option("--lab <lab>", "the lab to start with: its name or folder (default: the first of --labs)")
    .addOption(labsOption())
    .option(
      "--again",
      "restart the lab, or switch to another. Running exams are scored and learners' work is deleted, but links and results are kept",
    )
    .option("--withhold", "withhold exams and their solutions until you release them on the board")
    .addOption(
      new Option("--host <address>", "address or host name that learners use to reach this machine")
        .argParser(parseHost)
        .default("127.0.0.1"),
    )
    .addOption(
      new Option("--port <port>", "port of the web UI; the clusters use the following ports (default: 6500)").argParser(
        integerParser(65535),
      ),
    )
    .option(
      "--public-url <url>",
      "URL of an HTTPS proxy in front of the web UI, which the links then use",
      parsePublicUrl,
    )
    .option(
      "--disk-limit <size>",
      "how much the pods of each learner may store, at least 16Mi; the class remembers it (default: 256Mi)",
      parseDiskLimit,
    )
    .option("--state <dir>", "state folder of the class", path.join(mockubeHome(), "class"))
    .addOption(languageOption())
    .addOption(
      new Option("--pace <name>", "how fast simulated pods start and stop").choices([...PACES]).default("brisk"),
    )
    .addHelpText(
      "after",
      `
Examples:
  $ mockube class --learners 30 --host 192.168.1.20
  $ mockube class --names ana,ben --lab statefulset
  $ mockube class   # resume the last class
`,
    )
    .action(async (flags: ClassFlags, self: Command) =>
      (await import("./start.js")).startClass({
        ...flags,
        isLanguageSet: self.getOptionValueSource("language") === "cli",
      }),
    );
}
