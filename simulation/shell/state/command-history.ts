/** Bash's default for HISTSIZE, the number of lines that the history keeps. */
export const DEFAULT_HISTSIZE = 500;
export class CommandHistory {
  readonly lines: string[] = [];
  /** The history number of `lines[0]`, as used in `!N`. It grows as old lines are dropped. */
  firstNumber = 1;

  /** Adds a line to the history. Returns false if the line is ignored, for example because of HISTCONTROL. */
  add(text: string, histControl = "ignoredups", max = DEFAULT_HISTSIZE): boolean {
    if (text.trim() === "") return false;
    if (/ignoredups|ignoreboth/.test(histControl) && text === this.lines.at(-1)) return false;
    if (/ignorespace|ignoreboth/.test(histControl) && text.startsWith(" ")) return false;
    if (histControl.includes("erasedups"))
      for (let i = this.lines.indexOf(text); i >= 0; i = this.lines.indexOf(text)) this.lines.splice(i, 1);
    this.lines.push(text);
    while (this.lines.length > max) {
      this.lines.shift();
      this.firstNumber++;
    }
    return true;
  }
}
