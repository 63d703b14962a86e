import { SystemError } from "../../errors.js";
import type { Program } from "../../kernel/program.js";
import { forEachOperand } from "../../lib/command-line/complain.js";
import { readOptions } from "../../lib/command-line/options.js";
import { trimTrailingSlashes } from "./copying.js";

const removeLastComponent = (path: string): string => path.replace(/\/+[^/]*$/, "");

export const rmdir: Program = async (process) => {
  const options = readOptions(process.args, "p,parents i,ignore-fail-on-non-empty", "operand");
  return forEachOperand(
    process,
    options.operands,
    (path) => {
      let current = trimTrailingSlashes(path);
      try {
        process.files.removeFolder(current);
        while (options.has("p") && current.includes("/")) {
          current = removeLastComponent(current);
          if (current !== "") process.files.removeFolder(current);
        }
      } catch (error) {
        const isIgnored = options.has("i") && error instanceof SystemError && error.code === "ENOTEMPTY";
        if (!isIgnored) throw error;
      }
    },
    (path, text) => `'${path}': ${text}`,
  );
};
