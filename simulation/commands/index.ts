import type { Program } from "../kernel/program.js";
import { withAppletOptions } from "../lib/command-line/applets.js";
import { withErrorReporting } from "../lib/command-line/complain.js";
import { SHELL_PROGRAMS } from "../shell/index.js";
import { busybox } from "./busybox.js";
import * as editors from "./editors/index.js";
import * as files from "./files/index.js";
import * as network from "./network/index.js";
import * as system from "./system/index.js";
import * as text from "./text/index.js";

/** All commands of a system, by name. */
export const COMMANDS: Readonly<Record<string, Program>> = {
  ...Object.fromEntries(
    Object.entries<Program>({ ...files, ...text, ...editors, ...system, ...network }).map(([name, program]) => [
      name,
      withErrorReporting(withAppletOptions(name, program)),
    ]),
  ),
  ...SHELL_PROGRAMS,
  busybox,
};
