import { Command, Option } from "commander";
import { integerParser, parseHost } from "../../flags/common.js";
import { languageOption } from "../../flags/language.js";
import { addTargetFlags, type ListFlags, type TargetFlags } from "../../selection/target.js";
import type { CourseFlags } from "./course.js";
import { labsOption } from "./labs-option.js";
import type { StartFlags } from "./start.js";
import type { LabTestFlags } from "./test.js";

const loadActions = () => import("./actions.js");

const EXAMPLES = `
Examples:
  $ mockube lab list
  $ mockube lab start deployment-or-statefulset
  $ mockube lab check
  $ mockube lab next
`;

/** Defines a subcommand that acts on the running lab. */
const sessionCommand = (
  name: "check" | "hint" | "solution" | "next" | "reset" | "finish",
  description: string,
): Command =>
  addTargetFlags(new Command(name).description(description)).action(
    async (flags: TargetFlags & { readonly anyway?: boolean }, self: Command) => {
      const { connectToLab, ...actions } = await loadActions();
      await actions[name](await connectToLab(flags, self), flags);
    },
  );

const listCommand = (): Command =>
  new Command("list")
    .description("list the available labs")
    .addOption(languageOption())
    .option("--json", "print the list as JSON")
    .action(async ({ language, json }: StartFlags & ListFlags) => (await loadActions()).listLabs(language, json));

const startCommand = (): Command =>
  new Command("start")
    .description("start a cluster and a shell for a lab. Exit with Ctrl-D, and run it again to resume")
    .argument("<lab>", "a name from `mockube lab list`, or a lab folder")
    .argument("[command...]", "command to run instead of your shell; put it after --")
    .option("--again", "discard your progress and start over")
    .option("--state <dir>", "state folder of the lab (default: a folder in ~/.mockube/labs)")
    .addOption(
      new Option("--page-port <port>", "port of the web UI (default: 6480, or a free port)").argParser(
        integerParser(65535),
      ),
    )
    .addOption(languageOption())
    .action(async (name: string, argv: string[], flags: StartFlags, self: Command) =>
      (await import("./start.js")).startLab(name, argv, {
        ...flags,
        isLanguageChosen: self.getOptionValueSource("language") === "cli",
      }),
    );

const stepCommand = (): Command =>
  addTargetFlags(
    new Command("step").description("go to any task of an exam").argument("<number>", "task number"),
  ).action(async (task: string, flags: TargetFlags, self: Command) => {
    const { connectToLab, goToStep } = await loadActions();
    await goToStep(await connectToLab(flags, self), { number: Number(task) });
  });

const newLabCommand = (): Command =>
  new Command("new")
    .description("for authors: create a small lab to use as a template")
    .argument("<folder>", "folder to create; it must not exist")
    .action(async (folder: string) => (await loadActions()).newLab(folder));

const importCommand = (): Command =>
  new Command("import")
    .description(
      "for authors: create labs from Killercoda scenarios, and list their downloads, missing commands and placeholder images",
    )
    .argument("<folder>", "a scenario's folder, which has index.json, or a repository of scenarios")
    .argument("[lab]", "folder to create; it must not exist (default: the first folder's name, followed by -lab)")
    .addOption(languageOption())
    .action(async (source: string, target: string | undefined, { language }: StartFlags) =>
      (await import("./import.js")).importLab(source, target, language),
    );

const testCommand = (): Command =>
  new Command("test")
    .description(
      "for authors: run every step of labs, alone and as in a class. Each check must fail before the solution and after near misses, and pass after correct answers",
    )
    .argument("[lab...]", "lab names, lab folders or folders of labs (default: all built-in labs)")
    .option(
      "--solutions",
      "test only the solutions, not alternative answers, near misses or half-finished steps. If you name no lab, test only as in a class",
    )
    .option("--no-class", "do not test under the conditions of a class")
    .action(async (names: string[], flags: LabTestFlags) => (await import("./test.js")).testLabs(names, flags));

export const courseCommand = (): Command =>
  new Command("course")
    .summary("take the labs in your browser")
    .description("open the labs in the web UI, with a terminal and an editor. Stop with Ctrl-C")
    .addOption(
      new Option("--host <address>", "address to serve the web UI on, without TLS. Its link opens a shell")
        .argParser(parseHost)
        .default("127.0.0.1"),
    )
    .addOption(
      new Option("--port <port>", "port of the web UI (default: 6480, or a free port)").argParser(integerParser(65535)),
    )
    .addOption(labsOption())
    .option("--no-open", "print the URL without opening a browser")
    .addOption(languageOption())
    .action(async (flags: CourseFlags, self: Command) =>
      (await import("./course.js")).startCourse({
        ...flags,
        isLanguageSet: self.getOptionValueSource("language") === "cli",
      }),
    );

export function labCommand(): Command {
  const command = new Command("lab").description("learn Kubernetes offline, with self-checking exercises");
  const subcommands = [
    listCommand(),
    startCommand(),
    sessionCommand("check", "check the current step, and show what is missing"),
    sessionCommand("hint", "show a hint; repeat for more"),
    sessionCommand("solution", "show the commands that solve the step"),
    sessionCommand("next", "go to the next step").option(
      "--anyway",
      "if the current step is not done, let mockube solve it",
    ),
    sessionCommand("reset", "reset the cluster to the start of the step"),
    stepCommand(),
    sessionCommand("finish", "finish an exam and show your score"),
    newLabCommand(),
    importCommand(),
    testCommand(),
  ];
  for (const subcommand of subcommands) command.addCommand(subcommand);
  return command.addHelpText("after", EXAMPLES);
}
