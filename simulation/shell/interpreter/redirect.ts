import { SystemError } from "../../errors.js";
import type { Opening } from "../../files/files.js";
import { open } from "../../kernel/open.js";
import { type Descriptor, noop, readableDescriptor, refCounted } from "../../kernel/streams/descriptor.js";
import { pipe } from "../../kernel/streams/pipe.js";
import { Allocation } from "../../lib/process/memory.js";
import { encode } from "../../lib/text/encoding.js";
import { fileTypeOf } from "../../lib/text/modes.js";
import { RedirectionError, ShellError, unsimulatedError } from "../errors.js";
import { expandBraces } from "../expansion/braces.js";
import { expandToString, expandWords } from "../expansion/words.js";
import { once, Resources } from "../state/journal.js";
import type { Shell } from "../state/shell.js";
import { type Steps, wait } from "../steps.js";
import type { Redirection, ShellWord } from "../syntax/tree.js";
import { isSocket, openSocket } from "./sockets.js";

/** A file descriptor's number and its new stream. An undefined stream closes the descriptor. */
type DescriptorChange = readonly [fd: number, stream: Descriptor | undefined];

/** The lowest descriptor that `{name}>file` can open. */
const FIRST_NAMED_FD = 10;
const CREATE: Opening = { write: true, create: true, truncate: true };
const OPEN_MODES: Readonly<Record<string, Opening>> = {
  "<": { read: true },
  "<>": { read: true, write: true, create: true },
  ">": CREATE,
  ">|": CREATE,
  ">>": { write: true, create: true, append: true },
  "&>": CREATE,
  "&>>": { write: true, create: true, append: true },
};

/** Creates a descriptor that reads from a string, which counts as the shell's memory until the descriptor is closed. */
function textStream({ process }: Shell, text: string): Descriptor {
  const bytes = encode(text);
  const memory = new Allocation(process);
  memory.grow(bytes.length);
  const { reader, writer } = pipe([bytes]);
  writer.retain();
  writer.release();
  reader.retain();
  const close = (): void => {
    reader.release();
    memory.free();
  };
  return { ...reader, ...refCounted(close) };
}

function openError(error: SystemError, path: string, flags: Opening): ShellError {
  let dash = error.message;
  let ash = error.message;
  if (error.code === "ENOENT" || error.code === "ENOTDIR") {
    dash = flags.create ? "Directory nonexistent" : "No such file";
    ash = flags.create ? "nonexistent directory" : "no such file";
  }
  const bash = error.code === "EEXIST" ? "cannot overwrite existing file" : error.message;
  const verb = flags.create ? "create" : "open";
  return new RedirectionError([`cannot ${verb} ${path}: ${dash}`, `can't ${verb} ${path}: ${ash}`, `${path}: ${bash}`]);
}

function openTarget(shell: Shell, path: string, operator: string): Descriptor {
  const flags = OPEN_MODES[operator];
  const { process, options } = shell;
  try {
    const isProtected = options.has("noclobber") && /^&?>$/.test(operator) && !path.startsWith("/dev/");
    if (isProtected && process.files.kind(path) && fileTypeOf(process.files.stat(path)) === "f")
      throw new SystemError("EEXIST");
    return open(process, path, flags);
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    if (error.code !== "EISDIR" || flags.write) throw openError(error, path, flags);
    // A folder can be opened, but not read.
    const read = (): never => {
      throw error;
    };
    return readableDescriptor({ read, unread: noop });
  }
}

/** Resolves the text after `>&` or `<&`. Returns undefined if the text is neither a descriptor's number nor `-`. */
function resolveDuplication(shell: Shell, targetFd: number, text: string): readonly DescriptorChange[] | undefined {
  if (text === "-") return [[targetFd, undefined]];
  // `>&3` duplicates descriptor 3, and `>&3-` also closes it.
  const [, sourceFd, closesSource] = (shell.isBash ? /^(\d+)(-?)$/ : /^(\d+)$/).exec(text) ?? [];
  if (sourceFd === undefined) return undefined;
  const stream = shell.process.descriptors.get(Number(sourceFd));
  if (!stream && Number(sourceFd) !== targetFd) throw new RedirectionError(`${sourceFd}: Bad file descriptor`);
  const closed = closesSource ? [[Number(sourceFd), undefined] as const] : [];
  return [[targetFd, stream], ...closed];
}

