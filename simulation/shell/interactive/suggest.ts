/** Completion candidates: commands, files, variables, or a program's own suggestions. */

import { tryCall } from "../../errors.js";
import { findExecutableOrStub } from "../../kernel/find.js";
import { DEV_NULL, type Descriptor } from "../../kernel/streams/descriptor.js";
import { pipe } from "../../kernel/streams/pipe.js";
import { decode } from "../../lib/text/encoding.js";
import { builtinNames } from "../builtins/index.js";
import type { Shell } from "../state/shell.js";
import { parseCompletions, type Suggestion, type Suggestions } from "./cobra.js";
import type { CompletionUi } from "./editor.js";
import type { TypedWords } from "./words.js";

const MAX_OUTPUT = 1024 * 1024;
const toSuggestions = (texts: readonly string[]): Suggestion[] => texts.map((text) => ({ text }));

function suggestCommands(shell: Shell, prefix: string): Suggestion[] {
  const folders = (shell.get("PATH") ?? "").split(":").filter((folder) => folder !== "");
  const names = [
    ...builtinNames(shell.dialect),
    ...shell.functions.keys(),
    ...shell.aliases.keys(),
    ...folders.flatMap((folder) => tryCall(() => shell.process.files.names(folder)) ?? []),
  ];
  return toSuggestions([...new Set(names)].filter((name) => name.startsWith(prefix)).sort());
}

function suggestPaths(
  shell: Shell,
  prefix: string,
  { suggestsFolders: onlyFolders = false, extensions }: Omit<Suggestions, "all"> = {},
): Suggestion[] {
  const { files } = shell.process;
  const nameStart = prefix.lastIndexOf("/") + 1;
  const folderPrefix = prefix.slice(0, nameStart);
  const folder = folderPrefix.replace(/^~(?=\/)/, shell.get("HOME") ?? "~") || ".";
  const name = prefix.slice(nameStart);

  const hasWantedExtension = (entry: string): boolean =>
    !extensions || extensions.some((extension) => entry.endsWith(`.${extension}`));
  const dotEntries = /^\.\.?$/.test(name) ? [name] : [];
  const entries = [...dotEntries, ...(tryCall(() => files.names(folder)) ?? [])];

  const suggestions: Suggestion[] = [];
  for (const entry of entries) {
    const isHidden = entry.startsWith(".") && !name.startsWith(".");
    if (isHidden || !entry.startsWith(name)) continue;
    if (files.kind(`${folder}/${entry}`) === "directory") suggestions.push({ text: `${folderPrefix}${entry}/` });
    else if (!onlyFolders && hasWantedExtension(entry)) suggestions.push({ text: folderPrefix + entry });
  }
  return suggestions;
}

async function readCompleterOutput(reader: Descriptor): Promise<string> {
  // Read without `process.until`, because ^C may abandon this read before the program exits.
  const readChunk = (): Promise<Uint8Array | undefined> => new Promise((resolve) => reader.source?.read(resolve));
  const chunks: Uint8Array[] = [];
  let size = 0;
  for (let bytes = await readChunk(); bytes && size < MAX_OUTPUT; bytes = await readChunk()) {
    chunks.push(bytes);
    size += bytes.length;
  }
  return decode(Buffer.concat(chunks));
}

/** Runs a completion program and returns its output. ^C interrupts it. */
async function runCompleter(
  shell: Shell,
  args: readonly string[],
  ui: CompletionUi,
  extraEnv: Readonly<Record<string, string>> = {},
): Promise<string> {
  const env = new Map([...shell.variables.environment(), ...Object.entries(extraEnv)]);
  const { reader, writer } = pipe();
  // Capture only standard output.
  const descriptors = new Map([DEV_NULL, writer, DEV_NULL].entries());
  const child = tryCall(() =>
    shell.process.run({ ...findExecutableOrStub(shell.process.files, env, args), env, descriptors, leads: true }),
  );
  if (!child) return "";

  reader.retain();
  try {
    const text = await ui.interruptible(readCompleterOutput(reader));
    // After ^C, interrupt the program's process group, which a negative PID addresses.
    if (text === undefined) shell.process.machine.signal(-child.pid, "INT");
    return text ?? "";
  } finally {
    reader.release();
  }
}

/**
 * Returns candidates from the rule that the `complete` built-in registered for the command, or undefined if there is no
 * such rule.
 */
async function suggestFromRule(
  shell: Shell,
  typed: readonly string[],
  line: string,
  ui: CompletionUi,
): Promise<Suggestions | undefined> {
  const [command] = typed;
  const rule = shell.completions.get(command) ?? shell.completions.get(command.slice(command.lastIndexOf("/") + 1));
  if (!rule) return undefined;
  const { cobraProgram, program, words = [], text: _, ...hints } = rule;
  if (cobraProgram !== undefined)
    return parseCompletions(await runCompleter(shell, [cobraProgram, "__complete", ...typed.slice(1)], ui));

  let output = "";
  if (program !== undefined) {
    const currentWord = typed.at(-1) ?? "";
    const previousWord = typed.at(-2) ?? "";
    const completionEnv = { COMP_LINE: line, COMP_POINT: String(Buffer.byteLength(line)) };
    const args = [...program.split(/\s+/), command, currentWord, previousWord];
    output = await runCompleter(shell, args, ui, completionEnv);
  }
  return { ...hints, all: toSuggestions([...words, ...output.split("\n").filter((text) => text !== "")]) };
}

/** Returns the completion candidates that start with `prefix`. */
export async function suggest(
  shell: Shell,
  typed: TypedWords,
  prefix: string,
  line: string,
  ui: CompletionUi,
): Promise<Suggestions> {
  const { words, isRedirectionTarget } = typed;
  // After `$` or `${`, complete a variable name.
  const [, opener, name] = /^(\$\{?)(\w*)$/.exec(prefix) ?? [];
  if (name !== undefined && typed.openQuote !== "'") {
    const names = shell.variables.names().filter((variableName) => variableName.startsWith(name));
    const closer = opener === "$" ? "" : "}";
    return { all: toSuggestions(names.map((variableName) => `${opener}${variableName}${closer}`)) };
  }

  // The first word is a command name, unless it looks like a path or an assignment.
  if (words.length === 1 && !isRedirectionTarget && !/[/=]/.test(words[0]))
    return { all: suggestCommands(shell, prefix) };

  const isArgument = words.length !== 1 && !isRedirectionTarget;
  const ruleResult = isArgument ? await suggestFromRule(shell, words, line, ui) : undefined;
  const suggestions = (ruleResult?.all ?? []).filter(({ text }) => text.startsWith(prefix));
  if (suggestions.length > 0) return { ...ruleResult, all: suggestions };

  const fallsBackToPaths = !ruleResult || ruleResult.suggestsFiles || ruleResult.suggestsFolders;
  if (!fallsBackToPaths) return { all: [] };
  const wantsFolder = !ruleResult && !isRedirectionTarget && /^(?:cd|pushd|rmdir)$/.test(words[0]);
  return { all: suggestPaths(shell, prefix, wantsFolder ? { suggestsFolders: true } : ruleResult) };
}
