import { SystemError } from "../../errors.js";
import type { Program } from "../../program.js";
import { forEachOperand } from "../complain.js";
import { readOptions, UsageError } from "../options.js";

export const rmdir: Program = async (process) => {
  const options = readOptions(process.args, "p,parents i,ignore-fail-on-non-empty");
  if (options.rest.length === 0) throw new UsageError("missing operand");
  return forEachOperand(
    process,
    options.rest,
    (path) => {
      let current = path.replace(/(?<=.)\/+$/, "");
      try {
        process.files.removeFolder(current);
        while (options.has("p") && current.includes("/")) {
          current = current.replace(/\/+[^/]*$/, "");
          if (current !== "") process.files.removeFolder(current);
        }
      } catch (error) {
        if (!(error instanceof SystemError && error.code === "ENOTEMPTY" && options.has("i"))) throw error;
      }
    },
    (path, text) => `'${path}': ${text}`,
  );
};
