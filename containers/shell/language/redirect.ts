import { SystemError } from "../../errors.js";
import type { Opening } from "../../files/files.js";
import { type Descriptor, readableDescriptor } from "../../kernel/descriptor.js";
import { open } from "../../kernel/open.js";
import { encode } from "./bytes.js";
import { ShellError } from "./errors.js";
import { expandToString } from "./expansion.js";
import type { Shell } from "./shell.js";
import { isSocket, openSocket } from "./sockets.js";
import { type Steps, wait } from "./steps.js";
import type { Redirection } from "./tree.js";

/** The status after a failed redirection, in dash, ash and bash. */
const FAILURE_STATUS = [2, 1, 1] as const;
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

/** Creates a descriptor that reads from a string. */
function textStream(text: string): Descriptor {
  const unreadChunks = text === "" ? [] : [encode(text)];
  return readableDescriptor({
    read(done) {
      done(unreadChunks.shift());
      return () => {};
    },
    unread: (bytes) => void unreadChunks.unshift(bytes),
  });
}

function openTarget(shell: Shell, path: string, operator: string): Descriptor {
  const flags = OPEN_MODES[operator];
  const { process, options } = shell;
  try {
    if (operator === ">" && options.has("noclobber") && process.files.kind(path) === "file")
      throw new SystemError("EEXIST");
    return open(process, path, flags);
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    const isMissing = error.code === "ENOENT" || error.code === "ENOTDIR";
    const dash = isMissing ? (flags.create ? "Directory nonexistent" : "No such file") : error.message;
    const ash = isMissing ? (flags.create ? "nonexistent directory" : "no such file") : error.message;
    const bash = error.code === "EEXIST" ? "cannot overwrite existing file" : error.message;
    const verb = flags.create ? "create" : "open";
    throw new ShellError(
      [`cannot ${verb} ${path}: ${dash}`, `can't ${verb} ${path}: ${ash}`, `${path}: ${bash}`],
      FAILURE_STATUS,
    );
  }
}

/** Returns the descriptors that a redirection sets, by number. An undefined descriptor means "close". */
function* resolveRedirection(
  shell: Shell,
  { operator, number, target }: Redirection,
): Steps<readonly (readonly [number, Descriptor | undefined])[]> {
  const targetFd = number ?? (operator.startsWith("<") ? 0 : 1);
  const text = yield* expandToString(shell, target);
  if (operator === "<<" || operator === "<<<") return [[targetFd, textStream(operator === "<<<" ? `${text}\n` : text)]];
  if (operator === "<&" || operator === ">&") {
    if (text === "-") return [[targetFd, undefined]];
    // `>&3` duplicates descriptor 3, and `>&3-` also closes it.
    const [, sourceFd, closesSource] = /^(\d+)(-?)$/.exec(text) ?? [];
    if (sourceFd !== undefined) {
      const stream = shell.process.descriptors.get(Number(sourceFd));
      if (!stream) throw new ShellError(`${sourceFd}: Bad file descriptor`, FAILURE_STATUS);
      const closed = closesSource ? [[Number(sourceFd), undefined] as const] : [];
      return [[targetFd, stream], ...closed];
    }
    if (operator === "<&" || number !== undefined)
      throw new ShellError(
        ["Syntax error: Bad fd number", "syntax error: bad fd number", `${text}: ambiguous redirect`],
        FAILURE_STATUS,
      );
  }
  // `&>file`, `&>>file` and `>&file` redirect both stdout and stderr.
  const targetFds = operator.startsWith("&") || operator === ">&" ? [1, 2] : [targetFd];
  const stream = isSocket(shell, text)
    ? yield* wait(openSocket(shell, text))
    : openTarget(shell, text, operator === ">&" ? "&>" : operator);
  return targetFds.map((fd) => [fd, stream]);
}

/**
 * Redirects the shell's own streams, and returns a function that restores them. If `isTemporary` is false, that
 * function does nothing. Throws ShellError.
 */
export function* redirect(shell: Shell, redirections: readonly Redirection[], isTemporary = true): Steps<() => void> {
  const { process } = shell;
  const saved: (readonly [number, Descriptor | undefined])[] = [];
  const undo = (): void => {
    for (const [number, stream] of saved.reverse()) {
      process.assign(number, stream);
      stream?.release();
    }
  };
  try {
    for (const redirection of redirections) {
      let changes = yield* resolveRedirection(shell, redirection);
      if (redirection.variable !== undefined) {
        // `{name}>file` opens the lowest free descriptor that is 10 or higher, and stores its number in the variable
        // `name`. `{name}>&-` closes that descriptor.
        let freeFd = 10;
        while (process.descriptors.has(freeFd)) freeFd++;
        const [, descriptor] = changes[0];
        const closes = descriptor === undefined;
        changes = [[closes ? Number(shell.get(redirection.variable)) : freeFd, descriptor]];
        if (!closes) shell.variables.set(redirection.variable, String(freeFd));
      }
      for (const [number, stream] of changes) {
        const old = process.descriptors.get(number);
        if (isTemporary && redirection.variable === undefined) {
          old?.retain();
          saved.push([number, old]);
        }
        process.assign(number, stream);
      }
    }
  } catch (error) {
    undo();
    throw error;
  }
  return undo;
}
