/**
 * Saves a shell that runs a script, and continues it in a fork or a restored snapshot (see ../state/journal.ts). A saved snapshot
 * stores these types and the syntax trees in them, as `cluster/copies/snapshots/containers-shell.ts` declares them.
 */

import type { ProcessFiles } from "../../files/files.js";
import type { ReferenceResolver, ReferenceSaver } from "../../kernel/checkpoint/process-checkpoint.js";
import { describeLaunch } from "../../kernel/checkpoint/saved-process.js";
import type { Shell } from "../state/shell.js";
import type { Dialect } from "../syntax/dialect.js";
import type { SubshellBody } from "../syntax/tree.js";

/** What the way to the command in progress changes. A replay begins with the values from the script's start. */
function describeBeginning(shell: Shell) {
  const { callStack, depth, functionDepth, conditionDepth } = shell;
  const { currentBuiltin, inlineSourceName, sourcedFileName, isSourcing } = shell;
  const fields = { callStack, depth, functionDepth, conditionDepth };
  return { ...fields, currentBuiltin, inlineSourceName, sourcedFileName, isSourcing };
}

function describeState(shell: Shell, references: ReferenceSaver) {
  const { process, name, hasScriptName, pid, line, positional, substitutionStatus, pipeStatus, directoryStack } = shell;
  return {
    fields: { name, hasScriptName, pid, line, positional, substitutionStatus, pipeStatus, directoryStack },
    exitTrap: shell.exitTrap,
    getoptsPosition: shell.getoptsPosition,
    // A snapshot of 2.0.0 lacks these two.
    getoptsOfCallers: [...shell.getoptsOfCallers] as Shell["getoptsOfCallers"] | undefined,
    limits: new Map(Object.entries(process.limits)) as ReadonlyMap<string, string> | undefined,
    substitutionFds: [...shell.substitutionFds],
    ageMs: process.dateNow() - shell.startedAt,
    folder: process.files.folder,
    umask: process.files.umask,
    variables: shell.variables.save(),
    functions: new Map(shell.functions),
    aliases: new Map(shell.aliases),
    options: [...shell.options],
    shoptOptions: [...shell.shoptOptions],
    traps: shell.traps.save(),
    jobs: shell.jobs.save(references),
    journal: shell.journal.save(references),
  };
}

export interface SavedShell {
  readonly dialect: Dialect;
  /** Undefined unless it is a subshell. */
  readonly body: SubshellBody | undefined;
  readonly beginning: ReturnType<typeof describeBeginning>;
  readonly state: ReturnType<typeof describeState>;
}

/** Gives a new shell the state that it had in the origin. */
export function restoreScript(
  shell: Shell,
  { body, beginning, state }: SavedShell,
  references: ReferenceResolver,
): void {
  const { process } = shell;
  const fields = { ...beginning, ...state.fields };
  // This fails to compile if the shell no longer has a field under its stored name.
  Object.assign(shell, fields satisfies Pick<Shell, keyof typeof fields>);
  Object.assign(process.files, { folder: state.folder, umask: state.umask } satisfies Partial<ProcessFiles>);
  shell.exitTrap = state.exitTrap;
  shell.getoptsPosition = state.getoptsPosition;
  shell.getoptsOfCallers = [...(state.getoptsOfCallers ?? [])];
  process.limits = Object.fromEntries(state.limits ?? []);
  shell.substitutionFds = [...state.substitutionFds];
  shell.startedAt = process.dateNow() - state.ageMs;
  shell.variables.restore(state.variables);
  // In a snapshot of 2.0.0, an assignment to OPTIND has not yet moved the position.
  const optind = shell.variables.find("OPTIND")?.value;
  if (!state.getoptsOfCallers && Number(optind) !== state.getoptsPosition.index)
    shell.variables.onOptindChange?.(optind);
  for (const [name, definition] of state.functions) shell.functions.set(name, definition);
  for (const [name, text] of state.aliases) shell.aliases.set(name, text);
  for (const option of state.options) shell.options.add(option);
  for (const option of state.shoptOptions) shell.shoptOptions.add(option);
  shell.traps.restore(state.traps);
  shell.jobs.restore(state.jobs, references);
  shell.journal.restore(state.journal, references);
  keepProgress(shell, body);
}

function keepProgress(shell: Shell, body: SubshellBody | undefined): void {
  const { dialect, process } = shell;
  const beginning = describeBeginning(shell);
  process.checkpoint?.keepProgress((references): SavedShell | undefined =>
    // The journal does not follow these traps.
    shell.isInDebugOrReturnTrap ? undefined : { dialect, body, beginning, state: describeState(shell, references) },
  );
}

/** Call it just before a shell runs its script, or a subshell its body. */
export function beginScript(shell: Shell, body?: SubshellBody): void {
  const { process } = shell;
  if (!process.checkpoint) return;
  process.checkpoint.relaunch(describeLaunch(process.args, new Map(process.env), process.files), "script");
  shell.journal.start();
  keepProgress(shell, body);
}
