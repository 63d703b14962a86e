/** Keeps the user's variables and command from leading back into the working tree. */
import { existsSync } from "node:fs";
import path from "node:path";
import type { RevisionSource } from "../trees.js";
import { isInWorkingTree, nameOf } from "./copy-entries.js";
import { listWithGit, withoutRepositoryVariables } from "./copy-repository.js";
import type { RevisionCopy } from "./revision-copy.js";
import { locate, realPathOf } from "./revision-source.js";

/** Git has no such file, so it is a tool, a key or a setting that belongs to no revision. */
async function isLocal(scratch: string, file: string): Promise<boolean> {
  if (!existsSync(file)) return false;
  const args = ["ls-files", "-z", "--", `:(literal)${path.basename(file)}`];
  return (await listWithGit(scratch, path.dirname(file), args)).length === 0;
}

async function redirectPath(scratch: string, { source, root }: RevisionCopy, text: string): Promise<string> {
  const file = path.isAbsolute(text) ? realPathOf(text) : undefined;
  if (file === undefined || !isInWorkingTree(source, file)) return text;
  const copy = path.join(root, nameOf(source, locate(source, file)) ?? "");
  return !existsSync(copy) && (await isLocal(scratch, file)) ? text : copy;
}

/** Returns the user's environment, in which each path of the working tree has become that of the copy. */
export async function redirectEnvironment(scratch: string, copy: RevisionCopy): Promise<NodeJS.ProcessEnv> {
  const { OLDPWD: _, ...env } = withoutRepositoryVariables(process.env);
  for (const [name, value = ""] of Object.entries(env)) {
    const parts: string[] = [];
    for (const part of value.split(path.delimiter)) parts.push(await redirectPath(scratch, copy, part));
    env[name] = parts.join(path.delimiter);
  }
  return env;
}

/** Whether a command has an absolute path into the working tree, as after the user's shell has expanded `$PWD`. */
export function namesWorkingTree(command: string, source: RevisionSource): boolean {
  if (source.workingTop === undefined) return false;
  // The first test finds a path with spaces, and the second one that goes through a link.
  const literal = new RegExp(`(?<![\\w./})-])${RegExp.escape(source.workingTop)}(?![\\w.-])`);
  const paths = command.split(/[\s=,;&|<>()'"`]/).filter((word) => path.isAbsolute(word));
  return literal.test(command) || paths.some((file) => isInWorkingTree(source, realPathOf(file)));
}
