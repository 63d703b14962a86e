import type { Process, Program } from "../../kernel/program.js";
import { readOptions } from "../../lib/command-line/options.js";
import { join } from "./copying.js";

interface Drawing {
  readonly process: Process;
  readonly count: { folders: number; files: number };
  readonly showsHidden: boolean;
  readonly isFoldersOnly: boolean;
  readonly maxDepth: number;
}

async function draw(drawing: Drawing, path: string, indent: string, depth: number): Promise<void> {
  const { process, count, showsHidden, isFoldersOnly } = drawing;
  const { files } = process;
  if (depth >= drawing.maxDepth) return;
  const isVisible = (name: string): boolean => {
    if (name.startsWith(".") && !showsHidden) return false;
    return !isFoldersOnly || files.lstat(join(path, name)).kind === "directory";
  };
  const visibleNames = files.names(path).filter(isVisible);

  for (const [i, name] of visibleNames.entries()) {
    const childPath = join(path, name);
    const isLast = i === visibleNames.length - 1;
    const { kind } = files.lstat(childPath);
    const branch = isLast ? "└──" : "├──";
    const linkTarget = kind === "link" ? ` -> ${files.readLink(childPath)}` : "";
    await process.stdout.write(`${indent}${branch} ${name}${linkTarget}\n`);
    if (kind !== "directory") count.files++;
    else {
      count.folders++;
      await draw(drawing, childPath, `${indent}${isLast ? " " : "│"}   `, depth + 1);
    }
  }
}

export const tree: Program = async (process) => {
  const options = readOptions(process.args, "adL:");
  const count = { folders: 0, files: 0 };
  const drawing = {
    process,
    count,
    showsHidden: options.has("a"),
    isFoldersOnly: options.has("d"),
    maxDepth: Number(options.value("L") ?? Number.POSITIVE_INFINITY),
  };
  for (const path of options.operands.length > 0 ? options.operands : ["."]) {
    const isFolder = process.files.kind(path) === "directory" && process.files.may(path, "read");
    await process.stdout.write(`${path}${isFolder ? "" : "  [error opening dir]"}\n`);
    if (isFolder) await draw(drawing, path, "", 0);
  }
  await process.stdout.write(`\n${count.folders} directories, ${count.files} files\n`);
  return 0;
};
