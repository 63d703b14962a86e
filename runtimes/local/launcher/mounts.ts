/** Creates the Linux namespaces of a local process, and makes its mounts in them. */
import { mkdirSync, realpathSync, writeFileSync } from "node:fs";
import path from "node:path";
import { UserError } from "../../../host/user-error.js";
import type { PlannedMount } from "../../common/description.js";
import HOLD_AS_INIT from "../../common/hold-as-init.sh" with { type: "text" };
import { type NamespaceHolder, startNamespaceHolder } from "../../common/holder.js";
import { resolveInContainer } from "../../common/resolve-path.js";
import { findRestriction } from "../../common/restrictions.js";
import { searchTools } from "../../common/tool-search.js";
import type { NamespaceTools } from "../../common/tools.js";
import type { LocalDescription } from "./description.js";
import { MachinePaths } from "./machine-paths.js";
import { describeCause, describeNetworkProblem, type NamespaceProblem } from "./network-problem.js";
import { PrivateWrites } from "./private-writes.js";
import { RootFolder } from "./root-folder.js";
import SET_UP_MOUNTS from "./set-up-mounts.sh" with { type: "text" };

const SETUP = SET_UP_MOUNTS + HOLD_AS_INIT;
/** The prefix of the script's error messages, and the descriptor with which the script keeps the layers open. */
const MOUNT_FAILED = "cannot mount ";
const LAYERS_FD = 9;

/**
 * The places for private layers, in the order in which they are tried. Not every file system can hold the layers, and
 * Linux before 5.11 does not support them.
 */
const LAYER_PLACES = ["disk", "memory", "none"] as const;

/** Thrown if the machine does not let this user create namespaces. A failed mount is a different error. */
export class NoNamespacesError extends Error {
  constructor(private readonly problem: NamespaceProblem) {
    super(describeCause(problem));
  }

  /** Adds the remedies for a program that needs the pod's network. A mapping without a command has no other. */
  withRemedies({ hasCommand }: { readonly hasCommand: boolean }): string {
    const machine = { restriction: findRestriction(), isGitHubRunner: process.env.GITHUB_ACTIONS === "true" };
    return describeNetworkProblem(this.problem, machine, hasCommand);
  }
}

/** Rethrows a tool's failure as a refusal. A failed system call of mockube's own, as when memory is short, is none. */
export const refusedNamespaces =
  (kind: "namespaces" | "link") =>
  (error: NodeJS.ErrnoException): never => {
    throw error.syscall ? error : new NoNamespacesError({ kind, error: error.message.split("\n")[0] });
  };

export async function findNamespaceTools({ hasNetwork }: { hasNetwork: boolean }): Promise<NamespaceTools<"umount">> {
  if (process.platform !== "linux") throw new NoNamespacesError({ kind: "platform" });
  const tools = await searchTools(hasNetwork ? ["umount", "ip"] : ["umount"]);
  if (Array.isArray(tools)) throw new NoNamespacesError({ kind: "tools", names: tools.map(({ name }) => name) });
  return tools;
}

type NamespaceDescription = Pick<
  LocalDescription,
  "mounts" | "machineAccess" | "isolatesProcesses" | "workingDir" | "user"
>;

export interface MountNamespaces
  extends Pick<NamespaceHolder, "close" | "ended">,
    Pick<RootFolder, "root" | "layers" | "readOnlyInstead"> {
  /** The process that keeps the namespaces alive. */
  readonly holderPid: number;
  /** Runs a command in the namespaces, as their root. */
  readonly enter: readonly string[];
  /** Follows `enter`, and runs a command with the description's user and working directory. */
  readonly becomeUser: readonly string[];
  /** Returns the path at which mockube finds a file of the process. Links are followed as the process would follow them. */
  onHost(file: string): string;
  /** Finds what the process has changed in its private layers. The caller must close it. */
  readonly privateWrites: PrivateWrites;
}

/**
 * Creates the namespaces, with their files below `folder`. With a `hostname`, they include the network. With `sharesWith`,
 * only the mount namespace is new, and the others are those of that holder.
 */
export async function openMountNamespaces(
  { nsenter, unshare, umount }: NamespaceTools<"umount">,
  folder: string,
  { mounts, machineAccess, isolatesProcesses, workingDir, user }: NamespaceDescription,
  { hostname = "", sharesWith }: { readonly hostname?: string | undefined; readonly sharesWith?: number },
): Promise<MountNamespaces> {
  const flags = [...(hostname ? ["--net", "--uts"] : []), ...(isolatesProcesses ? ["--pid", "--ipc"] : [])];
  const enterShared = (pid: number): string[] => [
    nsenter,
    `--target=${pid}`,
    "--user",
    ...flags,
    "--preserve-credentials",
  ];
  const create = sharesWith
    ? [...enterShared(sharesWith), unshare]
    : [unshare, "--map-root-user", ...flags, ...(isolatesProcesses ? ["--fork"] : [])];
  const command = [...create, "--mount", "sh", "-c", SETUP];
  // unshare runs inside the new root, where a volume may hide it.
  const innerUnshare: PlannedMount = { path: "/.mockube/unshare", source: unshare, access: "read" };
  const isHidden =
    new MachinePaths(
      mounts.flatMap((mount) => (mount.path === mount.source ? [] : mount.path)),
      [unshare],
    ).reach(unshare) !== unshare;

  const open = async ([place, ...fallbacks]: readonly string[]): Promise<[RootFolder, NamespaceHolder]> => {
    const attempt = path.join(realpathSync(folder), `mounts-${place}`);
    mkdirSync(path.join(attempt, "root/.old"), { recursive: true });
    const layout = new RootFolder(
      attempt,
      isHidden ? [...mounts, innerUnshare] : mounts,
      machineAccess,
      place !== "none",
    );
    writeFileSync(path.join(attempt, "fstab"), layout.fstab.join(""));
    const env = {
      FOLDER: attempt,
      LAYERS: place,
      ROOT_OPTIONS: layout.options,
      POD_HOSTNAME: hostname,
      PIPES: isolatesProcesses ? folder : "",
      UMOUNT: realpathSync(umount),
    };
    try {
      return [layout, await startNamespaceHolder(command, { env })];
    } catch (caught) {
      const error = caught as NodeJS.ErrnoException;
      if (error.syscall) throw error;
      // Only the first attempt can show that namespaces are forbidden.
      if (place === LAYER_PLACES[0] && !error.message.startsWith(MOUNT_FAILED)) refusedNamespaces("namespaces")(error);
      if (layout.layers.length > 0) return open(fallbacks);
      throw new UserError(error.message.replaceAll(layout.root, ""));
    }
  };
  const [{ root, layers, readOnlyInstead }, { firstOutputLine, close, ended }] = await open(LAYER_PLACES);
  const holderPid = Number(firstOutputLine);
  const processRoot = `/proc/${holderPid}/root`;
  // The user is root in those namespaces. A nested user namespace gives the process its IDs.
  const { uid = process.getuid?.(), gid = process.getgid?.() } = user ?? {};
  return {
    holderPid,
    close,
    ended,
    root,
    layers,
    readOnlyInstead,
    onHost: (file) => processRoot + resolveInContainer([{ path: "/", source: processRoot }], file),
    privateWrites: new PrivateWrites(`/proc/${holderPid}/fd/${LAYERS_FD}`, layers),
    enter: [...enterShared(holderPid), "--mount"],
    becomeUser: [
      isHidden ? innerUnshare.path : unshare,
      `--map-user=${uid}`,
      `--map-group=${gid}`,
      `--wd=${workingDir}`,
      "--",
    ],
  };
}
