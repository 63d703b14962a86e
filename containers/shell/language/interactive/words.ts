/** Splits the command at the cursor into words, for completion. */

export interface TypedWords {
  /** The unquoted words. The last word is at the cursor, and may be empty. */
  readonly words: readonly string[];
  /** The open quote at the cursor, if there is one. */
  readonly quote: "'" | '"' | "";
  /** The word at the cursor is the target of a redirection. */
  readonly isRedirectionTarget: boolean;
}

const ASSIGNMENT = /^[A-Za-z_]\w*\+?=/;

/** Splits the text before the cursor into words. */
export function typedWords(text: string): TypedWords {
  let words: string[] = [];
  let word: string | undefined;
  let quote: TypedWords["quote"] = "";
  let isRedirectionTarget = false;
  const finishWord = (): void => {
    if (word !== undefined && !isRedirectionTarget) words.push(word);
    if (word !== undefined) isRedirectionTarget = false;
    word = undefined;
  };
  for (let index = 0; index < text.length; index++) {
    const char = text[index];
    if (quote !== "" && char === quote) quote = "";
    else if (char === "\\" && quote !== "'" && index + 1 < text.length)
      word = (word ?? "") + (text[++index] === "\n" ? "" : text[index]);
    else if (quote === "" && (char === "'" || char === '"')) {
      quote = char;
      word ??= "";
    } else if (quote !== "") word = (word ?? "") + char;
    else if (char === " " || char === "\t") finishWord();
    else if (/[;&|()`\n{}]/.test(char) && !(/[{}]/.test(char) && word !== undefined)) {
      finishWord();
      // An operator starts a new command. Braces count only outside a word.
      words = [];
      isRedirectionTarget = false;
    } else if (char === "<" || char === ">") {
      // the digit in `2>` is not a word
      if (!/^\d$/.test(word ?? "")) finishWord();
      word = undefined;
      isRedirectionTarget = true;
    } else word = (word ?? "") + char;
  }
  const commandIndex = words.findIndex((candidate) => !ASSIGNMENT.test(candidate));
  return { words: [...(commandIndex < 0 ? [] : words.slice(commandIndex)), word ?? ""], quote, isRedirectionTarget };
}
