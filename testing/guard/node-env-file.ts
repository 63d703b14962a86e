/** Node takes a variable from `--env-file` only if it is not set, and the guards set NODE_OPTIONS and PYTHONPATH. */
import { fstatSync, writeSync } from "node:fs";
import path from "node:path";
import { withoutGuardVariables, withoutPreloadOption } from "../../client/kubeconfig/guards.js";
import { readSmallFile } from "./small-file.js";

const ENV_FILE_OPTION = /^--env[-_]file(?:[-_]if[-_]exists)?(?:=(.*))?$/s;
/** A restart would close such a descriptor, or the debugger's connection. */
const ENDS_WITH_RESTART = /\/dev\/fd\/|\/proc\/self\/fd\/|^--inspect/;

function listEnvFiles(options: readonly string[]): string[] {
  return options.flatMap((option, index) => {
    const match = ENV_FILE_OPTION.exec(option);
    return match ? (match[1] ?? options[index + 1]) : [];
  });
}

/** Only the standard streams survive a restart. The next descriptor is Node's event loop, unless the parent has passed one. */
function hasOtherStream(): boolean {
  const stats = fstatSync(3);
  return process.channel !== undefined || stats.isFile() || stats.isSocket();
}

/** Node reads its options before any code runs, so the process must start again, or else stop. */
function restartWith(options: string, files: readonly string[]): void {
  const args = [...process.execArgv, "--", ...process.argv.slice(1)];
  if (process.platform !== "win32" && !hasOtherStream() && !args.some((word) => ENDS_WITH_RESTART.test(word))) {
    const NODE_OPTIONS = `${process.env.NODE_OPTIONS} ${options}`;
    process.execve?.(process.execPath, [process.argv0, ...args], { ...process.env, NODE_OPTIONS });
  }
  writeSync(
    2,
    `mockube stopped Node, which would ignore NODE_OPTIONS in ${files.join(" or ")}, because the guards have set that variable. Append ${options} to the variable, or set MOCKUBE_OWN_CLUSTER=allow before the run\n`,
  );
  process.exit(1);
}

/** Applies the values of the files that only the guards' own values have kept out. */
export function applyEnvFiles(): void {
  const files = listEnvFiles(process.execArgv);
  if (files.length === 0 || !process.getBuiltinModule("node:worker_threads").isMainThread) return;
  const { parseEnv } = process.getBuiltinModule("node:util");
  const inFiles: NodeJS.ProcessEnv = Object.assign({}, ...files.map((file) => parseEnv(readSmallFile(file))));
  const { env } = process;
  if (inFiles.PYTHONPATH && env.PYTHONPATH && !withoutGuardVariables(env).PYTHONPATH)
    env.PYTHONPATH += path.delimiter + inFiles.PYTHONPATH;
  const options = inFiles.NODE_OPTIONS?.trim();
  const hasOnlyPreload = env.NODE_OPTIONS && withoutPreloadOption(env.NODE_OPTIONS).trim() === "";
  // Options that consist of the preload itself would restart the process for ever.
  if (options && hasOnlyPreload && withoutPreloadOption(options) !== "") restartWith(options, files);
}
