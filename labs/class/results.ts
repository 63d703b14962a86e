/** The results of a class as a CSV file for spreadsheets. Pure. */
import { stringify } from "csv-stringify/sync";
import { completionOf } from "../../ui/protocol/completion.js";
import type { BoardTexts } from "../../ui/texts/class.js";
import type { LearnerName } from "./names.js";
import { countHelp, type LabRecord, statusOf } from "./notes.js";

const MONTH =
  "jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:t|tember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?";

/** Patterns for cells that a spreadsheet would convert or evaluate, even in quotes. */
const NOT_TEXT = [
  // Formulas and error values. Leading whitespace and invisible characters also match, because a spreadsheet may strip
  // them on import.
  /^[\s\p{C}=+\-−@#]/u,
  // Numbers, amounts, dates and times: a digit with no letter before it.
  /^\P{L}*\p{Nd}/u,
  // Dates and times that start with a month name, or with the Korean word for AM or PM.
  new RegExp(`^(?:${MONTH}|오전|오후)[\\s.,/-]*\\d`, "i"),
  /^(?:true|false)\s*$/i,
];

/**
 * Prefixes an apostrophe to text that a spreadsheet would convert or evaluate. The CSV library's `escape_formulas` is
 * not enough: it checks only the first character, and only for formulas.
 */
function escapeCell(text: string): string {
  // NFKC turns full-width signs and digits into ASCII.
  const normalized = text.normalize("NFKC");
  return NOT_TEXT.some((pattern) => pattern.test(normalized)) ? `'${text}` : text;
}

function cellsOf(record: LabRecord, { csv }: BoardTexts): readonly (string | number | undefined)[] {
  const { lab, exam } = record;
  const { hints, solutions } = countHelp(record);
  // Exam tasks can be done in any order, so the current step does not indicate progress.
  const stepsDone = lab.isExam ? undefined : completionOf(record, lab.steps).stepsDone;
  const score = [exam?.points, exam?.all, exam && (exam.passed ? csv.yes : csv.no)];
  return [lab.name, csv[statusOf(record)], stepsDone, lab.steps, hints, solutions, ...score];
}

interface LearnerResults extends Pick<LearnerName, "name" | "listed"> {
  readonly records: readonly LabRecord[];
}

/** Excel needs the byte order mark to read the file as UTF-8. */
const toCsv = (rows: readonly (readonly unknown[])[]): string =>
  stringify([...rows], { bom: true, record_delimiter: "windows", quoted_string: true, cast: { string: escapeCell } });

/** Builds the CSV, with one row per learner and lab. */
export const resultsCsv = (learners: readonly LearnerResults[], texts: BoardTexts): string =>
  toCsv([
    texts.csv.headings,
    ...learners.flatMap(({ name, records }) => records.map((record) => [name, ...cellsOf(record, texts)])),
  ]);

const formatTime = (ms: number | undefined): string | undefined =>
  ms === undefined ? undefined : new Date(ms).toISOString().replace(/\.\d+/, "");

/** Builds a CSV with the same rows, which adds the student number, the times in UTC and the points for each task. */
export function detailedResultsCsv(learners: readonly LearnerResults[], texts: BoardTexts): string {
  const { headings, studentId, times, task, unchecked } = texts.csv;
  const attempts = learners.flatMap((learner) => learner.records.map((record) => ({ ...learner, record })));
  const taskCount = attempts.reduce((most, { record }) => Math.max(most, record.taskPoints?.length ?? 0), 0);
  const tasks = Array.from({ length: taskCount }, (_, i) => i);
  return toCsv([
    [studentId, ...headings, ...times, ...tasks.map((i) => task(i + 1))],
    ...attempts.map(({ name, listed, record }) => [
      listed?.studentId,
      listed?.name ?? name,
      ...cellsOf(record, texts),
      formatTime(record.startedAt),
      formatTime(record.endedAt),
      ...tasks.map((i) => (record.taskPoints?.[i] === null ? unchecked : record.taskPoints?.[i])),
    ]),
  ]);
}
