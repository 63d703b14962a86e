import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, unlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { readableEntries } from "../../../host/files/readable-entries.js";
import { UserError } from "../../../host/user-error.js";
import type { MachineFiles } from "./detect.js";
import { type CommandLines, isWrittenByMockube, type ResolverRemoval, type ResolverSetup } from "./plan.js";

/** The machine whose resolver is configured. */
export interface ResolverMachine extends MachineFiles {
  write(file: string, text: string): void;
  remove(file: string): void;
  /** Runs a command, and throws if it fails. */
  run(command: readonly string[]): void;
}

/** Accesses the machine's files under `root`. Commands run only if `root` is the real file system root. */
export function createResolverMachine(root: string): ResolverMachine {
  const underRoot = (file: string): string => path.join(root, file);
  return {
    read: (file) => {
      try {
        return readFileSync(underRoot(file), "utf8");
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
        throw error;
      }
    },
    list: (folder) => readableEntries(underRoot(folder)),
    write: (file, text) => {
      mkdirSync(path.dirname(underRoot(file)), { recursive: true });
      writeFileSync(underRoot(file), text, { mode: 0o644 });
    },
    remove: (file) => unlinkSync(underRoot(file)),
    run: ([command, ...args]) => {
      if (root !== "/") return;
      const { error, status, stderr } = spawnSync(command, args, { encoding: "utf8" });
      if (error)
        throw new Error((error as NodeJS.ErrnoException).code === "ENOENT" ? "command not found" : error.message);
      if (status !== 0) throw new Error(stderr.trim() || `it exited with code ${status}`);
    },
  };
}

const PERMISSION_ERROR_CODES = new Set(["EACCES", "EPERM"]);

/** Changes one file. If permission is denied, the error suggests running `retryCommand` with sudo. */
function changeFile(verb: string, file: string, retryCommand: string, action: () => void): void {
  try {
    action();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code && PERMISSION_ERROR_CODES.has(code))
      throw new UserError(`cannot ${verb} ${file}: permission denied; run with sudo: sudo ${retryCommand}`);
    throw new UserError(`cannot ${verb} ${file}: ${message}`);
  }
}

/**
 * Runs the commands, and returns a "ran …" message for each. If a command fails, throws an error whose message starts
 * with `progressSoFar`.
 */
function runAll(machine: ResolverMachine, commands: CommandLines, progressSoFar: string): string[] {
  return commands.map((command) => {
    const text = command.join(" ");
    try {
      machine.run(command);
    } catch (error) {
      throw new UserError(`${progressSoFar}, but \`${text}\` failed: ${(error as Error).message}`);
    }
    return `ran ${text}`;
  });
}

/** Refuses to replace a file that mockube did not write. */
export function assertNoForeignFiles(machine: ResolverMachine, { files }: Pick<ResolverSetup, "files">): void {
  for (const { file, text } of files) {
    const existing = machine.read(file);
    if (existing === undefined || isWrittenByMockube(existing)) continue;
    // Leave out the first line, which is mockube's header.
    const lines = text.split("\n").slice(1).filter(Boolean);
    throw new UserError(
      `${file} was not created by mockube and is left unchanged; move it away, or add these lines yourself: ${lines.join("; ")}`,
    );
  }
}

/**
 * Writes the files that are missing or outdated, then runs the setup's commands. If all files are up to date, no
 * command runs. Returns the messages to print, and throws a UserError on failure.
 */
export function installResolverSetup(machine: ResolverMachine, setup: ResolverSetup, retryCommand: string): string[] {
  const { files, commands } = setup;
  assertNoForeignFiles(machine, setup);
  const outdated = files.filter(({ file, text }) => machine.read(file) !== text);
  if (outdated.length === 0) return files.map(({ file }) => `${file} is up to date`);

  for (const { file, text } of outdated) changeFile("write", file, retryCommand, () => machine.write(file, text));
  const fileList = outdated.map(({ file }) => file).join(" and ");
  const commandMessages = runAll(machine, commands, `wrote ${fileList}`);
  return [...outdated.map(({ file }) => `wrote ${file}`), ...commandMessages];
}

/** Returns the locations that contain files written by mockube. Each returned location lists only those files. */
export function findInstalled(
  machine: ResolverMachine,
  locations: readonly ResolverRemoval[],
): readonly ResolverRemoval[] {
  const isInstalled = (file: string): boolean => isWrittenByMockube(machine.read(file) ?? "");
  return locations
    .map((location) => ({ ...location, files: location.files.filter(isInstalled) }))
    .filter(({ files }) => files.length > 0);
}

/**
 * Runs the `preRemoveCommands` commands, deletes mockube's files, then runs the `postRemoveCommands` commands. Returns
 * one line per action. Throws a UserError on failure.
 */
export function removeResolverSetup(
  machine: ResolverMachine,
  { files, preRemoveCommands, postRemoveCommands }: Omit<ResolverRemoval, "resolver">,
  retryCommand: string,
): string[] {
  const stopMessages = runAll(
    machine,
    preRemoveCommands,
    `nothing was removed (this may need sudo: sudo ${retryCommand})`,
  );
  for (const file of files) changeFile("remove", file, retryCommand, () => machine.remove(file));
  const cleanupMessages = runAll(machine, postRemoveCommands, `removed ${files.join(" and ")}`);
  return [...stopMessages, ...files.map((file) => `removed ${file}`), ...cleanupMessages];
}
