interface ColumnsOptions {
  /** The terminal's width. */
  readonly width: number;
  /** Whether to fill the grid row by row instead of column by column. */
  readonly isByRow: boolean;
  /** GNU sizes each column to fit, to save rows. Busybox gives every column the width of the longest name. */
  readonly isGnu: boolean;
}

/** The number of spaces between columns. */
const GAP = 2;

/** For each row, the indexes of the texts in that row. */
type IndexGrid = readonly (readonly number[])[];

function arrangeInGrid(textCount: number, rowCount: number, columnCount: number, isByRow: boolean): IndexGrid {
  return Array.from({ length: rowCount }, (_, row) => {
    const indexes = Array.from({ length: columnCount }, (_, column) =>
      isByRow ? row * columnCount + column : column * rowCount + row,
    );
    return indexes.filter((index) => index < textCount);
  });
}

/** Returns the width that each column needs for its longest text and the gap. */
function fittedWidths(grid: IndexGrid, lengths: readonly number[]): readonly number[] {
  const [firstRow = []] = grid;
  return firstRow.map((_, column) => GAP + Math.max(...grid.map((row) => lengths[row[column]] ?? 0)));
}

/** Finds the grid with the fewest rows that fits the terminal, as GNU does. Only tries fewer rows than `rowLimit`. */
function findShorterGrid(
  lengths: readonly number[],
  rowLimit: number,
  { width, isByRow }: ColumnsOptions,
): IndexGrid | undefined {
  for (let rowCount = 1; rowCount < rowLimit; rowCount++) {
    const grid = arrangeInGrid(lengths.length, rowCount, Math.ceil(lengths.length / rowCount), isByRow);
    const widthWithGaps = fittedWidths(grid, lengths).reduce((sum, columnWidth) => sum + columnWidth, 0);
    // The last column needs no gap.
    if (widthWithGaps - GAP < width) return grid;
  }
  return undefined;
}

/** Lays strings out in columns. `lengths` holds their visible widths. */
export function formatColumns(texts: readonly string[], lengths: readonly number[], options: ColumnsOptions): string {
  const { width, isByRow, isGnu } = options;
  const equalWidth = Math.max(0, ...lengths) + GAP;
  const columnCount = Math.max(1, Math.floor(width / equalWidth));
  const rowCount = Math.ceil(texts.length / columnCount);
  const shorterGrid = isGnu ? findShorterGrid(lengths, rowCount, options) : undefined;
  const lines = shorterGrid ?? arrangeInGrid(texts.length, rowCount, columnCount, isByRow);
  const widths = fittedWidths(lines, lengths).map((fittedWidth) => (isGnu ? fittedWidth : equalWidth));

  const formatLine = (line: readonly number[]): string =>
    line
      .map((i, column) => {
        const isLast = column === line.length - 1;
        return isLast ? texts[i] : texts[i] + " ".repeat(widths[column] - lengths[i]);
      })
      .join("");
  return lines.map((line) => `${formatLine(line)}\n`).join("");
}
