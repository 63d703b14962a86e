/** Commands that change a file's mode or owner. */

import { mayChangeOwners } from "../../files/capabilities.js";
import { runUnobserved } from "../../files/observer.js";
import { isGnu, lookUpId, lookUpName, readGroups, readUsers } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { forEachOperand } from "../../lib/command-line/complain.js";
import { CommandError, type CommandOptions, readOptions, UsageError } from "../../lib/command-line/options.js";
import { applyModeSpec, formatMode } from "../../lib/text/modes.js";
import { join } from "./copying.js";

/** Calls `action` for each path, and with `-R` for everything below it. Does not follow links. */
async function forEachPath(
  process: Process,
  paths: readonly string[],
  options: CommandOptions,
  action: (path: string) => unknown,
): Promise<number> {
  const { files } = process;
  let code = 0;
  const visit = async (path: string): Promise<void> => {
    if (files.observer && !files.kind(path)) files.observer.onChangeOfMissingFile(path);
    await action(path);
    if (!options.has("R") || files.lstat(path).kind !== "directory") return;
    const children = files.names(path).map((name) => join(path, name));
    const nonLinks = children.filter((child) => files.lstat(child).kind !== "link");
    // The nested visits update `code`, so read it only after they finish.
    const childrenCode = await forEachOperand(process, nonLinks, visit);
    code = Math.max(code, childrenCode);
  };
  return Math.max(await forEachOperand(process, paths, visit), code);
}

const missingOperandError = (process: Process, lastOperand: string | undefined): UsageError =>
  new UsageError(
    lastOperand !== undefined && isGnu(process.files) ? `missing operand after '${lastOperand}'` : "missing operand",
  );

export const chmod: Program = async (process) => {
  // An argument such as `-x` is a mode. Insert `--` before it, so that it is not parsed as an option.
  const modeIndex = process.args.findIndex((word, i) => i > 0 && /^-[rwxXst]+(,.*)?$/.test(word));
  const args = modeIndex < 0 ? process.args : process.args.toSpliced(modeIndex, 0, "--");
  const options = readOptions(args, "R,recursive v,verbose c,changes f,quiet,silent --reference:");
  const { files } = process;
  const referencePath = options.value("reference");
  const [modeSpec, ...paths] =
    referencePath === undefined ? options.operands : [files.stat(referencePath).mode.toString(8), ...options.operands];
  if (modeSpec === undefined || paths.length === 0) throw missingOperandError(process, modeSpec);
  if (applyModeSpec(modeSpec, 0) === undefined) throw new CommandError(`invalid mode '${modeSpec}'`);

  return forEachPath(process, paths, options, async (path) => {
    const stat = files.stat(path);
    const mode =
      applyModeSpec(modeSpec, stat.mode, { umask: files.umask, isFolder: stat.kind === "directory" }) ?? stat.mode;
    files.setMode(path, mode);

    const describeMode = (bits: number): string =>
      `${bits.toString(8).padStart(4, "0")} (${formatMode({ kind: stat.kind, mode: bits }).slice(1)})`;
    const withGnu = isGnu(files);
    if (options.has("v") && withGnu && mode === stat.mode)
      await process.stdout.write(`mode of '${path}' retained as ${describeMode(mode)}\n`);
    else if (options.has("v") || (options.has("c") && mode !== stat.mode))
      await process.stdout.write(
        `mode of '${path}' changed ${withGnu ? `from ${describeMode(stat.mode)} ` : ""}to ${describeMode(mode)}\n`,
      );
  });
};

function describeUnknownOwner(owner: string | undefined, group: string | undefined): string {
  if (owner && group) return `unknown user/group ${owner}:${group}`;
  return owner ? `unknown user ${owner}` : `unknown group ${group}`;
}

/** Runs `chown` or `chgrp`. `splitOwner` finds the user and the group in the first operand. */
async function changeOwner(process: Process, splitOwner: (text: string) => (string | undefined)[]): Promise<number> {
  const options = readOptions(process.args, "R,recursive v,verbose c,changes f,quiet,silent h,no-dereference HLP");
  const [text, ...paths] = options.operands;
  if (text === undefined || paths.length === 0) throw missingOperandError(process, text);
  const [owner, group] = splitOwner(text);
  const { files } = process;
  const readAccounts = () => [readUsers(files), readGroups(files)];
  // With numeric IDs, a failure does not depend on the image's accounts.
  const hasNames = /\D/.test(`${owner ?? ""}${group ?? ""}`);
  const [users, groups] = hasNames ? readAccounts() : runUnobserved(files, readAccounts);
  const uid = owner ? lookUpId(users, owner) : undefined;
  const gid = group ? lookUpId(groups, group) : undefined;
  if ((owner && uid === undefined) || (group && gid === undefined)) {
    // The real image may know the name, but chown(2) refuses another user's file whatever ID the name stands for.
    if (process.trace?.mayHaveMoreAccounts && !mayChangeOwners(files)) {
      const code = await forEachPath(process, paths, options, (path) => {
        const current = files.stat(path);
        files.setOwner(path, current.uid, current.gid);
      });
      if (code !== 0) return code;
    }
    throw new CommandError(describeUnknownOwner(owner, group));
  }

  /** Formats `user:group`, with only the parts that the command sets. */
  const describeOwner = (userId: number, groupId: number): string =>
    [owner && (lookUpName(users, userId) ?? userId), group && (lookUpName(groups, groupId) ?? groupId)]
      .filter((name) => name !== undefined && name !== "")
      .join(":");

  return forEachPath(process, paths, options, async (path) => {
    const stat = files.stat(path);
    const newUid = uid ?? stat.uid;
    const newGid = gid ?? stat.gid;
    files.setOwner(path, newUid, newGid);

    const hasChanged = newUid !== stat.uid || newGid !== stat.gid;
    const shouldReport = options.has("v") || (options.has("c") && hasChanged);
    if (!shouldReport) return;
    await process.stdout.write(
      isGnu(files)
        ? `changed ownership of '${path}' from ${describeOwner(stat.uid, stat.gid)} to ${describeOwner(newUid, newGid)}\n`
        : `changed ownership of '${path}' to ${newUid}:${newGid}\n`,
    );
  });
}

export const chown: Program = (process) => changeOwner(process, (text) => text.split(/[:.](.*)/s));
export const chgrp: Program = (process) => changeOwner(process, (group) => [undefined, group]);
