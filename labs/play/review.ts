/** What `mockube lab test` tells an author from reading a lab: what runs on the host, and what may give answers away. */
import path from "node:path";
import { parseScript } from "../../simulation/shell/syntax/index.js";
import type { WordPart } from "../../simulation/shell/syntax/tree.js";
import { type MarkdownNode, parseMarkdown } from "../../ui/markdown/tree.js";
import type { Lab, LabCheck } from "../definition/format.js";
import { commandsIn, findUnsupported } from "../laptop/unsupported.js";

/** Lists the commands that run on the teacher's machine, even in a class that has the sandbox. */
export async function listHostCommands({ steps, folder, sandbox }: Lab): Promise<string[]> {
  if (sandbox) return [];
  const lines: string[] = [];
  for (const [i, { before, setup = [], checks }] of steps.entries()) {
    const parts = [...(before ? ["before"] : []), ...setup.map(({ name }) => `scripts/${name}`)];
    for (const { name, run, host } of checks) {
      const reason = host ? "host: true" : run && (await findUnsupported(run, path.join(folder, "files")));
      if (reason) parts.push(`the check "${name}" (${reason})`);
    }
    if (parts.length > 0) lines.push(`step ${i + 1} runs on the host: ${parts.join(", ")}`);
  }
  return lines;
}

const INTERPRETER = /^(?:\.|source|(?:ba|da|a|z)?sh)$/;
/** Matches the words before the real command in `timeout 5 sh x`, and the options of a shell. */
const PREFIX_WORD = /^(?:exec|env|command|timeout|nohup|time|-.*|\d+\w?|\w+=.*)$/;
/** Matches the image's programs, and a path that depends on an expansion, such as `$(dirname "$0")/lib.sh`. */
const NOT_LEARNERS = /^(?:\/(?:usr\/)?s?bin\/|\$(?!(?:HOME|PWD)\b))/;

/** Returns a word as it was written, apart from its quotes. `$(cat FILE)` becomes `./FILE`, whose text it stands for. */
export function textOf(parts: readonly WordPart[]): string {
  const texts = parts.map((part) => {
    if (part.kind === "text") return part.text;
    if (part.kind === "quotes") return textOf(part.parts);
    if (part.kind === "parameter") return `$${part.name}`;
    const [command] = commandsIn(part);
    const [name, file] = command?.kind === "simple" ? command.words.map((word) => textOf(word.parts)) : [];
    return name === "cat" && file ? file.replace(/^(?![/$~.])/, "./") : "$(…)";
  });
  return texts.join("");
}

/** Finds the files of the learner that shell commands visibly run. */
function executedFiles(commands: string): string[] {
  return [...commandsIn(parseScript(commands, true))].flatMap((command) => {
    if (command.kind !== "simple") return [];
    const words = command.words.map(({ parts }) => textOf(parts));
    const [name = "", operand = ""] = words.filter((word) => !PREFIX_WORD.test(word));
    const isInterpreter = INTERPRETER.test(path.basename(name));
    if (name === "eval" || (isInterpreter && words.some((word) => /^-\w*c$/.test(word)))) return executedFiles(operand);
    const file = isInterpreter ? operand || `the input of ${name}` : name;
    return (isInterpreter || name.includes("/")) && !NOT_LEARNERS.test(file) ? [file] : [];
  });
}

const learnerFileWarnings = ({ name, run = "", script }: LabCheck): string[] =>
  [...new Set(executedFiles(script?.text ?? run))].map(
    (file) => `the check "${name}" runs ${file}, which learners can change: keep graders in the folder scripts`,
  );

const ANSWER_HEADING =
  /^\P{L}*(?:(?:the|show|sample|model) )?(?:(?:solutions?|answers?|hints?|tips?)(?: key)?(?![a-z]| [a-z]{4})|정답|해답|모범 ?답안|풀이|해설|힌트)/iu;

const isHeading = ({ token }: MarkdownNode): boolean => token.type === "heading_open";

/** Whether a section has at most a sentence without code before its fold, and so only announces it. */
function isFolded(following: readonly MarkdownNode[]): boolean {
  const [first, second] = following;
  const isLeadIn = first?.token.type === "paragraph_open" && !first.children[0].token.content.includes("`");
  return (isLeadIn ? second : first)?.token.type === "fold";
}

const shownHeadings = (nodes: readonly MarkdownNode[]): string[] =>
  nodes.flatMap((node, i) => {
    if (isHeading(node)) return isFolded(nodes.slice(i + 1)) ? [] : node.children[0].token.content;
    return node.token.type === "fold" ? [] : shownHeadings(node.children);
  });

const headingWarnings = (text: string): string[] =>
  shownHeadings(parseMarkdown(text))
    .filter((heading) => ANSWER_HEADING.test(heading))
    .map((heading) => `the section "${heading}" is shown as task text: put it in <details>, or under "### Hint"`);

export function reviewLab({ steps, exam, texts }: Lab): string[] {
  const at = (place: string, warnings: readonly string[]): string[] => warnings.map((text) => `${place}: ${text}`);
  return [
    ...(exam ? steps.flatMap(({ checks }, i) => at(`step ${i + 1}`, checks.flatMap(learnerFileWarnings))) : []),
    ...[...texts].flatMap(([language, { intro, steps: stepTexts, warnings = [] }]) => [
      ...at(`${language}.md`, [...warnings, ...headingWarnings(intro)]),
      ...stepTexts.flatMap(({ title, text }, i) =>
        at(`the text of step ${i + 1} (${language})`, headingWarnings(`## ${title}\n${text}`)),
      ),
    ]),
  ];
}
