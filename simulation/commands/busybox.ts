/** The busybox multi-call binary. */
import type { Program } from "../kernel/program.js";
import { writeAndReturn } from "../lib/io/write.js";
import { baseName } from "./files/copying.js";
import { execProgram } from "./system/env.js";

const FOLDERS = ["/bin", "/sbin", "/usr/bin", "/usr/sbin"];
const EXIT_NOT_FOUND = 127;

export const busybox: Program = async (process) => {
  const [, name, ...args] = process.args;
  const { files, stdout, stderr } = process;
  if (name === undefined || name === "--help") {
    await stdout.write(
      "BusyBox v1.37.0 () multi-call binary.\n\nUsage: busybox [function [arguments]...]\n   or: busybox --list[-full]\n",
    );
    return 0;
  }

  const folders = FOLDERS.filter((folder) => files.kind(folder));
  if (name === "--list") {
    const names = folders.flatMap((folder) =>
      files.names(folder).filter((applet) => files.stat(`${folder}/${applet}`).program),
    );
    const sortedNames = [...new Set(names)].sort();
    return writeAndReturn(stdout, sortedNames.map((applet) => `${applet}\n`).join(""));
  }

  const path = folders
    .map((folder) => `${folder}/${baseName(name)}`)
    .find((candidate) => files.kind(candidate) === "file");
  if (path === undefined) return writeAndReturn(stderr, `${name}: applet not found\n`, EXIT_NOT_FOUND);
  return execProgram(process, [path, ...args]);
};
