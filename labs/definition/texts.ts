/** Parses a lab's Markdown file, which has a title and one section per step with hints and failure messages. */
import type { Env } from "markdown-it";
import { parseMarkdown } from "../../ui/markdown/tree.js";
import { foldsIn, normalizeMarkup, replaceFolds } from "./markup.js";

export interface StepTexts {
  readonly title: string;
  readonly text: string;
  readonly hints: readonly string[];
  /** An explanation of the solution, for a learner who has solved the step. */
  readonly why?: string;
  /** The messages of failing checks, by the name of the check. */
  readonly failureMessages: ReadonlyMap<string, string>;
}

export interface LabTexts {
  readonly title: string;
  readonly intro: string;
  /** The lab's sentence in the course list. */
  readonly summary?: string;
  readonly steps: readonly StepTexts[];
  /** Blocks that are not closed. */
  readonly warnings?: readonly string[];
}

interface LabTextOptions {
  /** Whether folds become hints, which an exam shows only after its end. */
  readonly isExam?: boolean;
  /** Reads the file that a line `{{include PATH}}` names. */
  readonly include?: (name: string) => string;
}

interface Section {
  /** The heading's level: 1 for `#`, up to 3 for `###`. */
  readonly depth: number;
  readonly title: string;
  readonly text: string;
}

/** Appends the definitions of the reference links that a section uses, because each section is rendered on its own. */
function withLinkDefinitions(text: string, { references = {} }: Env): string {
  const used = Object.entries(references).filter(([label]) => text.toUpperCase().includes(`[${label}]`));
  return [text, ...used.map(([label, { href }]) => `[${label}]: <${href}>`)].join("\n\n");
}

/** Splits Markdown at its `#`, `##` and `###` headings, apart from those in lists and quotes. */
function splitSections(text: string, env: Env): Section[] {
  const lines = text.split(/\r\n?|\n/);
  const headings = parseMarkdown(text, env)
    .filter(({ token }) => token.type === "heading_open" && /^#{1,3}$/.test(token.markup))
    .map(({ token, children: [title] }) => ({
      depth: token.markup.length,
      title: title.token.content,
      line: token.map?.[0] ?? 0,
    }));
  return headings.map(({ depth, title, line }, i) => {
    const body = lines.slice(line + 1, headings[i + 1]?.line).join("\n");
    // Keep the first line's indentation, which may make it a code block.
    const trimmed = body.replace(/^\s*\n/, "").trimEnd();
    return { depth, title, text: trimmed };
  });
}

/** The texts of a step while they are being parsed. */
interface StepTextsDraft {
  title: string;
  text: string;
  hints: string[];
  why?: string;
  failureMessages: Map<string, string>;
}

const formatSubsection = ({ title, text }: Section): string => `\n\n### ${title}\n\n${text}`;

/**
 * Adds a third-level section to a step. `### Hint`, `### Why` and `### Missing: NAME` are special sections. Any other
 * becomes part of the step's text.
 */
function addSubsection(step: StepTextsDraft, section: Section): void {
  const checkName = /^Missing: *(.+)$/.exec(section.title)?.[1];
  if (checkName) step.failureMessages.set(checkName, section.text);
  else if (section.title === "Hint") step.hints.push(section.text);
  else if (section.title === "Why") step.why = section.text;
  else step.text += formatSubsection(section);
}

const SPECIAL_TITLE = /^(?:Missing: *.+|Hint|Why)$/;
const INCLUDE_LINE = /^\{\{include +(.+?) *\}\}[ \t]*$/gm;

/** Parses a lab's Markdown, in which `#` is the lab's title and each `##` starts a step. */
export function parseLabTexts(source: string, { isExam, include = () => "" }: LabTextOptions = {}): LabTexts {
  const env: Env = {};
  const warnings: string[] = [];
  /** An exam's folds that belong to no task yet. Those of the introduction go to the first task. */
  const folds: string[] = [];

  // Files are included after the text is split, so that their headings start no step.
  function expand(section: Section, isHelp: boolean): Section {
    let text = section.text.replace(
      INCLUDE_LINE,
      (_, name: string) => `${normalizeMarkup(include(name), warnings, name)}\n`,
    );
    if (isExam && !isHelp) {
      folds.push(...foldsIn(text).map((fold) => withLinkDefinitions(fold, env)));
      text = replaceFolds(text, () => "");
    }
    return { ...section, text: withLinkDefinitions(text.trimEnd(), env) };
  }

  const steps: StepTextsDraft[] = [];
  let title = "";
  let intro = "";
  let summary: string | undefined;
  for (const written of splitSections(normalizeMarkup(source, warnings), env)) {
    const step = steps.at(-1);
    const section = expand(written, step !== undefined && written.depth === 3 && SPECIAL_TITLE.test(written.title));
    if (section.depth === 1) {
      title = section.title;
      intro = section.text;
    } else if (section.depth === 2) {
      steps.push({ title: section.title, text: section.text, hints: [], failureMessages: new Map() });
    } else if (step) {
      addSubsection(step, section);
    } else if (section.title === "Course list") {
      summary = section.text;
    } else {
      intro += formatSubsection(section);
    }
    steps.at(-1)?.hints.push(...folds.splice(0));
  }
  return { title, intro, summary: summary ?? firstSentence(intro), steps, ...(warnings.length > 0 && { warnings }) };
}

function firstSentence(text: string): string | undefined {
  const paragraph = parseMarkdown(text).find(({ token }) => token.type === "paragraph_open")?.children[0].token.content;
  return paragraph?.split(/(?<=[.!?])\s/, 1)[0];
}
