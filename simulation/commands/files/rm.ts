import { isGnu } from "../../files/users.js";
import type { Program } from "../../kernel/program.js";
import { printError } from "../../lib/command-line/complain.js";
import { readOptions, UsageError } from "../../lib/command-line/options.js";
import { confirm } from "./confirm.js";
import { baseName, type RemoveOptions, remove } from "./copying.js";

function formatRemoval(path: string, isFolder: boolean, withGnu: boolean): string {
  if (!isFolder) return `removed '${path}'\n`;
  return withGnu ? `removed directory '${path}'\n` : `removed directory: '${path}'\n`;
}

export const rm: Program = async (process) => {
  const options = readOptions(process.args, "r,recursive f,force i,interactive v,verbose d,dir --no-preserve-root RI");
  if (options.operands.length === 0 && !options.has("f")) throw new UsageError("missing operand");
  const withGnu = isGnu(process.files);
  const removeOptions: RemoveOptions = {
    recursive: options.has("r") || options.has("R"),
    force: options.has("f"),
    emptyFolders: options.has("d"),
    ...(options.has("i") && !options.has("f") ? { confirm: (question) => confirm(process, question) } : {}),
    ...(options.has("v")
      ? { onRemoved: (path, isFolder) => process.stdout.write(formatRemoval(path, isFolder, withGnu)) }
      : {}),
  };
  const preservesRoot = withGnu && removeOptions.recursive && !options.has("no-preserve-root");

  let code = 0;
  for (const path of options.operands) {
    if (/^\.{1,2}$/.test(baseName(path))) {
      await printError(
        process,
        withGnu ? `refusing to remove '.' or '..' directory: skipping '${path}'` : "can't remove '.' or '..'",
      );
      code = 1;
    } else if (preservesRoot && /^\/+$/.test(path)) {
      await printError(process, "it is dangerous to operate recursively on '/'");
      await printError(process, "use --no-preserve-root to override this failsafe");
      code = 1;
    } else code = Math.max(code, await remove(process, path, removeOptions));
  }
  return code;
};
