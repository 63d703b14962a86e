/**
 * Splits the text of a file into YAML or JSON documents, and parses them. Source: apimachinery pkg/util/yaml
 * YAMLReader, YAMLOrJSONDecoder.
 */

import { MultilineError } from "../../api/kinds/text.js";
import { type ExactJson, toPlainJson } from "../../api/machinery/json.js";
import { yamlToJson } from "../../server/codec/yaml.js";
import { describePastingMistake } from "./pasted-text.js";
import { readTextFile } from "./text-file.js";

export interface SourceDocument {
  readonly text: string;
  /** The number of the document's first line in the file, counted from 1. */
  readonly line: number;
}

/**
 * Matches a YAML document marker, `---` or `...`. A marker ends the document even inside a block scalar. kubectl drops
 * the text between `...` and the next `---`, whereas mockube treats that text as another document.
 */
const MARKER = /^(?:---(?=[\s#]|$)|\.\.\.(?=\s|$))/;
/** A blank line, a comment or a directive. */
const NO_CONTENT = /^\s*(?:#|$)|^%/;

/**
 * Splits a file into its non-empty documents. As in kubectl, a missing final newline is added, which affects a trailing
 * block scalar.
 */
export function splitDocuments(text: string): SourceDocument[] {
  const rawLines = text.replace(/\r\n?/g, "\n").replace(/\n$/, "").split("\n");
  const documents: { lines: string[]; line: number }[] = [];
  // The lines of the current document. Undefined until its first line with content.
  let lines: string[] | undefined;
  for (const [i, rawLine] of rawLines.entries()) {
    const isMarker = MARKER.test(rawLine);
    if (isMarker) lines = undefined;
    const line = isMarker ? rawLine.slice("---".length).trimStart() : rawLine;
    if (!lines && !NO_CONTENT.test(line)) {
      lines = [];
      documents.push({ lines, line: i + 1 });
    }
    lines?.push(line);
  }
  return documents.flatMap(({ lines, line }) => splitJsonStream({ text: `${lines.join("\n")}\n`, line }));
}

/**
 * Matches a brace, a double-quoted string, a single-quoted string or a comment. The last three are matched to skip the
 * braces in them.
 */
const TOKEN = /[{}]|"[^"\\]*(?:\\.[^"\\]*)*"?|(?<=[\s,[{'])'[^']*'|(?<=\s)#.*/g;

/** Splits concatenated JSON objects into separate documents. */
function splitJsonStream(document: SourceDocument): SourceDocument[] {
  const { text } = document;
  if (!/^\s*\{/.test(text)) return [document];

  const objects: SourceDocument[] = [];
  const gapBeforeObject = /\s*(?=\{)/y;
  let { line } = document;
  let start = text.indexOf("{");
  let depth = 0;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (token === "{") depth++;
    if (token !== "}") continue;
    depth--;
    if (depth > 0) continue;

    // A top-level object ends here. Split only if another one follows.
    gapBeforeObject.lastIndex = index + 1;
    if (!gapBeforeObject.test(text)) break;
    const object = text.slice(start, gapBeforeObject.lastIndex);
    objects.push({ text: object, line });
    line += object.split("\n").length - 1;
    start = gapBeforeObject.lastIndex;
  }
  return [...objects, { text: text.slice(start), line }];
}

/** Prepends blank lines to a document, so that parser errors report its line numbers in the file. */
const padToSourceLine = ({ text, line }: SourceDocument): string => "\n".repeat(line - 1) + text;

const describeTrailingText = (source: string, line: number): string =>
  `${source}, line ${line}: unexpected text after the end of the document. Check the indentation, or separate documents with ---`;
const describeSecondDocument = (source: string, { line }: SourceDocument): string =>
  `${source}, line ${line}: a second document begins here, but this file may contain only one`;

export const findSyntaxError = (text: string): Promise<string | undefined> =>
  yamlToJson(text).then(
    () => undefined,
    (error: Error) => error.message,
  );

/** A document with duplicate keys or trailing text still has a value, which is the one that kubectl would use. */
export interface ParsedDocument {
  readonly value?: unknown;
  readonly problem?: { readonly type: "syntax" | "duplicate-keys" | "trailing-text"; readonly error: Error };
}

/** Parses one document. An error names `source` and the line. */
export async function inspectDocument(document: SourceDocument, source: string): Promise<ParsedDocument> {
  // The parser's errors name no line 1. Padding up to the real line would take quadratic time in a file of errors.
  const padding = Math.min(1, document.line - 1);
  const offset = document.line - 1 - padding;
  const inFile = (message: string): string => message.replace(/\bline (\d+)\b/, (_, n) => `line ${Number(n) + offset}`);
  const text = "\n".repeat(padding) + document.text;

  const parsed = await yamlToJson(document.text).catch(() => undefined);
  if (!parsed) {
    const message = (await findSyntaxError(text)) ?? "invalid YAML";
    const mistake = await describePastingMistake(text, message, findSyntaxError);
    const error = new Error(`${source}: ${inFile(message)}${mistake ? `; ${inFile(mistake)}` : ""}`);
    return { problem: { type: "syntax", error } };
  }
  const value = toPlainJson(parsed.value as ExactJson);
  if (parsed.duplicateKeyErrors.length > 0) {
    const { duplicateKeyErrors } = await yamlToJson(text);
    const error = new MultilineError(duplicateKeyErrors.map((duplicate) => `${source}: yaml: ${inFile(duplicate)}`));
    return { value, problem: { type: "duplicate-keys", error } };
  }
  if (parsed.trailingLine === undefined) return { value };
  const error = new Error(describeTrailingText(source, document.line + parsed.trailingLine));
  return { value, problem: { type: "trailing-text", error } };
}

/** Like `inspectDocument`, but throws for any problem. */
export async function parseDocument(document: SourceDocument, source: string): Promise<unknown> {
  const { value, problem } = await inspectDocument(document, source);
  if (problem) throw problem.error;
  return value;
}

/** Parses a file with a single YAML or JSON document. Returns null if the file is empty. */
export async function readYamlFile(file: string): Promise<unknown> {
  const [document, second] = splitDocuments(await readTextFile(file));
  if (second) throw new Error(describeSecondDocument(file, second));
  return document ? parseDocument(document, file) : null;
}

/**
 * Returns the text of a file's first document, and leaves syntax errors for the caller's decoder to report. If more
 * text follows that document, `onIgnored` is called. The caller decides whether that is an error, because
 * kube-apiserver accepts such configuration files.
 */
export async function readYamlText(file: string, onIgnored: (message: string) => void): Promise<string> {
  const [document, second] = splitDocuments(await readTextFile(file));
  if (!document) return "";
  const parsed = await yamlToJson(document.text).catch(() => undefined);
  if (parsed?.trailingLine !== undefined) onIgnored(describeTrailingText(file, document.line + parsed.trailingLine));
  if (second) onIgnored(describeSecondDocument(file, second));
  return padToSourceLine(document);
}
