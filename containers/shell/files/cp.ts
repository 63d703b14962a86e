import type { Program } from "../../program.js";
import { readOptions, UsageError } from "../options.js";
import { isGnu } from "../users.js";
import { confirm } from "./confirm.js";
import { baseName, type CopyFileOptions, copy, join, lstatIfExists, parentOf } from "./copying.js";
import { makeFolders } from "./mkdir.js";
import { sourcesAndTarget } from "./targets.js";

const OPTIONS = `
  a,archive r,recursive p,preserve P,no-dereference L,dereference f,force i,interactive l,link s,symbolic-link n,no-clobber T,no-target-directory
  t,target-directory: u,update v,verbose --parents RdH
`;

export const cp: Program = async (process) => {
  const options = readOptions(process.args, OPTIONS);
  const { files } = process;
  const { sources, destination, isFolder: intoFolder } = sourcesAndTarget(process, options);
  if (options.has("T") && sources.length > 1) throw new UsageError("too many arguments");
  const recursive = options.has("a") || options.has("r") || options.has("R");
  const copyOptions: CopyFileOptions = {
    recursive,
    follow: options.has("L") || !(recursive || options.has("d") || options.has("P")),
    preserve: options.has("a") || options.has("p"),
    force: options.has("f"),
    foldersFirst: isGnu(files),
    noClobber: options.has("n"),
    newer: options.has("u"),
    ...(options.has("l") ? { link: "hard" } : options.has("s") ? { link: "soft" } : {}),
    ...(options.has("v") ? { onCopied: (from, to) => process.stdout.write(`'${from}' -> '${to}'\n`) } : {}),
  };
  let code = 0;
  for (const from of sources) {
    const to = options.has("parents")
      ? join(destination, from)
      : intoFolder
        ? join(destination, baseName(from))
        : destination;
    if (options.has("parents")) makeFolders(files, parentOf(to));
    if (
      options.has("i") &&
      lstatIfExists(files, to)?.kind === "file" &&
      !(await confirm(process, `overwrite '${to}'? `))
    )
      continue;
    code = Math.max(code, await copy(process, from, to, copyOptions));
  }
  return code;
};
