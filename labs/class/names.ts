/** The learners of a class. Pure. */
import { UserError } from "../../client/user-error.js";

export interface LearnerName {
  readonly name: string;
  /** The name as it stands in files and URLs. */
  readonly id: string;
}

const LONGEST = 60;

export const numbered = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, i) => `learner-${i + 1}`);

/** One name on each line, with any line ending. */
export const namesIn = (text: string): readonly string[] =>
  text
    .split(/\r\n|\r|\n/)
    .map((line) => line.trim())
    .filter(Boolean);

/** The cells of a line, which may stand in quotes. */
function cellsOf(line: string, separator: string): readonly string[] {
  const cells = line.match(new RegExp(`(?<=^|${separator})(?:"(?:[^"]|"")*"|[^${separator}]*)`, "g")) ?? [];
  return cells.map((cell) => (cell.startsWith('"') ? cell.slice(1, -1).replaceAll('""', '"') : cell).trim());
}

/**
 * The names in a table that a spreadsheet has saved as CSV, with commas, semicolons or tabs. They are in the columns
 * whose headings end with "name", or else in the first column.
 */
export function namesInTable(text: string): readonly string[] {
  const lines = namesIn(text);
  const [first = ""] = lines;
  const separator = [";", "\t", ","].find((one) => first.includes(one)) ?? ",";
  const rows = lines.map((line) => cellsOf(line, separator));
  const columns = (rows[0] ?? []).flatMap((heading, i) => (/(?:^|[^a-z])name$/i.test(heading) ? [i] : []));
  const named =
    columns.length > 0
      ? rows.slice(1).map((row) => columns.map((i) => row[i]).join(" "))
      : rows.map(([cell = ""]) => cell);
  return named.map((name) => name.trim()).filter(Boolean);
}

const idOf = (name: string): string =>
  name
    .normalize("NFC")
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N}]+/gu, "-")
    .replace(/^-|-$/g, "");

/** Errors: UserError for an invalid name, and for two names that are too similar. */
export function learnersOf(names: readonly string[]): readonly LearnerName[] {
  const known = new Map<string, string>();
  return names.map((name) => {
    const id = idOf(name);
    if (id === "") throw new UserError(`${JSON.stringify(name)} is not a valid name: it needs a letter or a digit`);
    if ([...name].length > LONGEST)
      throw new UserError(`${JSON.stringify(name)} is too long for a name: the limit is ${LONGEST} characters`);
    const other = known.get(id);
    if (other !== undefined)
      throw new UserError(
        `${JSON.stringify(other)} and ${JSON.stringify(name)} are too similar: each learner needs a distinct name`,
      );
    known.set(id, name);
    return { name, id };
  });
}
