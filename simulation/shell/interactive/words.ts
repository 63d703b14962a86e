/** Splits the command at the cursor into words, for completion. */

export interface TypedWords {
  /** The unquoted words. The last word is at the cursor, and may be empty. */
  readonly words: readonly string[];
  /** The open quote at the cursor, if there is one. */
  readonly openQuote: "'" | '"' | "";
  /** The word at the cursor is the target of a redirection. */
  readonly isRedirectionTarget: boolean;
}

const ASSIGNMENT = /^[A-Za-z_]\w*\+?=/;

class TypedWordScanner {
  /** The finished words of the current command. */
  private words: string[] = [];
  /** The word being read, or undefined between words. */
  private word: string | undefined;
  private quote: TypedWords["openQuote"] = "";
  private isRedirectionTarget = false;

  scan(text: string): TypedWords {
    for (let index = 0; index < text.length; index++) {
      const char = text[index];
      const isEscape = char === "\\" && this.quote !== "'" && index + 1 < text.length;
      if (isEscape) {
        index++;
        this.append(text[index] === "\n" ? "" : text[index]);
      } else if (this.quote === "") this.scanUnquoted(char);
      else if (char === this.quote) this.quote = "";
      else this.append(char);
    }

    const { words, word = "", quote, isRedirectionTarget } = this;
    const commandIndex = words.findIndex((candidate) => !ASSIGNMENT.test(candidate));
    const wordsAfterAssignments = commandIndex < 0 ? [] : words.slice(commandIndex);
    return { words: [...wordsAfterAssignments, word], openQuote: quote, isRedirectionTarget };
  }

  private scanUnquoted(char: string): void {
    if (char === "'" || char === '"') {
      this.quote = char;
      this.word ??= "";
    } else if (char === " " || char === "\t") this.finishWord();
    else if (this.isCommandSeparator(char)) this.startCommand();
    else if (char === "<" || char === ">") this.startRedirection();
    else this.append(char);
  }

  private isCommandSeparator(char: string): boolean {
    const isBraceInWord = /[{}]/.test(char) && this.word !== undefined;
    return /[;&|()`\n{}]/.test(char) && !isBraceInWord;
  }

  private startCommand(): void {
    this.words = [];
    this.word = undefined;
    this.isRedirectionTarget = false;
  }

  private startRedirection(): void {
    // The digit in `2>` is not a word.
    if (/^\d$/.test(this.word ?? "")) this.word = undefined;
    else this.finishWord();
    this.isRedirectionTarget = true;
  }

  private append(text: string): void {
    this.word = (this.word ?? "") + text;
  }

  private finishWord(): void {
    if (this.word === undefined) return;
    if (!this.isRedirectionTarget) this.words.push(this.word);
    this.isRedirectionTarget = false;
    this.word = undefined;
  }
}

/** Splits the text before the cursor into words. */
export function splitTypedWords(text: string): TypedWords {
  return new TypedWordScanner().scan(text);
}
