import type { Program } from "../program.js";
import { busybox } from "./busybox.js";
import { withErrorReporting } from "./complain.js";
import * as files from "./files/index.js";
import { SHELL_PROGRAMS } from "./language/index.js";
import * as system from "./system/index.js";
import * as text from "./text/index.js";

/** All commands of a system, by name. */
export const COMMANDS: Readonly<Record<string, Program>> = {
  ...Object.fromEntries(
    Object.entries<Program>({ ...files, ...text, ...system }).map(([name, program]) => [
      name,
      withErrorReporting(program),
    ]),
  ),
  ...SHELL_PROGRAMS,
  busybox,
};
