/**
 * Makes a solution work after the learner has changed the files that it uses. The solution gets further commands, which
 * copy the learner's versions and restore the step's. So merely reading a solution changes none of the learner's work.
 */
import path, { posix } from "node:path";
import { succeeds, unlessThrows } from "../../api/machinery/unless-throws.js";
import { MAX_FILE_BYTES } from "../../ui/protocol/editor.js";
import { quoteForSh } from "../commands/run.js";
import { type LabFolder, listFiles, readFile, saveFile } from "../editor/folder.js";
import { hostFolder } from "../editor/host-folder.js";
import { usesOnlySimulatedShell } from "../laptop/learner-home.js";
import type { LabSession } from "./session.js";

/** A file in the learner's folder, with the texts that the solution's files had when the step began. */
const RECORD = ".step-files";
const LEARNERS_COPY = /\.mine-\w{6}$/;
/** Matches commands that read files which they do not name, such as a kustomization's base. */
const USES_ANY_FILE = /\b(?:kubectl|helm)\b.* (?:-k|kustomize|\.\/?)(?!\S)|\*\.ya?ml/;

type FileTexts = Map<string, string>;

const pathsIn = (commands: string): string[] =>
  commands.split(/[\s"'=<>|;&(),]+/).map((word) => word.replace(/^(?:\.|~|\$HOME|\/root)\/|\/$/g, ""));

const uses = (commands: string, name: string): boolean =>
  USES_ANY_FILE.test(commands) || pathsIn(commands).some((word) => name === word || name.startsWith(`${word}/`));

/** Returns undefined for anything that the editor would refuse, such as a link or a binary file. */
function readText(folder: LabFolder, name: string): string | undefined {
  const file = unlessThrows(() => readFile(folder, name));
  return file?.version ? file.text : undefined;
}

/** Returns false if it fails. A full disk must not keep a learner from a step or its solution. */
const writeText = (folder: LabFolder, name: string, text: string): boolean =>
  succeeds(() => saveFile(folder, name, Buffer.from(text), readFile(folder, name).version));

/** Reads the files that a solution uses, as far as they fit into the record. */
function readUsedFiles(folder: LabFolder, solution: string): FileTexts {
  const texts: FileTexts = new Map();
  let bytesLeft = MAX_FILE_BYTES / 2;
  for (const name of listFiles(folder).names) {
    const text = uses(solution, name) && !LEARNERS_COPY.test(name) ? readText(folder, name) : undefined;
    if (text === undefined || Buffer.byteLength(text) > bytesLeft) continue;
    bytesLeft -= Buffer.byteLength(text);
    texts.set(name, text);
  }
  return texts;
}

/** A resumed step may have no record, and the learner may have deleted or damaged it. */
function readRecord(folder: LabFolder, step: number): FileTexts {
  try {
    const entries = Object.entries(JSON.parse(readText(folder, RECORD) ?? "")[step]);
    return new Map(entries.map(([name, text]) => [name, String(text)]));
  } catch {
    return new Map();
  }
}

const learnerFolderOf = async ({ home, commandEnvironment }: LabSession): Promise<LabFolder> =>
  home?.folder() ?? hostFolder(commandEnvironment.folder);

/** Whether setup commands run in a copy of the lab's files, which the learner cannot change. */
const hasSetupCopy = ({ home, lab }: LabSession): boolean => home !== undefined && !usesOnlySimulatedShell(lab);

/** Call it after the step's setup. */
export async function recordStepFiles(session: LabSession, step: number): Promise<void> {
  const solution = session.lab.steps[step]?.solution;
  // A class need not start every learner's machine for the first step.
  if (!solution || session.lab.exam || (step === 0 && hasSetupCopy(session))) return;
  const folder = await learnerFolderOf(session);
  const texts = readUsedFiles(folder, solution);
  if (texts.size > 0) writeText(folder, RECORD, JSON.stringify({ [step]: Object.fromEntries(texts) }));
}

/** Whether the lab may mean a file to have changed before the current step. */
function mayHaveChanged(session: LabSession, name: string): boolean {
  const { lab, progress } = session;
  const isInEarlierTask = lab.steps.slice(0, progress.step).some(({ solution }) => !solution || uses(solution, name));
  const isInSetup = lab.steps
    .slice(0, progress.step + 1)
    .some(({ before = "", setup }) => setup || uses(`${before}`, name));
  return isInEarlierTask || (isInSetup && !hasSetupCopy(session));
}

/** Prefers the lab's own version of a file, because the learner may have broken it before the step began. */
function findOriginals(session: LabSession, folder: LabFolder, solution: string): FileTexts {
  const labFiles = hasSetupCopy(session) ? session.commandEnvironment.folder : path.join(session.lab.folder, "files");
  const untouched = [...readUsedFiles(hostFolder(labFiles), solution)].filter(
    ([name]) => !mayHaveChanged(session, name),
  );
  return new Map([...readRecord(folder, session.progress.step), ...untouched]);
}

/** Copies stay out of subfolders, where a chart or `--from-file` would pick them up. */
const flatten = (name: string): string => name.replaceAll("/", "+");
const operand = (name: string): string => quoteForSh(name.replace(/^-/, "./-"));
const keepCommand = (name: string): string =>
  `cp ${operand(name)} "$(mktemp ${operand(`${flatten(name)}.mine-XXXXXX`)})"`;

/** Returns the commands to run before the current step's solution. They are empty if its files are unchanged. */
export async function prepareFileCommands(session: LabSession): Promise<string> {
  const solution = session.lab.steps[session.progress.step]?.solution;
  if (!solution || session.lab.exam) return "";
  const folder = await learnerFolderOf(session);
  const originals = findOriginals(session, folder, solution);
  const { names: existing } = listFiles(folder);

  // The solution may overwrite a file that the learner has created.
  const lines = existing.filter((name) => !originals.has(name) && pathsIn(solution).includes(name)).map(keepCommand);
  for (const [name, text] of originals) {
    const current = readText(folder, name);
    const source = `.${flatten(name)}.orig`;
    if (current === text || !writeText(folder, source, text)) continue;
    const operands = `${operand(source)} ${operand(name)}`;
    if (current !== undefined || existing.includes(name)) {
      lines.push(`${keepCommand(name)} && cp ${operands}`);
      continue;
    }
    if (name.includes("/")) lines.push(`mkdir -p ${operand(posix.dirname(name))}`);
    // The learner may have written the file again by the time that this runs.
    lines.push(`test -e ${operand(name)} || cp ${operands}`);
  }
  return lines.map((line) => `${line}\n`).join("");
}

/** Puts commands before a solution, but after its `#!` line, which chooses the shell. */
export const prependCommands = (commands: string, solution: string): string =>
  solution.replace(/^(?:#!.*\n)?/, (firstLine) => firstLine + commands);
