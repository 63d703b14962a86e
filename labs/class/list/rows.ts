/** Splits a class list into rows and cells. Pure. */
import { parse } from "csv-parse/sync";
import { UserError } from "../../../host/user-error.js";

export type ListRow = readonly string[];

/** Matches a first line such as `sep=;`, with which Excel declares the delimiter. */
const DECLARATION = /^"?sep=(.)"?[,;\t]*(?=\n|$)/i;

/**
 * Returns the delimiter that occurs in the most lines. A tie goes to the delimiter that is less likely to be part of a
 * cell.
 */
function detectDelimiter(text: string): string {
  const withoutQuotedText = text.replace(/"[^"]*"/g, "");
  const lines = withoutQuotedText.split("\n");
  const [best] = [";", "\t", ","]
    .map((delimiter) => ({ delimiter, lineCount: lines.filter((line) => line.includes(delimiter)).length }))
    .sort((a, b) => b.lineCount - a.lineCount);
  return best.lineCount > 0 ? best.delimiter : ",";
}

/** Parses the non-empty rows. Throws UserError with the line number if a quote is never closed. */
export function parseRows(source: string, file: string): readonly ListRow[] {
  const text = source.replace(/\r\n?/g, "\n");
  // The line on which the record being parsed starts, for error messages.
  let line = 1;
  try {
    return parse(text.replace(DECLARATION, ""), {
      delimiter: DECLARATION.exec(text)?.[1] ?? detectDelimiter(text),
      ltrim: true,
      relax_quotes: true,
      relax_column_count: true,
      on_record: (cells: string[], { lines }) => {
        line = lines + 1;
        const row = cells.map((cell) => cell.replaceAll("\n", " ").trim());
        return row.some(Boolean) ? row : null;
      },
    });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new UserError(
      `${file}, line ${line}: ${code === "CSV_QUOTE_NOT_CLOSED" ? "a quote is not closed" : message}`,
    );
  }
}
