import { resultOrError } from "../../../api/machinery/unless-throws.js";
import { SystemError } from "../../errors.js";
import { isGnu } from "../../files/users.js";
import type { Program } from "../../kernel/program.js";
import { printError } from "../../lib/command-line/complain.js";
import { readOptions } from "../../lib/command-line/options.js";

export const mountpoint: Program = async (process) => {
  const options = readOptions(process.args, "q,quiet", "operand");
  const [path] = options.operands;
  const { files } = process;
  const real = resultOrError(SystemError, () => files.real(path));
  if (real instanceof SystemError) {
    if (!options.has("q")) await printError(process, `${path}: ${real.message}`);
    return 1;
  }
  const isMounted = files.mounts().some((mount) => mount.path === real);
  if (!options.has("q")) await process.stdout.write(`${path} is ${isMounted ? "" : "not "}a mountpoint\n`);
  if (isMounted) return 0;
  // The exit code for "not a mountpoint" is 32 in GNU images, and 1 in busybox.
  return isGnu(files) ? 32 : 1;
};
