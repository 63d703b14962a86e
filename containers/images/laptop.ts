/**
 * The machine on which a learner works: a Debian with its usual tools, and commands that come from outside of
 * `programs`.
 */
import type { Program } from "../program.js";
import { debianSystem } from "./debian.js";
import type { Image } from "./image.js";
import { ALL_PACKAGES } from "./packages.js";
import { installed, layers } from "./system.js";

export const laptopImage = (commands: Readonly<Record<string, Program>>): Image => ({
  command: ["sleep", "infinity"],
  layer: layers(debianSystem("", {}, ALL_PACKAGES), installed(commands)),
});
