/**
 * `nsenter`: runs a command in the node's mount namespace. It requires a privileged container that mounts the node's
 * disk.
 */
import { checkCapability } from "../../kernel/capabilities.js";
import { waitForChild } from "../../kernel/child.js";
import type { Program } from "../../kernel/program.js";
import { printErrorAndReturn } from "../../lib/command-line/complain.js";
import { startOrReport } from "./wrappers.js";

/** Namespace options, such as `-m` or `--mount=/rootfs/proc/1/ns/mnt`. Only the mount namespace has an effect. */
const NAMESPACE = /^(?:-[muinpUCTrwFa]+|--(?:all|mount|uts|ipc|net|pid|user|cgroup|time|root|wd|no-fork)(?:=(.*))?)$/s;

interface NsenterOptions {
  /** The path of the mount namespace to enter, if any. */
  readonly namespacePath: string | undefined;
  readonly command: readonly string[];
}

/** Whether an option is `--mount` or `--all`, or includes their short forms `-m` or `-a`. */
const selectsMountNamespace = (option: string): boolean =>
  /^-[a-zA-Z]*[ma]/.test(option) || /^--(?:mount|all)\b/.test(option);

function parseArguments(args: readonly string[]): NsenterOptions {
  let targetPid: string | undefined;
  let namespacePath: string | undefined;
  let entersMounts = false;
  let index = 0;
  for (; index < args.length; index++) {
    const word = args[index];
    const [, attachedPid] = /^(?:-t|--target=)(\d+)$/.exec(word) ?? [];
    if (word === "-t" || word === "--target") targetPid = args[++index];
    else if (attachedPid !== undefined) targetPid = attachedPid;
    else if (NAMESPACE.test(word)) {
      const mountFile = /^--mount=(.*)$/s.exec(word)?.[1];
      namespacePath = mountFile ?? namespacePath;
      entersMounts ||= selectsMountNamespace(word);
    } else break;
  }
  if (args[index] === "--") index++;

  const command = args.slice(index);
  if (!entersMounts) return { namespacePath: undefined, command };
  return { namespacePath: namespacePath ?? `/proc/${targetPid ?? "self"}/ns/mnt`, command };
}

export const nsenter: Program = async (process) => {
  const { namespacePath, command } = parseArguments(process.args.slice(1));
  const args = command.length > 0 ? command : [process.env.get("SHELL") || "/bin/sh", "-i"];
  if (namespacePath !== undefined && !checkCapability(process, "SYS_ADMIN", "nsenter"))
    return printErrorAndReturn(process, `can't open '${namespacePath}': Permission denied`, 1);

  // In a path such as /rootfs/proc/1/ns/mnt, the part before /proc is where the node's disk is mounted.
  const [, root, pid] = /^(.*)\/proc\/(\w+)\/ns\/mnt$/s.exec(namespacePath ?? "") ?? [];
  if (namespacePath !== undefined && (root === undefined || !process.files.kind(`${root}/proc/${pid}`)))
    return printErrorAndReturn(process, `can't open '${namespacePath}': No such file or directory`, 1);

  const child = await startOrReport(process, args, root ? process.files.onNode(root) : undefined);
  // A number is the exit code for a command that could not be started.
  return typeof child === "number" ? child : waitForChild(process, child);
};
