// Creates a git repository with one commit, which contains the built packages. When its tags are in the public
// repository, `npm install git+URL#vVERSION` and `go get` install from them, and npm has nothing to build.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { isProgram } from "./npm.mjs";

/** Writes files into a new folder, from which git takes them. */
function writeToTempFolder(files) {
  const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-release-"));
  for (const [name, text] of files) {
    const file = path.join(folder, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text, { mode: isProgram(name) ? 0o755 : 0o644 });
  }
  return folder;
}

/**
 * `files`: content by name. `like`: a commit of the repository at `root`, whose author and date are used, so that the
 * commit is always the same.
 */
export function makeRepository({ folder, files, root, like, message, tags }) {
  const content = writeToTempFolder(files);
  const git = (args, env) =>
    execFileSync("git", args, { cwd: content, encoding: "utf8", env: { ...process.env, ...env } }).trim();
  const [name, email, date] = git(["-C", root, "log", "-1", "--format=%cn%n%ce%n%cI", like]).split("\n");
  const identity = (role) => ({ [`GIT_${role}_NAME`]: name, [`GIT_${role}_EMAIL`]: email, [`GIT_${role}_DATE`]: date });
  const env = { GIT_DIR: folder, GIT_WORK_TREE: content, ...identity("AUTHOR"), ...identity("COMMITTER") };
  git(["init", "--quiet", "--template="], env);
  // git compresses what it pushes
  git(["-c", "core.autocrlf=false", "-c", "core.looseCompression=0", "add", "--all", "--force"], env);
  const commit = git(["commit-tree", "--no-gpg-sign", "-m", message, git(["write-tree"], env)], env);
  for (const tag of tags) git(["update-ref", `refs/tags/${tag}`, commit], env);
  // npm refuses a repository without a HEAD
  git(["update-ref", "HEAD", commit], env);
  rmSync(`${folder}/index`);
  rmSync(content, { recursive: true });
}
