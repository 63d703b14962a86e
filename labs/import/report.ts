/** The report of an import: a summary of at most two screens, and the details for a file. Pure. */
import path from "node:path";
import type { ImportNote } from "./folder.js";
import type { ImportCause, ImportPhrases } from "./phrases.js";

const WIDTH = 100;
const MAX_READY_LINES = 20;
/** The summary has the notes themselves, if there are no more than this. */
const MAX_NOTES = 20;
const MAX_REASONS = 5;

export interface ImportedLab {
  readonly folder: string;
  readonly notes: readonly ImportNote[];
}

/** A scenario that became no lab. */
export interface LeftOutScenario {
  readonly folder: string;
  readonly reason: string;
}

export interface ImportedLabs {
  readonly labs: readonly ImportedLab[];
  readonly leftOut: readonly LeftOutScenario[];
}

const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
const section = (heading: string, lines: readonly string[]): string[] =>
  lines.length > 0 ? [heading, ...indent(lines)] : [];
const nameOf = ({ folder }: ImportedLab): string => path.basename(folder);

/** Formats each note as `FILE:LINE: MESSAGE`. */
export function formatNotes({ folder, notes }: ImportedLab): string[] {
  const lines = notes
    .toSorted((a, b) => a.file.localeCompare(b.file, "en", { numeric: true }) || (a.line ?? 0) - (b.line ?? 0))
    .map(({ file, line, message }) => `${path.join(folder, "scripts", file)}${line ? `:${line}` : ""}: ${message}`);
  return [...new Set(lines)];
}

/** Fills up to `maxLines` lines with items, and counts the rest. */
function fillLines(items: readonly string[], maxLines: number, phrases: ImportPhrases): string[] {
  const rows: string[][] = [];
  for (const [i, item] of items.entries()) {
    const row = rows.at(-1);
    if (row && [...row, item].join(", ").length <= WIDTH) row.push(item);
    else if (rows.length < maxLines) rows.push([item]);
    else {
      row?.push(phrases.more(items.length - i));
      break;
    }
  }
  return rows.map((row) => row.join(", "));
}

/** Lists what the notes are about, starting with what most labs share. */
function subjectsOf(labs: readonly ImportedLab[]): string[] {
  const counts = new Map<string, number>();
  for (const { notes } of labs) {
    for (const subject of new Set(notes.flatMap((note) => note.subject ?? [])))
      counts.set(subject, (counts.get(subject) ?? 0) + 1);
  }
  return [...counts].sort(([, a], [, b]) => b - a).map(([subject]) => subject);
}

/** Returns a section for each cause. `format` gets the labs that have it, without their other notes. */
function sectionsByCause(
  labs: readonly ImportedLab[],
  phrases: ImportPhrases,
  format: (affected: readonly ImportedLab[]) => string[],
): string[] {
  return (Object.keys(phrases.causes) as ImportCause[]).flatMap((cause) => {
    const affected = labs
      .map(({ folder, notes }) => ({ folder, notes: notes.filter((note) => note.cause === cause) }))
      .filter(({ notes }) => notes.length > 0);
    const count = labs.length > 1 ? ` (${phrases.scenarios(affected.length)})` : "";
    return section(`${phrases.causes[cause]}${count}:`, format(affected));
  });
}

export function summarizeLeftOut(leftOut: readonly LeftOutScenario[], phrases: ImportPhrases): string[] {
  const groups = [...new Set(leftOut.map(({ reason }) => reason))].map((reason) => ({
    reason,
    folders: leftOut.filter((scenario) => scenario.reason === reason).map(({ folder }) => folder),
  }));
  const rest = groups.splice(MAX_REASONS).flatMap(({ folders }) => folders);
  return section(phrases.leftOut(leftOut.length), [
    ...groups.flatMap(({ reason, folders }) => section(`${reason}:`, fillLines(folders, 2, phrases))),
    ...(rest.length > 0 ? [phrases.more(rest.length)] : []),
  ]);
}

const readyNames = (labs: readonly ImportedLab[]): string[] =>
  labs.filter(({ notes }) => notes.length === 0).map(nameOf);

export function formatSummary({ labs, leftOut }: ImportedLabs, phrases: ImportPhrases): string[] {
  const ready = readyNames(labs);
  const isShort = labs.flatMap(formatNotes).length <= MAX_NOTES;
  function summarize(affected: readonly ImportedLab[]): string[] {
    if (isShort) return affected.flatMap(formatNotes);
    const names = fillLines(affected.map(nameOf), 1, phrases).map(phrases.inLabs);
    return [...fillLines(subjectsOf(affected), 1, phrases), ...names];
  }
  return [
    ...section(phrases.ready(ready.length), fillLines(ready, MAX_READY_LINES, phrases)),
    ...section(phrases.toReplace(labs.length - ready.length), sectionsByCause(labs, phrases, summarize)),
    ...summarizeLeftOut(leftOut, phrases),
  ];
}

export const formatLeftOut = ({ folder, reason }: LeftOutScenario): string => `${folder}: ${reason}`;

export function formatDetails({ labs, leftOut }: ImportedLabs, phrases: ImportPhrases): string[] {
  const ready = readyNames(labs);
  const causes = sectionsByCause(labs, phrases, (affected) => affected.flatMap(formatNotes));
  return [
    ...section(phrases.ready(ready.length), ready),
    ...section(phrases.toReplace(labs.length - ready.length), causes),
    ...section(phrases.leftOut(leftOut.length), leftOut.map(formatLeftOut)),
  ];
}
