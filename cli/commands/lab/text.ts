/** Formats labs for the terminal. */

import { type Lab, textsAt, textsInLanguage } from "../../../labs/definition/format.js";
import { replaceFolds } from "../../../labs/definition/markup.js";
import { minutesLeft } from "../../../labs/engine/exam.js";
import type { Progress } from "../../../labs/engine/progress.js";
import { restartCommand } from "../../../labs/engine/restart-command.js";
import { type LabPhrases, phrasesFor } from "../../../labs/text/phrases.js";
import type { CheckMessage, ExamSummary } from "../../../ui/protocol/lab.js";
import { renderMarkdown } from "../../output/markdown.js";
import { bold, cyan, dim, green, linesOf, red } from "../../output/print.js";
import { isOnCoursePage } from "./nesting.js";

const COMMANDS = "mockube lab check | hint | solution | next | reset";
const COMMANDS_IN_EXAM = "mockube lab next | step NUMBER | reset | finish";
const COMMANDS_AFTER_EXAM = "mockube lab next | step NUMBER | check | hint | solution | reset | finish";

/** Formats the end of a finished lab: its steps, and what to do next. */
export function recapText(lab: Lab, progress: Progress, nextLab?: Lab): readonly string[] {
  const phrases = phrasesFor(progress);
  const { title, steps } = textsInLanguage(lab, progress.language);
  const next = nextLab
    ? renderMarkdown(phrases.nextLab(nextLab.name, textsInLanguage(nextLab, progress.language).title))
    : [];
  return [
    "",
    `${green("✓")} ${phrases.allDone}: ${bold(title)}`,
    ...steps.map((step, i) => `  ${i + 1}. ${step.title}`),
    "",
    ...(isOnCoursePage()
      ? [phrases.goOnInCourse]
      : [...next, ...renderMarkdown(phrases.again(restartCommand(lab, progress)))]),
  ];
}

/** Formats the current step. `nextLab` is suggested after the last step. */
export function stepText(lab: Lab, progress: Progress, nextLab?: Lab): readonly string[] {
  const texts = textsAt(lab, progress);
  const phrases = phrasesFor(progress);
  if (!texts) return recapText(lab, progress, nextLab);

  const isFinished = progress.finished > 0;
  let position = `${progress.step + 1}/${lab.steps.length}`;
  let commands = COMMANDS;
  if (lab.exam) {
    position += isFinished ? `, ${phrases.isOver}` : `, ${minutesLeft(lab, progress)} min`;
    commands = isFinished ? COMMANDS_AFTER_EXAM : COMMANDS_IN_EXAM;
  }
  const text = replaceFolds(texts.text, (summary) => `▸ ${summary} (\`mockube lab hint\`)`);
  return ["", `${dim(position)} ${bold(texts.title)}`, "", ...renderMarkdown(text), "", dim(commands)];
}

/** Formats the advice shown after an exam's last task, including any tasks not yet started. */
export function lastTaskText(lab: Lab, progress: Progress): readonly string[] {
  const phrases = phrasesFor(progress);
  const unstarted = lab.steps.flatMap((_, i) => (progress.prepared.includes(i) ? [] : [i + 1]));
  if (unstarted.length === 0) return renderMarkdown(phrases.lastTask);
  return renderMarkdown(`${phrases.lastTask}\n${phrases.neverBegun(unstarted.join(", "))}`);
}

/** Formats a failed check's message and evidence. */
export function failureText({ text, found, why }: CheckMessage): readonly string[] {
  const [first = "", ...rest] = renderMarkdown(text);
  const details = [found, why].flatMap((detail) => (detail ? linesOf(detail) : []));
  return [`${red("✗")} ${first}`, ...rest, ...details.map((line) => `    ${dim(line)}`)];
}

/** Lists the labs that cover the failed tasks, without duplicates. */
function suggestLessons(steps: ExamSummary["steps"], { practise }: LabPhrases): readonly string[] {
  const lessons = new Set(steps.flatMap(({ lesson }) => lesson ?? []));
  return lessons.size === 0
    ? []
    : [
        "",
        practise,
        ...[...lessons].map((name) => `    ${cyan(isOnCoursePage() ? name : `mockube lab start ${name}`)}`),
      ];
}

function taskResultText(task: ExamSummary["steps"][number], phrases: LabPhrases): readonly string[] {
  const { title, points: earnedPoints, of: maxPoints, missing, isNotBegun } = task;
  const mark = earnedPoints === maxPoints ? green("✓") : red("✗");
  const problems = isNotBegun ? [phrases.notBegun] : missing;
  const problemLines = problems.flatMap((text) => renderMarkdown(text)).map((line) => `       ${dim(line)}`);
  return [`${mark} ${earnedPoints}/${maxPoints}  ${title}`, ...problemLines];
}

/** Formats an exam result, with each task's points and whether the learner passed. */
export function resultText(lab: Lab, progress: Progress, result: ExamSummary): readonly string[] {
  const { steps, passed, points, all: totalPoints, took, minutes, pass } = result;
  const phrases = phrasesFor(progress);
  return [
    ...steps.flatMap((task) => taskResultText(task, phrases)),
    ...suggestLessons(steps, phrases),
    "",
    ...(result.isTimeUp ? [phrases.timeIsUp] : []),
    `${passed ? green(phrases.passed) : red(phrases.notPassed)}: ${phrases.points(points, totalPoints, took, minutes, pass)}`,
    "",
    ...renderMarkdown(
      `${phrases.over}\n${isOnCoursePage() ? phrases.goOnInCourse : phrases.examAgain(restartCommand(lab, progress))}`,
    ),
  ];
}

/** Formats labs as a table, with a check mark on finished labs. */
export function formatLabTable(
  labs: readonly Lab[],
  language: string,
  isDone: (lab: Lab) => boolean,
): readonly string[] {
  const width = Math.max(...labs.map(({ name }) => name.length));
  return labs.map((lab) =>
    [
      lab.name.padEnd(width),
      lab.level.padEnd(12),
      `${String(lab.minutes).padStart(3)} min`,
      isDone(lab) ? green("✓") : " ",
      textsInLanguage(lab, language).title,
    ].join("  "),
  );
}
