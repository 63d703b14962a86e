/** A learner's workstation: Debian with common tools, plus commands supplied by the caller. */
import type { Program } from "../program.js";
import { debianSystem } from "./debian.js";
import type { Image } from "./image.js";
import { ALL_PACKAGES } from "./packages.js";
import { createProgramLayer, mergeLayers } from "./system.js";

export const laptopImage = (commands: Readonly<Record<string, Program>>): Image => ({
  command: ["sleep", "infinity"],
  layer: mergeLayers(debianSystem("", {}, ALL_PACKAGES), createProgramLayer(commands)),
});
