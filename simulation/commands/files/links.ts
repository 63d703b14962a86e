/** `link` and `unlink`. */

import { SystemError } from "../../errors.js";
import { isGnu } from "../../files/users.js";
import type { Program } from "../../kernel/program.js";
import { forEachOperand } from "../../lib/command-line/complain.js";
import { readOptions, UsageError } from "../../lib/command-line/options.js";

const requireOperands = (args: readonly string[], count: number): readonly string[] => {
  const { operands } = readOptions(args, "");
  if (operands.length < count)
    throw new UsageError(operands.length === 0 ? "missing operand" : `missing operand after '${operands.at(-1)}'`);
  if (operands.length > count) throw new UsageError(`extra operand '${operands[count]}'`);
  return operands;
};

export const link: Program = (process) => {
  const [existing, path] = requireOperands(process.args, 2);
  const failureMessage = `${isGnu(process.files) ? "cannot" : "can't"} create link '${path}' to '${existing}'`;
  return forEachOperand(
    process,
    [path],
    () => process.files.hardLink(path, existing),
    (_, text) => `${failureMessage}: ${text}`,
  );
};

export const unlink: Program = (process) => {
  const { files, args } = process;
  const remove = (path: string): void => {
    if (files.lstat(path).kind === "directory") throw new SystemError("EISDIR");
    files.remove(path);
  };
  return forEachOperand(
    process,
    requireOperands(args, 1),
    remove,
    (path, text) => `${isGnu(files) ? "cannot unlink" : "can't remove file"} '${path}': ${text}`,
  );
};
