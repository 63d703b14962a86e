/** Reads the names in a class list: one on each line, or a table that a spreadsheet has saved. Pure. */
import { UserError } from "../../../host/user-error.js";
import { findByContent, findByHeading, findChosenColumns, hasLetters, type NameColumns } from "./columns.js";
import { normalizeHeading } from "./headings.js";
import { cellsOf, findIdColumn, findUnreadNameParts, type ListTable, looksLikeNumber } from "./other-columns.js";
import { type ListRow, parseRows } from "./rows.js";

/** The cells that were joined into a name, and their whole row. */
export interface NameCells {
  readonly parts: readonly string[];
  readonly row: ListRow;
}

interface ClassList {
  readonly names: readonly string[];
  readonly nameCells: readonly NameCells[];
  /** The student number of each name, if the list has such a column. */
  readonly studentIds?: readonly string[];
  /** The heading or number of the column with the student numbers. */
  readonly idHeading?: string;
  /** The headings or numbers of the columns that were read. Empty for a plain list. */
  readonly headings: readonly string[];
  /** The rows that were read as neither a name nor the header. A footnote and a marked name look alike. */
  readonly skippedRows: readonly string[];
}

/** The `headerIndex` of a list that has no header row. */
const NO_HEADER = -1;
/** The value of --id-column for a list without student numbers. */
const NO_ID_COLUMN = "none";

/** Matches the start of a summary cell, such as "Total" or "Average", in English or Korean. */
const TOTAL_LABEL =
  /^(?:(?:grand |sub)?totals?|count|average|points possible|(?:총|합|소)?\s?계|총\s?(?:원|인원)?|인원|평균)/i;
