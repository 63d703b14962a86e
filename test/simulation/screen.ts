/** A minimal terminal emulator for tests. */

const isWide = (char: string): boolean => /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uff00-\uff60]/.test(char);

export class Screen {
  private cells: string[][];
  private row = 0;
  private column = 0;
  /** The main screen, saved while the alternate screen is active. */
  private before: { readonly cells: string[][]; readonly row: number; readonly column: number } | undefined;

  constructor(
    private columns = 80,
    private rows = 24,
  ) {
    this.cells = this.empty();
  }

  /** The rows down to the last one with text. */
  get text(): string {
    return this.cells
      .map((row) => row.join("").trimEnd())
      .join("\n")
      .trimEnd();
  }

  /** Row and column, from 0. */
  get cursor(): readonly [row: number, column: number] {
    return [this.row, this.column];
  }

  resize(columns: number, rows: number): void {
    [this.columns, this.rows] = [columns, rows];
    const old = this.cells;
    this.cells = this.empty().map((row, i) => [...(old[i] ?? []), ...row].slice(0, columns));
  }

  write(output: string): void {
    // biome-ignore lint/suspicious/noControlCharactersInRegex: that is what terminals are sent
    for (const [part, , mark, numbers, letter] of output.matchAll(/(\x1b\[([?>]?)([\d;]*)([A-Za-z]))|\x1b[=>]|./gsu)) {
      if (letter) this.control(letter, mark, numbers.split(";").map(Number));
      else if (part === "\r") this.column = 0;
      else if (part === "\b") this.column = Math.max(0, this.column - 1);
      else if (part === "\n") this.down();
      else if (part >= " ") this.put(part);
    }
  }

  private empty(): string[][] {
    return Array.from({ length: this.rows }, () => new Array<string>(this.columns).fill(" "));
  }

  private down(): void {
    if (++this.row < this.rows) return;
    this.row--;
    this.cells.push(this.empty()[0]);
    this.cells.shift();
  }

  private put(char: string): void {
    const width = isWide(char) ? 2 : 1;
    if (this.column + width > this.columns) {
      this.column = 0;
      this.down();
    }
    this.cells[this.row][this.column] = char;
    if (width === 2) this.cells[this.row][this.column + 1] = "";
    this.column += width;
  }

  private control(letter: string, mark: string, [first = 0, second = 0]: readonly number[]): void {
    const by = first || 1;
    if (mark === "?" && first === 1049) this.swap(letter === "h");
    if (mark !== "") return;
    if (letter === "A") this.row = Math.max(0, this.row - by);
    else if (letter === "B") this.row = Math.min(this.rows - 1, this.row + by);
    else if (letter === "C") this.column = Math.min(this.columns - 1, this.column + by);
    else if (letter === "D") this.column = Math.max(0, this.column - by);
    else if (letter === "H") [this.row, this.column] = [Math.max(0, first - 1), Math.max(0, second - 1)];
    else if (letter === "K" || letter === "J") {
      // a terminal whose last column is full erases that one
      this.cells[this.row].fill(" ", Math.min(this.column, this.columns - 1));
      if (letter === "J") for (const row of this.cells.slice(this.row + 1)) row.fill(" ");
    }
  }

  private swap(isOwn: boolean): void {
    if (isOwn) {
      this.before = { cells: this.cells, row: this.row, column: this.column };
      this.cells = this.empty();
    } else if (this.before) {
      ({ cells: this.cells, row: this.row, column: this.column } = this.before);
      this.before = undefined;
    }
  }
}
