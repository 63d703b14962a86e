import { Command } from "commander";
import { languageOption } from "../language.js";
import { addTargetFlags, type TargetFlags } from "../target.js";
import type { StartFlags } from "./start.js";

const actions = () => import("./actions.js");

const EXAMPLES = `
Examples:
  $ mockube lab list
  $ mockube lab start deployment-or-statefulset
  $ mockube lab check
  $ mockube lab next
`;

/** A command for the lab that has begun in the current cluster. */
const within = (name: "check" | "hint" | "solution" | "next" | "reset" | "finish", description: string): Command =>
  addTargetFlags(new Command(name).description(description)).action(
    async (flags: TargetFlags & { readonly anyway?: boolean }, self: Command) => {
      const { sessionOf, ...all } = await actions();
      await all[name](await sessionOf(flags, self), flags);
    },
  );

export function labCommand(): Command {
  const command = new Command("lab").description("learn Kubernetes in small steps that check themselves, offline");
  const all = [
    new Command("list")
      .description("list the labs")
      .addOption(languageOption())
      .action(async ({ language }: StartFlags) => (await actions()).listLabs(language)),
    new Command("start")
      .description(
        "start a cluster for a lab, and a shell in which to work. Ctrl-D ends both; the next start goes on from there",
      )
      .argument("<lab>", "a name of `mockube lab list`, or the folder of a lab")
      .argument("[command...]", "a command instead of your shell, after --")
      .option("--again", "begin anew")
      .option("--state <dir>", "folder that keeps the lab (default: one in ~/.mockube/labs)")
      .addOption(languageOption())
      .action(async (name: string, words: string[], flags: StartFlags, self: Command) =>
        (await actions()).startLab(name, words, {
          ...flags,
          isLanguageChosen: self.getOptionValueSource("language") === "cli",
        }),
      ),
    within("check", "say whether the step is done, and what is missing"),
    within("hint", "help a little; each call says more"),
    within("solution", "show the commands that solve the step"),
    within("next", "go on to the next step").option(
      "--anyway",
      "also when this one is not done: mockube solves it for you",
    ),
    within("reset", "bring the cluster back to the beginning of the step"),
    addTargetFlags(
      new Command("step").description("go to any task of an exam").argument("<number>", "of the task"),
    ).action(async (number: string, flags: TargetFlags, self: Command) => {
      const { sessionOf, step } = await actions();
      await step(await sessionOf(flags, self), { number: Number(number) });
    }),
    within("finish", "end an exam, and count the points"),
    new Command("new")
      .description("for authors: make a folder with a small lab, to be changed")
      .argument("<folder>", "it must not be there yet")
      .action(async (folder: string) => (await actions()).newLab(folder)),
    new Command("test")
      .description(
        "for authors: play all steps of labs. A check has to fail before the solution and after near misses, and to hold after right answers",
      )
      .argument("[lab...]", "names or folders (default: all of mockube's)")
      .option("--solutions", "only the solutions, without other right answers and near misses")
      .action(async (names: string[], { solutions }: { readonly solutions?: boolean }) =>
        (await actions()).testLabs(names, solutions === true),
      ),
  ];
  for (const one of all) command.addCommand(one);
  return command.addHelpText("after", EXAMPLES);
}