/** Matches a number of people, such as "30 students". */
const HEAD_COUNT = /^\d+\s?(?:명|students|learners|participants|people)$/i;
/** Matches the text that may follow `TOTAL_LABEL`, such as " students: 30". */
const TOTAL_REST = /^\s?(?:students|learners|participants)?[\s:]*(?:\d+\s?(?:명|students|learners|participants)?)?$/i;
/** Matches the start of a footnote or an export date. */
const FOOTNOTE = /^(?:※|[*#]+\s|(?:notes?|source)\s?:|(?:exported|generated|printed)\b|출력일|작성일)/i;
/** Matches a title row. "Table 1" is the default table name in Apple Numbers. */
const TITLE = /명단|명렬|출석부|\b(?:roster|(?:class|student) list)\b|^(?:table|표) 1$/i;

const isTotal = (cell: string): boolean =>
  HEAD_COUNT.test(cell) || (TOTAL_LABEL.test(cell) && TOTAL_REST.test(cell.replace(TOTAL_LABEL, "")));

/** Joins a row's name columns. Korean names get no space after the family name. */
function joinNameColumns(row: ListRow, columns: readonly number[], header: ListRow): string {
  const parts = columns.map((column) => row[column]).filter(Boolean);
  // 성 and 성씨 are the Korean headings for the family name.
  const isKorean = /^성씨?$/.test(normalizeHeading(header[columns[0]] ?? "")) && !/[a-z]/i.test(parts.join(""));
  return parts.join(isKorean ? "" : " ");
}

function withoutTitle(rows: readonly ListRow[]): readonly ListRow[] {
  const [firstRowCells = [], secondRowCells = []] = rows.slice(0, 2).map((row) => row.filter(Boolean));
  // If "Table 2" follows, then "Table 1" is an entry of the list and not its title.
  const isTitle =
    firstRowCells.length === 1 && TITLE.test(firstRowCells[0]) && !/^(?:table|표) 2$/i.test(secondRowCells[0] ?? "");
  return isTitle ? rows.slice(1) : rows;
}

/** Reads the names below the header, from the first choice of columns. Skips repeated headers, totals and footnotes. */
function extractNames(
  rows: readonly ListRow[],
  { headerIndex, choices: [columns] }: NameColumns,
): readonly { name: string; row: ListRow }[] {
  const headings = rows[headerIndex] ?? [];
  const repeatedHeader = joinNameColumns(headings, columns, headings);
  const entries = rows.slice(headerIndex + 1).flatMap((row) => {
    const name = joinNameColumns(row, columns, headings);
    const firstCell = row.find(Boolean) ?? "";
    const isSummary = isTotal(name) || (isTotal(firstCell) && !hasLetters(name));
    const isName = name !== "" && name !== repeatedHeader && !isSummary && !FOOTNOTE.test(name);
    return isName ? [{ name, row }] : [];
  });

  // Drop a last row that holds only the number of names above it.
  const names = entries.map(({ name }) => name);
  const endsWithCount = names.at(-1) === String(names.length - 1) && names.slice(0, -1).every(hasLetters);
  return endsWithCount ? entries.slice(0, -1) : entries;
}

function hasMultiColumnHeader(rows: readonly ListRow[]): boolean {
  const nameColumns = findByHeading(rows);
  return nameColumns !== undefined && rows[nameColumns.headerIndex].length > 1;
}

/** Lists the flag for each column that could contain the names, with the column's first few cells. */
function describeChoices(rows: readonly ListRow[], { headerIndex, choices }: NameColumns): readonly string[] {
  const tableRows = headerIndex === NO_HEADER ? rows : rows.slice(headerIndex);
  return choices.map(([column]) => {
    const cells = tableRows.map((row) => row[column]).filter(Boolean);
    return `  --names-column ${column + 1}  (${cells.slice(0, 3).join(", ")})`;
  });
}

/**
 * Splits a list into rows. A text file without headings or tabs has one name per line, including any commas and quotes.
 */
function splitRows(text: string, file: string, hasChosenColumns: boolean): readonly ListRow[] {
  if (hasChosenColumns || /\.(csv|tsv)$/i.test(file)) return parseRows(text, file);
  const lines = text
    .split(/[\r\n]/)
    .map((line) => line.trim())
    .filter(Boolean);
  const cells = lines.map((line) => line.split(/[,;]/));
  const isTable = lines.some((line) => line.includes("\t")) || hasMultiColumnHeader(cells);
  return isTable ? parseRows(text, file) : lines.map((line) => [line]);
}

function chooseNameColumns(rows: readonly ListRow[], file: string, wanted: readonly string[] | undefined): NameColumns {
  const nameColumns = wanted ? findChosenColumns(rows, wanted) : (findByHeading(rows) ?? findByContent(rows));
  if (!nameColumns) {
    const row = rows[findByHeading(rows)?.headerIndex ?? 0] ?? [];
    const columns = row.map((cell, i) => `${i + 1} (${cell})`).join(", ");
    throw new UserError(`${file} has no column "${wanted?.join(",")}"; its columns: ${columns || "none"}`);
  }
  if (nameColumns.choices.length > 1)
    throw new UserError([
      `${file}: more than one column could contain the names. Choose one, or join several with commas:`,
      ...describeChoices(rows, nameColumns),
    ]);
  return nameColumns;
}

function assertWholeNames(table: ListTable, file: string, idColumn: number | undefined): void {
  const { header, entries, nameColumns } = table;
  const unread = findUnreadNameParts(table).filter((column) => column !== idColumn);
  if (unread.length === 0) return;
  const { row } = entries.find((entry) => entry.row[unread[0]]) ?? entries[0];
  const flagFor = (columns: readonly number[]): string =>
    `  --names-column ${columns.map((column) => column + 1).join(",")}  (${joinNameColumns(row, columns, header)})`;
  throw new UserError([
    `${file}: another column could contain a part of the names. Choose the columns to read:`,
    flagFor(nameColumns),
    ...unread.map((column) => flagFor([...nameColumns, column].sort((a, b) => a - b))),
  ]);
}

function detectIdColumn(table: ListTable, file: string): number | undefined {
  const { column, candidates } = findIdColumn(table);
  if (!candidates) return column;
  const samplesOf = (candidate: number): string =>
    [table.header[candidate], ...cellsOf(table, candidate)].filter(Boolean).slice(0, 3).join(", ");
  throw new UserError([
    `${file}: a column could contain student numbers, to which links and results belong. Choose one:`,
    ...candidates.map((candidate) => `  --id-column ${candidate + 1}  (${samplesOf(candidate)})`),
    `  --id-column ${NO_ID_COLUMN}  (learners are identified by their names)`,
  ]);
}

/** A heading in another language must not become a learner, and a student without a number must not be dropped as one. */
function assertNoUnknownHeader(table: ListTable, file: string, idColumn: number): void {
  const [first, ...others] = cellsOf(table, idColumn);
  if (!hasLetters(first) || /\d/.test(first) || others.length === 0 || !others.every(looksLikeNumber)) return;
  throw new UserError(
    `${file}: the first row could be a header. If it is, pass --id-column ${JSON.stringify(first)}. Otherwise, empty that cell`,
  );
}

/** A row with a student number or an email address is a student, who must not be left out. */
function assertAllNamed(body: readonly ListRow[], table: ListTable, file: string, idColumn: number | undefined): void {
  const { header, entries, nameColumns } = table;
  const read = new Set(entries.map(({ row }) => row));
  const isMark = (cell: string, column: number): boolean =>
    !FOOTNOTE.test(cell) && ((column === idColumn && looksLikeNumber(cell)) || /^\S+@\S+$/.test(cell));
  for (const row of body.filter((row) => !read.has(row))) {
    const filled = row.filter(Boolean);
    const name = joinNameColumns(row, nameColumns, header);
    const mark = row.find(isMark);
    const isCount = mark === String(entries.length) && (isTotal(name) || (row === body.at(-1) && filled.length === 1));
    if (!mark || isCount || isTotal(filled[0]) || (!name && FOOTNOTE.test(filled[0]))) continue;
    throw new UserError(
      name
        ? `${file}: the row with ${mark} has "${name}", which looks like a note and not a name. Correct it, or delete the row`
        : `${file}: the row with ${mark} has no name. Add the name, or delete the row`,
    );
  }
}

function listSkippedRows(rows: readonly ListRow[], { header, entries }: ListTable): string[] {
  const textOf = (row: ListRow): string => row.filter(Boolean).join(", ");
  const read = new Set(entries.map(({ row }) => row));
  const skipped = new Set(rows.filter((row) => !read.has(row)).map(textOf));
  skipped.delete(textOf(header));
  return [...skipped];
}

/**
 * Reads the names and student numbers in a class list, from the `wanted` columns if given. Throws UserError if there are
 * no names, or if a number or a part of a name could be lost.
 */
export function readClassList(text: string, file: string, wanted?: readonly string[], wantedId?: string): ClassList {
  const idSelector = wantedId === NO_ID_COLUMN ? undefined : wantedId;
  const allRows = splitRows(text, file, (wanted ?? idSelector) !== undefined);
  const rows = withoutTitle(allRows);
  const { choices, headerIndex: nameHeaderIndex } = chooseNameColumns(rows, file, wanted);
  const chosenId = idSelector ? findChosenColumns(rows, [idSelector]) : undefined;
  if (idSelector && !chosenId) throw new UserError(`${file} has no column "${idSelector}"`);

  // A heading that the user names shows where the header is, in any language.
  const headerIndex = nameHeaderIndex === NO_HEADER && chosenId ? chosenId.headerIndex : nameHeaderIndex;
  const entries = extractNames(rows, { headerIndex, choices });
  if (entries.length === 0) throw new UserError(`${file} contains no names`);
  const table = { header: rows[headerIndex] ?? [], entries, nameColumns: choices[0] };
  const idColumn = wantedId ? chosenId?.choices[0][0] : detectIdColumn(table, file);
  if (headerIndex === NO_HEADER && idColumn !== undefined) assertNoUnknownHeader(table, file, idColumn);
  if (!wanted) assertWholeNames(table, file, idColumn);
  assertAllNamed(rows.slice(headerIndex + 1), table, file, idColumn);

  const isPlain = headerIndex === NO_HEADER && rows.every((row) => row.length === 1);
  const headingOf = (column: number): string => table.header[column] || String(column + 1);
  return {
    names: entries.map(({ name }) => name),
    nameCells: entries.map(({ row }) => ({ row, parts: table.nameColumns.map((column) => row[column] ?? "") })),
    headings: isPlain ? [] : table.nameColumns.map(headingOf),
    skippedRows: listSkippedRows(allRows, table),
    ...(idColumn !== undefined && { studentIds: cellsOf(table, idColumn), idHeading: headingOf(idColumn) }),
  };
}
