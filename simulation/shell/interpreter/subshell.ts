/** Starts subshells: for `( … )`, the parts of a pipeline, background jobs and substitutions. Each is a process of its own. */

import { OutOfMemory } from "../../errors.js";
import { type Child, waitForChild } from "../../kernel/child.js";
import type { Descriptor } from "../../kernel/streams/descriptor.js";
import { pipe } from "../../kernel/streams/pipe.js";
import { fromBytes, toBytes } from "../../lib/io/bytes.js";
import { ChunkBuffer } from "../../lib/io/chunk-buffer.js";
import { decode } from "../../lib/text/encoding.js";
import { ShellError, ShellExit } from "../errors.js";
import { Resources } from "../state/journal.js";
import { Shell } from "../state/shell.js";
import { runCoroutine, type Steps } from "../steps.js";
import { literalWord } from "../syntax/scanner.js";
import type { CommandList, ShellCommand, SubshellBody, WordPart } from "../syntax/tree.js";
import { beginScript } from "./continuation.js";
import { runChain, runCommand, runList } from "./run.js";
import { runMain } from "./source.js";

interface SubshellOptions {
  readonly descriptors?: ReadonlyMap<number, Descriptor>;
  readonly isGroupLeader?: boolean;
  prepare?(subshell: Shell): void;
}

/** The maximum output size of a command substitution. */
const MAX_OUTPUT_BYTES = 32 * 1024 * 1024;
/** A process substitution gets the highest free descriptor up to this one. */
const MAX_SUBSTITUTION_FD = 63;

const withoutNulBytes = (bytes: Uint8Array): Uint8Array =>
  bytes.includes(0) ? toBytes(fromBytes(bytes).replace(/\0+/g, "")) : bytes;

/** Decodes the output of a command substitution, without its trailing newlines. */
function decodeSubstitutionOutput(chunks: readonly Uint8Array[]): string {
  const text = decode(chunks.length === 1 ? chunks[0] : Buffer.concat(chunks));
  let end = text.length;
  while (text[end - 1] === "\n") end--;
  return text.slice(0, end);
}

/** Rewrites bash's `$(<file)` as `$(cat <file)`. */
function rewriteFileRead({ isBash }: Shell, list: CommandList): CommandList {
  const [chain] = list;
  const [command] = chain?.first.commands ?? [];
  if (!isBash || command?.kind !== "simple") return list;

  const { words, assignments, redirections } = command;
  const isOnlyCommand = list.length === 1 && chain.rest.length === 0 && chain.first.commands.length === 1;
  const isLoneRedirection = words.length === 0 && assignments.length === 0 && redirections.length === 1;
  if (!isOnlyCommand || !isLoneRedirection || redirections[0].operator !== "<") return list;

  const cat: ShellCommand = { ...command, words: [literalWord("cat")] };
  return [{ ...chain, first: { ...chain.first, commands: [cat] } }];
}

/** Nothing follows the body, so the subshell may exec its last command. */
function* stepsOf(shell: Shell, body: SubshellBody): Steps<number> {
  switch (body.kind) {
    case "list":
      return yield* runList(shell, body.list, true);
    case "command":
      return yield* runCommand(shell, body.command, true);
    case "chain":
      yield* runChain(shell, body.chain, true);
      return shell.status;
    case "timer":
      yield shell.process.sleep(body.untilAgeMs - (shell.process.dateNow() - shell.startedAt));
      return 0;
  }
}

export async function runSubshellBody(shell: Shell, body: SubshellBody): Promise<number> {
  try {
    return await runCoroutine(stepsOf(shell, body));
  } catch (error) {
    // In bash, a subshell exits with 1 after an error, regardless of the error's usual status.
    if (!(error instanceof ShellError) || !shell.isBash) throw error;
    await shell.reportError(error);
    throw new ShellExit(1);
  }
}

/** Starts a subshell. `prepare` is called in it before its body. */
export function forkSubshell(
  shell: Shell,
  body: SubshellBody,
  { descriptors, isGroupLeader, prepare }: SubshellOptions = {},
): Child {
  // Copy the state now, because the parent may change it before the subshell starts.
  const subshell = new Shell(shell.process, shell.dialect, shell);
  return shell.start({
    args: shell.process.args,
    program: (process) => {
      subshell.process = process;
      subshell.traps.process = process;
      process.allocate(subshell.variables.bytesPerCopy);
      prepare?.(subshell);
      beginScript(subshell, body);
      return runMain(subshell, () => runSubshellBody(subshell, body));
    },
    env: shell.process.env,
    descriptors,
    ...(isGroupLeader ? { leads: isGroupLeader } : {}),
  });
}

/** Runs a command substitution, `$(…)`. */
export async function substituteCommand(shell: Shell, list: CommandList): Promise<string> {
  const { journal } = shell;
  const { position } = journal;
  // In a copy, the journal has the origin's result, or else its running child and the output that it has read so far.
  const originResult = journal.begin<string>();
  if (originResult !== undefined) return originResult;
  const { children, descriptors, output: chunks } = journal.call(() => startSubstitution(shell, list));
  const [child] = children;
  const reader = descriptors.get(0) as Descriptor;
  const buffer = new ChunkBuffer(shell.process, chunks);
  try {
    shell.process.causes.foreground = children;
    for (let bytes = await shell.readChunk(reader); bytes; bytes = await shell.readChunk(reader)) {
      const kept = withoutNulBytes(bytes);
      if (kept.length > 0) buffer.add(kept);
      if (buffer.length > MAX_OUTPUT_BYTES) throw new OutOfMemory();
    }
    shell.substitutionStatus = await waitForChild(shell.process, child);
    shell.causes.endSubstitution(child);
    return journal.finish(position, decodeSubstitutionOutput(chunks));
  } finally {
    buffer.clear();
    reader.release();
  }
}

function startSubstitution(shell: Shell, list: CommandList): Resources {
  const { reader, writer } = pipe();
  const { loopDepth } = shell;
  const child = forkSubshell(
    shell,
    { kind: "list", list: rewriteFileRead(shell, list) },
    {
      descriptors: new Map([...shell.process.descriptors, [1, writer]]),
      prepare(subshell) {
        const { isDash, isBash, shoptOptions, options } = subshell;
        if (!isBash) subshell.conditionDepth = 0;
        subshell.loopDepth = loopDepth;
        if (!isDash && !shoptOptions.has("inherit_errexit") && !shoptOptions.has("posix")) options.delete("errexit");
      },
    },
  );
  reader.retain();
  return new Resources([child], new Map([[0, reader]]));
}

/** Starts a process substitution, `<(…)` or `>(…)`, and returns its path. */
export function substituteProcess(shell: Shell, { isRead, body }: WordPart & { readonly kind: "stream" }): string {
  const { reader, writer } = pipe();
  let fd = MAX_SUBSTITUTION_FD;
  while (shell.process.descriptors.has(fd)) fd--;

  // The subshell gets one end of the pipe as its standard output or input, and this shell gets the other end.
  const subshellDescriptors = new Map([...shell.process.descriptors, isRead ? [1, writer] : [0, reader]]);
  forkSubshell(shell, { kind: "list", list: rewriteFileRead(shell, body) }, { descriptors: subshellDescriptors });
  shell.process.assign(fd, isRead ? reader : writer);
  shell.substitutionFds.push(fd);
  return `/dev/fd/${fd}`;
}
