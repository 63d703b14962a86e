/** A learner's workstation: Debian with common tools, plus commands supplied by the caller. */

import { nested } from "../../files/layer.js";
import type { Program } from "../../kernel/program.js";
import { debianSystem } from "../base/debian.js";
import { ALL_PACKAGES, packageManager } from "../base/packages.js";
import { createProgramLayer, mergeLayers } from "../base/system.js";
import type { Image } from "../image.js";

/** An empty folder, on which a lab's private scripts are mounted for a check. */
export const LAB_SCRIPTS_PATH = "/usr/share/lab";

/** The programs of /usr/local/bin are in /usr/bin too, where a learner cannot replace them. */
export const laptopImage = (commands: Readonly<Record<string, Program>>): Image => ({
  command: ["sleep", "infinity"],
  layer: mergeLayers(
    debianSystem("", {}, ALL_PACKAGES),
    createProgramLayer(commands),
    createProgramLayer({ ...commands, apt: packageManager, "apt-get": packageManager }, "bin"),
    nested(LAB_SCRIPTS_PATH.slice(1)),
  ),
});
