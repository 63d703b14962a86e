/** Formats Markdown for the terminal of this process. */
import { codeBlockLines, markdownLines, type TextStyle } from "../../labs/text/terminal-text.js";
import { bold, cyan } from "./print.js";

/** Prose is wrapped at no more than 100 columns on a terminal, and not at all otherwise. */
export const terminalStyle = (): TextStyle => ({
  width: process.stdout.isTTY ? Math.min(process.stdout.columns || 80, 100) : Number.POSITIVE_INFINITY,
  bold,
  strong: bold,
  code: cyan,
  codeSpan: cyan,
});

export const formatCodeBlock = (code: string): readonly string[] => codeBlockLines(code, terminalStyle());

export const renderMarkdown = (markdown: string): readonly string[] => markdownLines(markdown, terminalStyle());