/** Bash splits and globs a file's name, and wants one result. */
function* expandTarget(shell: Shell, operator: string, target: ShellWord): Steps<string> {
  if (operator === "<<<") return `${yield* expandToString(shell, target)}\n`;
  if (operator === "<<" || !shell.isBash) return yield* expandToString(shell, target);
  const fields = yield* expandWords(shell, expandBraces(target));
  if (fields.length === 1) return fields[0];
  const [part] = target.parts;
  throw new ShellError(`${part.kind === "parameter" ? `$${part.name}` : fields.join(" ")}: ambiguous redirect`, 1);
}

function* resolveRedirection(
  shell: Shell,
  { operator, fd: number, target }: Redirection,
): Steps<readonly DescriptorChange[]> {
  const targetFd = number ?? (operator.startsWith("<") ? 0 : 1);
  const text = yield* expandTarget(shell, operator, target);
  if (operator.startsWith("<<")) return [[targetFd, textStream(shell, text)]];
  if (operator === "<&" || operator === ">&") {
    const changes = resolveDuplication(shell, targetFd, text);
    if (changes) return changes;
    const isForBothStreams = operator === ">&" && (number === undefined || (shell.isBash && number === 1));
    if (shell.isDash) throw new ShellError("Syntax error: Bad fd number");
    if (!isForBothStreams) throw new RedirectionError(["syntax error: bad fd number", `${text}: ambiguous redirect`]);
  }

  // `&>file`, `&>>file` and `>&file` redirect both stdout and stderr.
  const targetFds = operator.startsWith("&") || operator === ">&" ? [1, 2] : [targetFd];
  const stream = isSocket(shell, text)
    ? yield* wait(openSocket(shell, text))
    : openTarget(shell, text, operator === ">&" ? "&>" : operator);
  return targetFds.map((fd) => [fd, stream]);
}

/**
 * `{name}>file` opens the lowest free descriptor, and stores its number in the variable `name`. `{name}>&-` closes that
 * descriptor. Neither is undone after the command.
 */
function assignNamedDescriptor(shell: Shell, variable: string, stream: Descriptor | undefined): void {
  const { process } = shell;
  if (stream === undefined) {
    process.assign(Number(shell.get(variable)), undefined);
    return;
  }
  let freeFd = FIRST_NAMED_FD;
  while (process.descriptors.has(freeFd)) freeFd++;
  shell.variables.set(variable, String(freeFd));
  process.assign(freeFd, stream);
}

/** Returns the streams that a temporary redirection has replaced. */
function* applyRedirection(shell: Shell, redirection: Redirection, isTemporary: boolean): Steps<Resources> {
  const { process } = shell;
  const changes = yield* resolveRedirection(shell, redirection);
  // Bash does not open the source of such a move again.
  if (isTemporary && changes.length > 1 && !changes[1][1] && changes[0][1] && !process.descriptors.has(changes[0][0]))
    throw unsimulatedError("moving a descriptor to a closed one for one command");
  const replaced = new Map<number, Descriptor | undefined>();
  if (redirection.fdVariable !== undefined) assignNamedDescriptor(shell, redirection.fdVariable, changes[0][1]);
  else
    for (const [number, stream] of changes) {
      if (isTemporary && !replaced.has(number)) {
        const old = process.descriptors.get(number);
        old?.retain();
        replaced.set(number, old);
      }
      process.assign(number, stream);
    }
  return new Resources([], replaced);
}

/**
 * Redirects the shell's own streams, and returns a function that restores them. If `isTemporary` is false, that
 * function does nothing. Throws ShellError.
 */
export function* redirect(shell: Shell, redirections: readonly Redirection[], isTemporary = true): Steps<() => void> {
  const { process, journal } = shell;
  const saved: DescriptorChange[] = [];
  const undo = (): void => {
    for (const [number, stream] of saved.reverse()) {
      process.assign(number, stream);
      stream?.release();
    }
  };

  for (const redirection of redirections) {
    try {
      const replaced = yield* once(journal, applyRedirection(shell, redirection, isTemporary));
      saved.push(...replaced.descriptors);
    } catch (error) {
      if (error instanceof ShellError && redirection.operator === "<<") error.isInHereDoc = true;
      undo();
      throw error;
    }
  }
  return undo;
}
