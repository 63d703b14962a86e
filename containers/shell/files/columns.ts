interface ColumnsOptions {
  /** The terminal's width. */
  readonly width: number;
  /** Fills rows first, and not columns. */
  readonly isByRow: boolean;
  /** GNU sizes each column to fit, to save rows. Busybox gives every column the width of the longest name. */
  readonly isGnu: boolean;
}

const GAP = 2;

/** Lays strings out in columns. `lengths` holds their visible widths. */
export function formatColumns(
  texts: readonly string[],
  lengths: readonly number[],
  { width, isByRow, isGnu }: ColumnsOptions,
): string {
  const widest = Math.max(0, ...lengths) + GAP;
  // Returns the indexes of the texts in each row.
  const arrange = (rows: number, columnCount: number): readonly (readonly number[])[] =>
    Array.from({ length: rows }, (_, row) =>
      Array.from({ length: columnCount }, (_, column) =>
        isByRow ? row * columnCount + column : column * rows + row,
      ).filter((i) => i < texts.length),
    );
  const widthsOf = (lines: readonly (readonly number[])[]): readonly number[] =>
    (lines[0] ?? []).map((_, column) =>
      isGnu ? GAP + Math.max(...lines.map((line) => lengths[line[column]] ?? 0)) : widest,
    );
  const equalWidthColumns = Math.max(1, Math.floor(width / widest));
  let rows = Math.ceil(texts.length / equalWidthColumns);
  let lines = arrange(rows, equalWidthColumns);
  // GNU uses the fewest rows that fit the terminal, so try layouts with fewer rows than the equal-width one. The sum
  // starts at -GAP, because the last column needs no gap.
  for (let rowCount = 1; isGnu && rowCount < rows; rowCount++) {
    const candidate = arrange(rowCount, Math.ceil(texts.length / rowCount));
    if (widthsOf(candidate).reduce((sum, columnWidth) => sum + columnWidth, -GAP) >= width) continue;
    lines = candidate;
    rows = rowCount;
  }
  const widths = widthsOf(lines);
  const formatLine = (line: readonly number[]): string =>
    line
      .map((i, column) => {
        const isLast = column === line.length - 1;
        return isLast ? texts[i] : texts[i] + " ".repeat(widths[column] - lengths[i]);
      })
      .join("");
  return lines.map((line) => `${formatLine(line)}\n`).join("");
}
