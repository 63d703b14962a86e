/** Parses a lab's Markdown file, which has a title and one section per step with hints and failure messages. */
export interface StepTexts {
  readonly title: string;
  readonly text: string;
  readonly hints: readonly string[];
  /** Why the solution works, for a learner who has found it. */
  readonly why?: string;
  /** The messages of failing checks, by the name of the check. */
  readonly missing: ReadonlyMap<string, string>;
}

export interface LabTexts {
  readonly title: string;
  readonly intro: string;
  readonly steps: readonly StepTexts[];
}

interface Section {
  readonly depth: number;
  readonly title: string;
  readonly text: string;
}

/** Splits Markdown at its headings, apart from lines in code blocks. */
function splitSections(text: string): Section[] {
  const sections: { depth: number; title: string; lines: string[] }[] = [];
  let isCode = false;
  for (const line of text.split(/\r?\n/)) {
    if (line.startsWith("```")) isCode = !isCode;
    const [, marks, title] = (isCode ? undefined : /^(#{1,3}) +(.+?) *$/.exec(line)) ?? [];
    if (marks && title) sections.push({ depth: marks.length, title, lines: [] });
    else sections.at(-1)?.lines.push(line);
  }
  return sections.map(({ depth, title, lines }) => ({ depth, title, text: lines.join("\n").trim() }));
}

/**
 * Parses a lab's Markdown. `### Hint`, `### Why` and `### Missing: NAME` are special sections. Other third-level
 * headings are part of the step's text.
 */
export function parseLabTexts(text: string): LabTexts {
  const steps: { title: string; text: string; hints: string[]; why?: string; missing: Map<string, string> }[] = [];
  let [title, intro] = ["", ""];
  for (const section of splitSections(text)) {
    const step = steps.at(-1);
    if (section.depth === 1) [title, intro] = [section.title, section.text];
    else if (section.depth === 2)
      steps.push({ title: section.title, text: section.text, hints: [], missing: new Map() });
    else if (step) {
      const [, name] = /^Missing: *(.+)$/.exec(section.title) ?? [];
      if (name) step.missing.set(name, section.text);
      else if (section.title === "Hint") step.hints.push(section.text);
      else if (section.title === "Why") step.why = section.text;
      else step.text += `\n\n### ${section.title}\n\n${section.text}`;
    }
  }
  return { title, intro, steps };
}
