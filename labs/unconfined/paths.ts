/** Translates between the paths of the simulated shell and those of the host. */
import path, { posix } from "node:path";
import { isWithin } from "../../api/machinery/paths.js";
import { LOCAL_FILE_SYSTEM } from "../../simulation/files/host.js";
import { HostFileNames } from "../../simulation/files/host-names.js";
import { EMPTY_FOLDER, type SandboxedCommand, type SandboxOptions } from "../sandbox/types.js";

/** Holds each byte in one character, because kubectl's error output includes a container's, which need not be text. */
const asBytes = (text: string): string => Buffer.from(text).toString("latin1");

/** Replaces a host path at the start of each path in a message, also where Go's %q has doubled the backslashes. */
export function replaceHostPath(message: string, hostPath: string, shellPath: string): string {
  const literal = hostPath.replace(/[$()*+.?[\]^{|}]|[\\/]/g, (char) =>
    "\\/".includes(char) ? String.raw`(?:/|\\{1,2})` : `\\${char}`,
  );
  return message.replace(
    new RegExp(`(?<![\\w./\\\\-])${literal}(?![\\w-])([^ \n"']*)`, "g"),
    (_, rest: string) => shellPath + rest.replace(/\\+(?!\\|$)/g, "/"),
  );
}

/** The paths of one command. */
export class HostPaths {
  readonly cwd: string;
  private readonly names: HostFileNames;
  /** The shell's path for each host path that kubectl may print. */
  private readonly originals: Map<string, string>;

  constructor(
    private readonly folders: Pick<SandboxOptions, "root" | "home">,
    private readonly command: Pick<SandboxedCommand, "cwd" | "resolveLinks">,
  ) {
    const { root, home } = folders;
    this.names = new HostFileNames(LOCAL_FILE_SYSTEM, path.dirname(root));
    this.originals = new Map([
      [home.source, home.path],
      [root, ""],
    ]);
    const cwd = this.absolute(".");
    this.cwd = LOCAL_FILE_SYSTEM.lstat(cwd) ? cwd : path.join(root, EMPTY_FOLDER);
  }

  absolute(file: string): string {
    if (file === "/dev/null") return LOCAL_FILE_SYSTEM.isWindows ? "NUL" : file;
    const { root, home } = this.folders;
    const real = posix.resolve(this.command.cwd, this.command.resolveLinks?.(file) ?? file);
    return isWithin(real, home.path)
      ? this.names.toHostPath(home.source, real.slice(home.path.length))
      : this.names.toHostPath(root, real);
  }

  /** Returns a relative path, because `kubectl cp` takes `C:` for a pod, and `-f` splits a user's name at a comma. */
  argument(file: string, namesKey = false): string {
    const target = this.absolute(file);
    if (file === "/dev/null") return target;
    if (path.resolve(this.cwd, file) === target) return file;
    const relative = path.relative(this.cwd, target).replaceAll(path.sep, "/") || ".";
    // Any other relative path is valid in the shell too.
    if (/^\.\.\/.*\w/.test(relative)) this.originals.set(relative, file);
    // The host may have the file under another name.
    return namesKey && LOCAL_FILE_SYSTEM.lstat(target)?.isFile() ? `${posix.basename(file)}=${relative}` : relative;
  }

  /** Puts the shell's paths into error output, which is decoded as Latin-1, so that kubectl's advice can be followed. */
  restore(output: string): string {
    let restored = output;
    for (const [hostPath, shellPath] of this.originals)
      restored = replaceHostPath(restored, asBytes(hostPath), asBytes(shellPath));
    return restored;
  }
}
