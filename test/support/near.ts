import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";

/** How many imports may lie between a test and a changed file. With more steps, every change would affect all tests that use a cluster. */
const STEPS = 2;

const git = (root: string, ...words: string[]): string[] => execFileSync("git", words, { cwd: root, encoding: "utf8" }).split("\n").filter(Boolean);

/** The full paths of new files, and of files that differ from the last commit or from `since`. */
function changedFiles(root: string, since?: string): ReadonlySet<string> {
  const files = [...git(root, "diff", "--name-only", "--relative", since ?? "HEAD"), ...git(root, "ls-files", "--others", "--exclude-standard")];
  return new Set(files.map((file) => path.join(root, file)));
}

function importsOf(file: string): string[] {
  if (!existsSync(file)) return [];
  const found = readFileSync(file, "utf8").matchAll(/(?:\bfrom|\bimport\(?)\s*"(\.[^"]+)"/g);
  return [...found].flatMap(([, name = ""]) => [".ts", ".tsx"].map((ending) => path.join(path.dirname(file), name.replace(/\.js$/, ending))));
}

/** For each file, the files that import it. */
function importersIn(root: string): ReadonlyMap<string, readonly string[]> {
  const importers = new Map<string, string[]>();
  for (const name of git(root, "ls-files", "--cached", "--others", "--exclude-standard", "*.ts", "*.tsx")) {
    const file = path.join(root, name);
    for (const imported of importsOf(file)) importers.set(imported, [...(importers.get(imported) ?? []), file]);
  }
  return importers;
}

const isTest = (file: string): boolean => file.endsWith(".test.ts") && existsSync(file);

/** The tests that have changed, or that import changed files. A file that no test reaches within `STEPS` gets the nearest ones. */
export function testsNear(root: string, changed: ReadonlySet<string>): string[] {
  const importers = importersIn(root);
  const near = (file: string): string[] => {
    const reached = new Set([file]);
    for (let step = 0, last = [file]; last.length > 0 && (step < STEPS || ![...reached].some(isTest)); step++) {
      last = [...new Set(last.flatMap((one) => importers.get(one) ?? []))].filter((one) => !reached.has(one));
      for (const one of last) reached.add(one);
    }
    return [...reached].filter(isTest);
  };
  return [...new Set([...changed].flatMap(near))].map((test) => path.relative(root, test).replaceAll(path.sep, "/")).sort();
}

/** The tests for `vitest --changed`; undefined: all. Vitest itself would run all tests that import a changed file through any number of steps. */
export function askedFor(root: string, words: readonly string[]): readonly string[] | undefined {
  const asked = words.map((word) => /^--changed(?:=(.+))?$/.exec(word)).find((found) => found);
  return asked ? testsNear(root, changedFiles(root, asked[1])) : undefined;
}
