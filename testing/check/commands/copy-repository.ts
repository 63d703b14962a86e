/** Makes a temporary copy a Git repository, because a renderer may otherwise download the default branch. */
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { runProgram } from "../programs.js";
import { NoVerdictError } from "../types.js";

/** These choose a repository, and Git sets some of them for a hook. Source: git(1), and `git rev-parse --local-env-vars`. */
const REPOSITORY_VARIABLE =
  /^GIT_(DIR|COMMON_DIR|(IMPLICIT_)?WORK_TREE|(INDEX|GRAFT|SHALLOW)_FILE|OBJECT_DIRECTORY|ALTERNATE_OBJECT_DIRECTORIES|CONFIG|PREFIX|NAMESPACE|QUARANTINE_PATH)$/i;

/** These also apply when the command itself runs Git in the copy. */
const SETTINGS = `[core]
hooksPath = /dev/null
fsmonitor = false
looseCompression = 0
[gc]
auto = 0
[maintenance]
auto = false
`;
const ATTRIBUTES = "* -filter -text -ident -working-tree-encoding\n";

/** Equal files then give equal commits, so a renderer that prints the commit shows no change. */
const IDENTITY = { NAME: "mockube", EMAIL: "check@mockube.invalid", DATE: "2000-01-01T00:00:00Z" };

const withoutVariables = (env: NodeJS.ProcessEnv, pattern: RegExp): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(env).filter(([name]) => !pattern.test(name)));

export const withoutRepositoryVariables = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  withoutVariables(env, REPOSITORY_VARIABLE);

/** SSH needs the name of its user, whereas over HTTP that name can be a token. */
export function withoutCredentials(url: string): string {
  if (!url.includes("://")) return url;
  const withoutQuery = url.replace(/\?.*/s, "");
  if (/^[\w+]*ssh[\w+]*:/i.test(url)) return withoutQuery.replace(/(:\/\/[^/:@]*):[^/]*@/, "$1@");
  return withoutQuery.replace(/:\/\/[^/]*@/, "://");
}

/** Returns the records that Git prints with `-z` in one of the user's folders. Outside a repository, there are none. */
export async function listWithGit(scratch: string, folder: string, args: readonly string[]): Promise<string[]> {
  const command = ["git", "-C", folder, "-c", "core.fsmonitor=false", ...args];
  const { output } = await runProgram(scratch, command, { gitEnv: withoutRepositoryVariables(process.env) });
  return output.toString().split("\0").filter(Boolean);
}

/** Commits the files `names`. None of the user's settings applies, so no hook, filter or signing program runs. */
export async function commitCopy(
  scratch: string,
  root: string,
  names: readonly string[],
  origin: string | undefined,
): Promise<void> {
  const gitEnv = withoutVariables(process.env, /^GIT_(?!EXEC_PATH$)/i);
  Object.assign(gitEnv, { GIT_CONFIG_NOSYSTEM: "1", GIT_CONFIG_GLOBAL: "/dev/null" });
  for (const role of ["AUTHOR", "COMMITTER"])
    for (const [field, value] of Object.entries(IDENTITY)) gitEnv[`GIT_${role}_${field}`] = value;

  async function git(args: readonly string[], input?: string): Promise<void> {
    const { isSuccess, error } = await runProgram(scratch, ["git", "-C", root, ...args], { gitEnv, input });
    if (!isSuccess) throw new NoVerdictError(`git ${args[0]} has failed in the temporary copy: ${error}`);
  }

  await git(["init", "--quiet", "--template=", "--initial-branch=main"]);
  appendFileSync(path.join(root, ".git", "config"), SETTINGS);
  mkdirSync(path.join(root, ".git", "info"), { recursive: true });
  writeFileSync(path.join(root, ".git", "info", "attributes"), ATTRIBUTES);
  if (origin) await git(["remote", "add", "--", "origin", withoutCredentials(origin)]);
  const input = names.map((name) => `${name.replaceAll(path.sep, "/")}\0`).join("");
  // With --remove, a file that could not be copied is no error.
  await git(["update-index", "--add", "--remove", "-z", "--stdin"], input);
  await git(["commit", "--quiet", "--allow-empty", "--no-gpg-sign", "--message", "Copy the revision"]);
}
