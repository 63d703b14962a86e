/**
 * Creates files and prints their type, mode, owner or content. Each string flag names a path to test. Source:
 * test/images/agnhost/mounttest.
 */

import { quote } from "../../../api/machinery/field.js";
import { SystemError, tryCall } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { readText } from "../../lib/io/streams.js";
import { parseGoFlags } from "../go/flags.js";
import { formatGoMode, formatGoPerm } from "../go/format.js";

const FLAGS = {
  fs_type: "",
  file_mode: "",
  file_perm: "",
  file_owner: "",
  new_file_0644: "",
  new_file_0666: "",
  new_file_0660: "",
  new_file_0777: "",
  file_content: "",
  file_content_in_loop: "",
  retry_time: 180,
  break_on_expected_content: true,
};
const NEW_FILE_CONTENT = "mount-tester new file\n";
const RETRY_INTERVAL_MS = 2000;

/** File system magic numbers for statfs. Unknown types get that of ext4. */
const MAGIC: Readonly<Record<string, string>> = {
  tmpfs: "tmpfs",
  overlay: "2035054128",
  xfs: "1481003842",
  nfs: "26985",
  ext4: "61267",
};

/** Formats an error as Go's os package does: `open /x: no such file or directory`. */
const formatPathError = (call: string, path: string, error: SystemError): string =>
  `${call} ${path}: ${error.message.toLowerCase()}`;

/** Returns the file system type of the innermost mount that contains `path`, as mounttest prints it. */
function fsType({ files }: Process, path: string): string {
  const realPath = `${files.real(path)}/`;
  const enclosingMounts = files
    .mounts()
    .filter((mount) => realPath.startsWith(mount.path === "/" ? "/" : `${mount.path}/`));
  const { type = "" } = enclosingMounts.reduce((best, mount) => (mount.path.length >= best.path.length ? mount : best));
  return MAGIC[type] ?? MAGIC.ext4;
}

/** A property of a file that mounttest can print. */
interface FileInspection {
  describe(process: Process, path: string): string;
  describeError(path: string, error: SystemError): string;
}

const describeStatError = (path: string, error: SystemError): string =>
  `error from Stat(${quote(path)}): ${formatPathError("stat", path, error)}`;

const MOUNT_TYPE: FileInspection = {
  describe: (process, path) => `mount type of ${quote(path)}: ${fsType(process, path)}`,
  describeError: (path, error) => `error from statfs(${quote(path)}): ${error.message.toLowerCase()}`,
};
const MODE: FileInspection = {
  describe: ({ files }, path) => `mode of file ${quote(path)}: ${formatGoMode(files.stat(path))}`,
  describeError: describeStatError,
};
const PERMISSIONS: FileInspection = {
  describe: ({ files }, path) => `perms of file ${quote(path)}: ${formatGoPerm(files.stat(path))}`,
  describeError: describeStatError,
};
const OWNER: FileInspection = {
  describe({ files }, path) {
    const { uid, gid } = files.stat(path);
    return `owner UID of ${quote(path)}: ${uid}\nowner GID of ${quote(path)}: ${gid}`;
  },
  describeError: (path, error) => `error from stat(${quote(path)}): ${error.message.toLowerCase()}`,
};
const CONTENT: FileInspection = {
  describe: (process, path) => `content of file ${quote(path)}: ${readText(process, path)}`,
  describeError: (path, error) =>
    `error reading file content for ${quote(path)}: ${formatPathError("open", path, error)}`,
};

/** Prints the file of `--file_content_in_loop` repeatedly, until the time is up or the expected content appears. */
async function pollContent(process: Process, flags: typeof FLAGS): Promise<void> {
  const { stdout } = process;
  const path = flags.file_content_in_loop;
  const deadline = process.now() + flags.retry_time * 1000;
  while (process.now() < deadline) {
    try {
      const text = readText(process, path);
      await stdout.write(`content of file ${quote(path)}: ${text}\n`);
      if (flags.break_on_expected_content) {
        if (text === NEW_FILE_CONTENT) return;
        await stdout.write(`Unexpected content. Expected: ${NEW_FILE_CONTENT}. Retrying\n`);
      }
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      await stdout.write(`Error reading file ${path}: ${formatPathError("open", path, error)}, retrying\n`);
    }
    await process.sleep(RETRY_INTERVAL_MS);
  }
}

export async function mounttest(process: Process, args: readonly string[]): Promise<number> {
  const { flags } = parseGoFlags(args, FLAGS);
  const { files, stdout } = process;
  let exitCode = 0;
  /** Prints a property of a file, or prints the error and sets the exit code. Does nothing for an empty path. */
  const print = async (inspection: FileInspection, path: string): Promise<void> => {
    if (path === "") return;
    const describe = () => inspection.describe(process, path);
    const text = tryCall(describe, (error) => {
      exitCode = 1;
      return inspection.describeError(path, error);
    });
    await stdout.write(`${text}\n`);
  };
  files.umask = 0;

  await print(MOUNT_TYPE, flags.fs_type);
  for (const bits of ["0644", "0666", "0660", "0777"] as const) {
    const path = flags[`new_file_${bits}`];
    if (path === "") continue;
    try {
      files.write(path, NEW_FILE_CONTENT, { mode: Number.parseInt(bits, 8) });
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      await stdout.write(`error writing new file ${quote(path)}: ${formatPathError("open", path, error)}\n`);
      exitCode = 1;
      continue;
    }
    await print(CONTENT, path);
  }

  await print(MODE, flags.file_mode);
  await print(PERMISSIONS, flags.file_perm);
  await print(OWNER, flags.file_owner);
  await print(CONTENT, flags.file_content);
  if (flags.file_content_in_loop !== "") await pollContent(process, flags);
  return exitCode;
}
