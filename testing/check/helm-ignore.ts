/** Selects the files that a chart's `.helmignore` leaves out. Source: Helm's guide to that file. Pure. */
import path from "node:path";
import { compileGlob, matchesGlob } from "../../simulation/lib/glob/pattern.js";
import type { FileFilter } from "./trees.js";

function compileRule(rule: string): (names: readonly string[], isFolder: boolean) => boolean {
  const needsFolder = rule.endsWith("/");
  const pattern = needsFolder ? rule.slice(0, -1) : rule;
  const globs = pattern
    .replace(/^\//, "")
    .split("/")
    .map((part) => compileGlob(part));
  return (names, isFolder) => {
    // A pattern without a slash applies at any depth.
    const compared = pattern.includes("/") ? names : names.slice(-1);
    if ((needsFolder && !isFolder) || compared.length !== globs.length) return false;
    return globs.every((glob, i) => matchesGlob(glob, compared[i]));
  };
}

/** Helm still applies the rules to the copy, so this leaves negations to it. */
export function createHelmIgnoreFilter(chart: string, text: string): FileFilter | undefined {
  const lines = text.split("\n").map((line) => line.trim());
  if (lines.some((line) => line.startsWith("!"))) return undefined;
  const rules = lines.filter((line) => line !== "" && !line.startsWith("#")).map(compileRule);
  return (file, isFolder) => {
    const names = path.relative(chart, file).split(path.sep);
    return rules.some((matches) => matches(names, isFolder));
  };
}
