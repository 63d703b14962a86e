/** Implements the `mockube lab` subcommands. Loaded on demand, to keep other commands fast. */

import type { Command } from "commander";
import { MOCKUBE_ENTRY_NAME } from "../../../client/kubeconfig/render.js";
import { connect } from "../../../client/remote/cluster-api.js";
import { UserError } from "../../../host/user-error.js";
import { readCatalog } from "../../../labs/definition/catalog.js";
import { textsAt, textsInLanguage } from "../../../labs/definition/format.js";
import { createLab } from "../../../labs/definition/new.js";
import { describeOtherNamespace } from "../../../labs/engine/context-namespace.js";
import {
  checkStep,
  finishExam,
  goToTask,
  hasPassedAll,
  isAtEnd,
  loadSession,
  nextHint,
  nextStep,
  nextUnfinishedLab,
  restartStep,
  solutions,
  solveStep,
} from "../../../labs/engine/course.js";
import { isLabDone } from "../../../labs/engine/done.js";
import { describeFailures } from "../../../labs/engine/evidence.js";
import { currentStep, type LabSession } from "../../../labs/engine/session.js";
import { recordMissingOwners } from "../../../labs/engine/state-folder.js";
import { phrasesFor } from "../../../labs/text/phrases.js";
import { quoteForHostShell } from "../../../testing/process/shell-quote.js";
import { formatCodeBlock, renderMarkdown } from "../../output/markdown.js";
import { bold, print, printJson, warn } from "../../output/print.js";
import { resolveKubeconfig, type TargetFlags } from "../../selection/target.js";
import { failureText, formatLabTable, lastTaskText, recapText, resultText, stepText } from "./text.js";

export async function listLabs(language: string, asJson = false): Promise<void> {
  const { labs, problems } = await readCatalog();
  warn(...problems.flat());
  await recordMissingOwners();
  if (asJson) {
    const rows = labs.map((lab) => {
      const { name, level, minutes } = lab;
      return { name, title: textsInLanguage(lab, language).title, level, minutes, done: isLabDone(lab) };
    });
    return printJson(JSON.stringify(rows));
  }
  print(...formatLabTable(labs, language, isLabDone));
  const next = labs.find((lab) => !isLabDone(lab));
  if (next) print("", `next: mockube lab start ${next.name}`);
}

/** Connects to the lab that is running in the current kubeconfig's cluster. */
export async function connectToLab(flags: TargetFlags, command: Command): Promise<LabSession> {
  const files = resolveKubeconfig(command, flags);
  const current = await connect(files);
  // The learner may have switched to a user with few rights.
  const admin = await connect(files, false, MOCKUBE_ENTRY_NAME).catch(() => current);
  const api = admin.access.url === current.access.url ? admin : current;
  return loadSession(api, { ...process.env, KUBECONFIG: files.join(":") });
}

/**
 * Checks the step, and prints either its failures or the solution's explanation. Throws a UserError if the step is not
 * done.
 */
async function requireStepDone(session: LabSession): Promise<void> {
  const failures = await checkStep(session);
  for (const message of await describeFailures(session, failures)) print(...failureText(message));
  if (failures.length === 0) return print(...whyText(session));
  const otherNamespace = await describeOtherNamespace(session);
  if (otherNamespace) print(...renderMarkdown(otherNamespace));
  throw new UserError(phrasesFor(session.progress).notDone);
}

export async function check(session: LabSession): Promise<void> {
  await requireStepDone(session);
  const { lab, progress } = session;
  const isLastStep = !lab.exam && progress.step === lab.steps.length - 1;
  if (isLastStep) print(`✓ ${phrasesFor(progress).done}`, ...recapText(lab, progress, await nextUnfinishedLab(lab)));
  else print(...renderMarkdown(`✓ ${phrasesFor(progress).goOn}`));
}

/** Formats the explanation of the current step's solution. */
function whyText({ lab, progress }: LabSession): readonly string[] {
  const { why } = textsAt(lab, progress) ?? {};
  return why ? renderMarkdown(why) : [];
}

/** Prints the current step, or the closing text if the lab is finished. */
async function printStep(session: LabSession): Promise<void> {
  const { lab, progress } = session;
  const isFinished = !currentStep(session);
  const nextLab = isFinished ? await nextUnfinishedLab(lab) : undefined;
  print(...stepText(lab, progress, nextLab));
}

export async function hint(session: LabSession): Promise<void> {
  const { text, isLast } = await nextHint(session, { withFolds: true });
  const offersSolution = isLast && currentStep(session)?.solution;
  print(...renderMarkdown(text), ...(offersSolution ? renderMarkdown(phrasesFor(session.progress).lastHint) : []));
}

async function solve(session: LabSession): Promise<LabSession> {
  const { solved: solvedSession, executedCommands: commands } = await solveStep(session);
  const commandLines = commands ? [phrasesFor(session.progress).solvedBy, ...formatCodeBlock(commands)] : [];
  print(...commandLines, ...whyText(solvedSession));
  return solvedSession;
}

export async function next(session: LabSession, { anyway }: { readonly anyway?: boolean }): Promise<void> {
  const { lab, progress } = session;
  if (lab.exam && isAtEnd(session)) return print(...lastTaskText(lab, progress));
  if (lab.exam || hasPassedAll(session)) return printStep(await nextStep(session));

  // With `--anyway`, mockube solves the step instead of checking it.
  let completedSession = session;
  if (anyway) completedSession = await solve(session);
  else await requireStepDone(session);
  print(`✓ ${phrasesFor(progress).done}`);
  return printStep(await nextStep(completedSession));
}

export async function goToStep(session: LabSession, { number }: { readonly number: number }): Promise<void> {
  await printStep(await goToTask(session, number));
}

export async function solution(session: LabSession): Promise<void> {
  for (const { title, commands, note } of await solutions(session)) {
    const heading = session.lab.exam ? ["", bold(title)] : [];
    print(...heading, ...formatCodeBlock(commands), ...(note ? renderMarkdown(note) : []));
  }
}

export async function finish(session: LabSession): Promise<void> {
  print(...resultText(session.lab, session.progress, await finishExam(session)));
}

export async function reset(session: LabSession): Promise<void> {
  const restarted = await restartStep(session);
  // Skip the notice for an exam task with its own namespace, because resetting it does not affect other containers.
  print(...(currentStep(restarted)?.namespace ? [] : renderMarkdown(phrasesFor(restarted.progress).isReset)));
  await printStep(restarted);
}

export async function newLab(folder: string): Promise<void> {
  await createLab(folder);
  // Without a slash, the name could mean a built-in lab.
  const argument = quoteForHostShell(folder.includes("/") ? folder : `./${folder}`);
  print(
    `Created a starter lab in ${folder}. Edit it, then run \`mockube lab test ${argument}\` and \`mockube lab start ${argument}\``,
  );
}
