/**
 * The topics of `mockube help`, for the command, a class's terminals and the web UI. They are the sections of the page of
 * storage recipes, which is embedded because not every package has the documentation.
 */
/// <reference path="./page.d.ts" />
import PAGE from "../../docs/storage-recipes.md" with { type: "text" };

export interface HelpTopic {
  readonly name: string;
  /** The first paragraph of the section. */
  readonly summary: string;
  /** Markdown: the opening of the page, which says what cluster the commands act on, and then the section. */
  readonly text: string;
}

// The list of contents consists of links, which lead nowhere in a terminal.
const recipes = PAGE.replace(/^\*\*On this page:\*\*.*?\n\n/ms, "");
const [head = "", ...sections] = recipes.split(/^(?=## )/m);
const opening = head.replace(/^# .*/, "").trim();

export const HELP_TOPICS: readonly HelpTopic[] = sections.map((section) => {
  const [heading = "", summary = ""] = section.split("\n\n");
  return { name: heading.slice("## ".length), summary, text: `${opening}\n\n${section.trim()}` };
});

export const findHelpTopic = (name: string | undefined): HelpTopic | undefined =>
  HELP_TOPICS.find((topic) => topic.name === name);

const CODE = /```.*?```|`[^`]+`/gs;
/** In the page's code, these words always start a command. */
const PROGRAM = /\b(?:kubectl|helm|mockube help [\w-]+)(?=[ `])/g;
const ABOUT_CURRENT_CLUSTER = /^\*\*These commands act on.*?`kubectl config current-context`\./s;

/** Returns the text of a topic for one cluster. `flag` is empty, or selects it and begins with a space. */
export function topicTextFor({ text }: HelpTopic, flag: string): string {
  if (!flag) return text;
  return text
    .replace(ABOUT_CURRENT_CLUSTER, "**These commands act on the cluster whose kubeconfig they name.**")
    .replace(CODE, (code) => code.replace(PROGRAM, (program) => program + flag));
}

/** Returns a heading, and a line for each topic. */
export function listHelpTopics(): string[] {
  const width = Math.max(...HELP_TOPICS.map(({ name }) => name.length));
  const rows = HELP_TOPICS.map(({ name, summary }) => `  ${name.padEnd(width)}  ${summary}`);
  return ["Topics of `mockube help TOPIC`:", ...rows];
}
