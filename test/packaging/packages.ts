/** Builds the release packages, and creates projects outside the repository to install them in. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { inject } from "vitest";
import { ROOT } from "../repository/files.js";
import { buildOnce } from "../support/build.js";

/** Builds all packages from the working tree for the given repository URL, and returns the script's output. */
export const release = (out: string, repository: string): string =>
  execFileSync(
    process.execPath,
    [
      path.join(ROOT, "scripts/release.mjs"),
      "--out",
      out,
      "--repository",
      repository,
      "--dist",
      path.join(buildOnce(), "dist"),
    ],
    {
      encoding: "utf8",
    },
  );

/**
 * A folder with the same programs, except mockube. `npm link` puts it next to node and npm, so the folder cannot just
 * be left off the PATH.
 */
function withoutMockube(folder: string): string {
  if (!existsSync(path.join(folder, "mockube"))) return folder;
  const mirror = project({});
  for (const name of readdirSync(folder))
    if (name !== "mockube") symlinkSync(path.resolve(folder, name), path.join(mirror, name));
  return mirror;
}

/** An offline environment without mockube on the PATH and without the variables that `npm test` sets. */
export function surroundings(): NodeJS.ProcessEnv {
  const { PATH = "", ...env } = process.env;
  const others = Object.entries(env).filter(([name]) => !/^(npm_|MOCKUBE_|KUBECONFIG$|INIT_CWD$|NODE_)/i.test(name));
  return {
    ...Object.fromEntries(others),
    PATH: PATH.split(path.delimiter).map(withoutMockube).join(path.delimiter),
    MOCKUBE_WAIT_TIMEOUT_MS: env.MOCKUBE_WAIT_TIMEOUT_MS,
    MOCKUBE_CODE_CACHE: env.MOCKUBE_CODE_CACHE,
    // npm treats FOLDER/FILE as a GitHub repository: only ./FOLDER/FILE is a file
    GIT_ALLOW_PROTOCOL: "file",
    npm_config_offline: "true",
    // an empty cache, or npm would compare thousands of cached versions of optional packages
    npm_config_cache: project({}),
    npm_config_omit: "optional",
    npm_config_update_notifier: "false",
    PIP_NO_INDEX: "1",
    PIP_REQUIRE_VIRTUALENV: "1",
    // despite the value, this turns off pip's conflict check of all installed packages
    PIP_NO_WARN_CONFLICTS: "0",
    PYTHONDONTWRITEBYTECODE: "1",
    GOPROXY: "off",
    GOSUMDB: "off",
    GOFLAGS: "-modcacherw",
  };
}

/** A temporary folder with these files, which is removed after the test run. */
export function project(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(path.join(inject("scratch"), "project-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
  return folder;
}

/** The stdout of a command. Throws with its output if it fails. */
export function shell(command: string, cwd: string, env: NodeJS.ProcessEnv): string {
  // bash would read ~/.bashrc when its input is a socket, and that can put other programs first on the PATH
  const { status, stdout, stderr } = spawnSync("bash", ["--norc", "-eo", "pipefail", "-c", command], {
    cwd,
    env,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`${command}\n${stdout}${stderr}`);
  return stdout;
}

/** Whether a command exists and succeeds. */
export const works = (command: string, ...args: string[]): boolean =>
  spawnSync(command, args, { stdio: "ignore" }).status === 0;
