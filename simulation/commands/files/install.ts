import type { ProcessFiles } from "../../files/files.js";
import { lookUpId, readGroups, readUsers } from "../../files/users.js";
import type { Program } from "../../kernel/program.js";
import { refuseInApplet } from "../../lib/command-line/applets.js";
import { forEachOperand } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions, UsageError } from "../../lib/command-line/options.js";
import { applyModeSpec } from "../../lib/text/modes.js";
import { baseName, copy, join, parentOf } from "./copying.js";
import { makeFolders } from "./mkdir.js";
import { sourcesAndTarget } from "./targets.js";

/** Validates `-m`, `-o` and `-g`, and returns a function that applies them to a file. */
function createAttributeSetter(files: ProcessFiles, options: CommandOptions): (path: string) => void {
  const mode = applyModeSpec(options.value("m") ?? "755", 0);
  const owner = options.value("o");
  const group = options.value("g");
  const uid = owner ? lookUpId(readUsers(files), owner) : undefined;
  const gid = group ? lookUpId(readGroups(files), group) : undefined;
  if (mode === undefined) throw new UsageError(`invalid mode '${options.value("m")}'`);
  if (owner && uid === undefined) throw new UsageError(`unknown user ${owner}`);
  if (group && gid === undefined) throw new UsageError(`unknown group ${group}`);

  return (path) => {
    files.setMode(path, mode);
    const stat = files.stat(path);
    if (owner || group) files.setOwner(path, uid ?? stat.uid, gid ?? stat.gid);
  };
}

export const install: Program = async (process) => {
  const options = readOptions(
    process.args,
    "d,directory p,preserve-timestamps v,verbose m,mode: o,owner: g,group: t,target-directory: cDs",
  );
  const { files } = process;
  if (/\D/.test(options.value("m") ?? "")) refuseInApplet(process, "a symbolic mode");
  const applyAttributes = createAttributeSetter(files, options);
  if (options.has("d"))
    return forEachOperand(process, options.operands, (path) => {
      makeFolders(files, path);
      applyAttributes(path);
    });

  const { sources, destination, isFolder } = sourcesAndTarget(process, options);
  const preserve = (attribute: string): boolean => attribute === "time" && options.has("p");
  let code = 0;
  for (const from of sources) {
    const to = isFolder ? join(destination, baseName(from)) : destination;
    if (options.has("D")) makeFolders(files, parentOf(to));
    const copyExitCode = await copy(process, from, to, { followLinks: true, force: true, preserve });
    if (copyExitCode === 0) applyAttributes(to);
    code = Math.max(code, copyExitCode);
  }
  return code;
};
