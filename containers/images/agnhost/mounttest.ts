/**
 * Creates files and prints their type, mode, owner or content. Each string flag names a path to test. Source:
 * test/images/agnhost/mounttest.
 */
import { quote } from "../../../api/machinery/field.js";
import { SystemError } from "../../errors.js";
import type { Process } from "../../program.js";
import { readFlags } from "../go/flags.js";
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

export async function mounttest(process: Process, args: readonly string[]): Promise<number> {
  const { flags } = readFlags(args, FLAGS);
  const { files, stdout } = process;
  let exitCode = 0;
  /**
   * Prints the result of `inspect`. If it throws, prints the error and sets the exit code. Does nothing for an empty
   * path.
   */
  const printInspection = async (
    path: string,
    inspect: () => string,
    formatError: (error: SystemError) => string,
  ): Promise<void> => {
    if (path === "") return;
    let text: string;
    try {
      text = inspect();
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      text = formatError(error);
      exitCode = 1;
    }
    await stdout.write(`${text}\n`);
  };
  const read = (path: string): string => Buffer.from(files.read(path)).toString();
  const printContent = (path: string): Promise<void> =>
    printInspection(
      path,
      () => `content of file ${quote(path)}: ${read(path)}`,
      (error) => `error reading file content for ${quote(path)}: ${formatPathError("open", path, error)}`,
    );
  const statErrorFormatter =
    (path: string) =>
    (error: SystemError): string =>
      `error from Stat(${quote(path)}): ${formatPathError("stat", path, error)}`;
  files.umask = 0;

  const { fs_type: typePath, file_mode: modePath, file_perm: permPath, file_owner: ownerPath } = flags;
  await printInspection(
    typePath,
    () => `mount type of ${quote(typePath)}: ${fsType(process, typePath)}`,
    (error) => `error from statfs(${quote(typePath)}): ${error.message.toLowerCase()}`,
  );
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
    await printContent(path);
  }
  await printInspection(
    modePath,
    () => `mode of file ${quote(modePath)}: ${formatGoMode(files.stat(modePath))}`,
    statErrorFormatter(modePath),
  );
  await printInspection(
    permPath,
    () => `perms of file ${quote(permPath)}: ${formatGoPerm(files.stat(permPath))}`,
    statErrorFormatter(permPath),
  );
  await printInspection(
    ownerPath,
    () => {
      const { uid, gid } = files.stat(ownerPath);
      return `owner UID of ${quote(ownerPath)}: ${uid}\nowner GID of ${quote(ownerPath)}: ${gid}`;
    },
    (error) => `error from stat(${quote(ownerPath)}): ${error.message.toLowerCase()}`,
  );
  await printContent(flags.file_content);

  const path = flags.file_content_in_loop;
  const deadline = process.now() + flags.retry_time * 1000;
  while (path !== "" && process.now() < deadline) {
    let text: string;
    try {
      text = read(path);
      await stdout.write(`content of file ${quote(path)}: ${text}\n`);
      if (flags.break_on_expected_content && text === NEW_FILE_CONTENT) break;
      if (flags.break_on_expected_content)
        await stdout.write(`Unexpected content. Expected: ${NEW_FILE_CONTENT}. Retrying\n`);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      await stdout.write(`Error reading file ${path}: ${formatPathError("open", path, error)}, retrying\n`);
    }
    await process.sleep(RETRY_INTERVAL_MS);
  }
  return exitCode;
}
