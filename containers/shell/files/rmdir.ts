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
      let at = path.replace(/(?<=.)\/+$/, "");
      try {
        process.files.removeFolder(at);
        while (options.has("p") && at.includes("/")) {
          at = at.replace(/\/+[^/]*$/, "");
          if (at !== "") process.files.removeFolder(at);
        }
      } catch (error) {
        if (!(error instanceof SystemError && error.code === "ENOTEMPTY" && options.has("i"))) throw error;
      }
    },
    (path, text) => `'${path}': ${text}`,
  );
};
