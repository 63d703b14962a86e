import { SystemError } from "../../errors.js";
import type { Program } from "../../program.js";
import { forEachOperand, printError } from "../complain.js";
import { readOptions } from "../options.js";
import { isGnu } from "../users.js";
import { confirm } from "./confirm.js";
import { baseName, copy, join, lstatIfExists, remove } from "./copying.js";
import { sourcesAndTarget } from "./targets.js";

export const mv: Program = async (process) => {
  const options = readOptions(
    process.args,
    "f,force i,interactive n,no-clobber T,no-target-directory t,target-directory: u,update v,verbose",
  );
  const { files } = process;
  const { sources, destination, isFolder } = sourcesAndTarget(process, options);
  const withGnu = isGnu(files);
  const targetOf = (from: string): string => (isFolder ? join(destination, baseName(from)) : destination);
  let failureCode = 0;
  const move = async (from: string): Promise<void> => {
    const to = targetOf(from);
    const source = files.lstat(from);
    const target = lstatIfExists(files, to);
    if (withGnu && target?.inode === source.inode && files.real(from) === files.real(to)) {
      await printError(process, `'${from}' and '${to}' are the same file`);
      failureCode = 1;
      return;
    }
    if (target && options.has("n")) return;
    if (target && options.has("u") && target.modified >= source.modified) return;
    if (target && options.has("i") && !(await confirm(process, `overwrite '${to}'? `))) return;
    try {
      files.rename(from, to);
    } catch (error) {
      if (!(error instanceof SystemError) || error.code !== "EXDEV") throw error;
      // A rename cannot cross file systems, so copy the source and then remove it.
      if (target && (target.kind === "directory") !== (source.kind === "directory")) {
        const [targetPrefix, sourcePrefix] = target.kind === "directory" ? ["", "non-"] : ["non-", ""];
        await printError(process, `can't overwrite ${targetPrefix}directory with ${sourcePrefix}directory`);
        failureCode = 1;
        return;
      }
      const moveCode =
        (await copy(process, from, to, { recursive: true, preserve: true, force: true })) ||
        (await remove(process, from, { recursive: true, force: true }));
      failureCode ||= moveCode;
    }
    if (options.has("v")) await process.stdout.write(`${withGnu ? "renamed " : ""}'${from}' -> '${to}'\n`);
  };
  const code = await forEachOperand(process, sources, move, (from, text) => {
    if (!withGnu) return `can't rename '${from}': ${text}`;
    if (!lstatIfExists(files, from)) return `cannot stat '${from}': ${text}`;
    const isIntoItself = text === new SystemError("EINVAL").message;
    return isIntoItself
      ? `cannot move '${from}' to a subdirectory of itself, '${targetOf(from)}'`
      : `cannot move '${from}' to '${targetOf(from)}': ${text}`;
  });
  return Math.max(code, failureCode);
};
