/** Finds the commands in a code block. Pure. */

/** The languages of blocks that contain shell commands. This includes blocks without a language. */
const SHELL_LANGUAGE = /^(?:|sh|bash|zsh|ksh|shell|shell-?script|console|terminal|(?:sh|shell)-?session)$/i;
const PROMPT = "$ ";
/** Captures the delimiter of a here-document, as in `<<EOF` or `<<-'EOF'`, but not of a `<<<` here-string. */
const HERE_DOCUMENT = /(?<!<)<<-?\s*['"\\]?(\w+)/;
/** Matches a line that ends in a backslash, `|` or `&&`. */
const CONTINUED_LINE = /(?:\\|\||&&)\s*$/;

/** Removes the prompts and the output from a transcript. */
function commandsInTranscript(lines: readonly string[]): string {
  const commands: string[] = [];
  let isContinued = false;
  let hereDocumentEnd: string | undefined;
  for (const line of lines) {
    const isInCommand = isContinued || hereDocumentEnd !== undefined;
    if (!isInCommand && !line.startsWith(PROMPT)) continue;
    // A transcript shows the continuation lines of a command after the prompt `> `.
    const text: string = isInCommand ? line.replace(/^> /, "") : line.slice(PROMPT.length);
    commands.push(text);
    if (hereDocumentEnd === undefined) hereDocumentEnd = HERE_DOCUMENT.exec(text)?.[1];
    else if (text.trim() === hereDocumentEnd) hereDocumentEnd = undefined;
    isContinued = CONTINUED_LINE.test(text);
  }
  return commands.join("\n");
}

/** Returns what to paste for a code block, or undefined if it has no commands. `info` is the text after the fence. */
export function commandsInBlock(info: string, code: string): string | undefined {
  const [language] = info.trim().split(/\s/);
  if (!SHELL_LANGUAGE.test(language)) return undefined;
  const lines = code.split("\n");
  const firstCommand = lines.find((line) => line.trim() !== "" && !line.startsWith("#"));
  return firstCommand?.startsWith(PROMPT) ? commandsInTranscript(lines) : code;
}

/** Matches what is meant literally: here-documents, quoted text, comments, names of variables and HTTP methods. */
const LITERAL =
  /<<-?\s*['"\\]?(\w+)[\s\S]*?^\s*\1$|'[^']*'|"(?:\\.|[^"\\])*"|(?<!\S)#.*|\b(?:printenv|export|unset|read|for)(?: +[A-Z_\d]+)+|-X +[A-Z]+/gm;
/** Matches `NAME` as a whole argument or after `/` or `=`, and also `<name>` and an ellipsis. */
const PLACEHOLDER =
  /(?<=\s|[a-z][/=])[A-Z][A-Z_-]+\d?(?![^\s/])|<[\p{L}][\p{L}\d_ -]*(?<! )>|(?<!\S)(?:\.\.\.|…)(?!\S)/u;

/** Whether the learner has nothing to fill in. The word `run` or `paste` after the block's language overrides this. */
export function isReadyToRun(info: string, commands: string): boolean {
  const choice = /\s(run|paste)(?!\S)/.exec(info)?.[1];
  return choice ? choice === "run" : !PLACEHOLDER.test(commands.replace(LITERAL, ""));
}

/** What a button does with a piece of code. */
export type CodeUse = "run" | "paste" | "copy";

/** Returns the use that a marker such as `{{exec}}` asks for, whatever the language is. `{{}}` asks for no button. */
export function markedUse(info: string): CodeUse | "none" | undefined {
  const word = /\{\{ *(\w*)[\w ]*\}\}/.exec(info)?.[1].toLowerCase();
  if (word === undefined || word === "copy") return word;
  return word.startsWith("exec") ? "run" : "none";
}
