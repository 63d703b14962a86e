/** Checks that this machine can run real images, and names the remedy if not. */

import { readFileSync, statSync } from "node:fs";
import type { Logger } from "../../client/component/types.js";
import { shellQuote } from "../../client/explanations/commands.js";
import { UserError } from "../../host/user-error.js";
import { type SearchOptions, searchTool, searchTools, type ToolSearch } from "../common/tool-search.js";
import { findProgram, type NamespaceTools, TOOL_PATH } from "../common/tools.js";
import { announceSlowPodman } from "./slow-podman.js";

export interface ImageTools extends NamespaceTools<"podman" | "nft" | "ip" | "setpriv" | "flock" | "umount"> {
  /** The path of runc, or of crun if the machine has no runc. */
  readonly runc: string;
  /**
   * Whether the runtime is crun. Its file name does not tell, because either runtime can be installed under either
   * name.
   */
  readonly isCrun: boolean;
  /** Returns the runtime's global flags, for a container with or without a cgroup. */
  runcFlags(hasCgroup: boolean): readonly string[];
  /** Undefined if the machine has no Perl that works. */
  readonly perl: string | undefined;
}

/** A range of IDs that a user namespace maps. */
export interface IdRange {
  readonly first: number;
  readonly count: number;
}

export interface ImageHost {
  readonly tools: ImageTools;
  readonly log: Logger;
  /** Precedes a command that must end with mockube, even if it is suspended at the time. */
  readonly endWithParent: readonly string[];
  readonly uids: readonly IdRange[];
  readonly gids: readonly IdRange[];
  /** Whether user 0 is the machine's root, and not an ordinary user in Podman's user namespace. */
  readonly isMachineRoot: boolean;
}

/**
 * The Debian package of each tool that is not part of util-linux. The package runc conflicts with Docker's
 * containerd.io, so apt would remove Docker to install it (moby/moby#38185).
 */
const PACKAGES: Readonly<Record<string, string>> = {
  podman: "podman",
  "runc or crun": "crun",
  newuidmap: "uidmap",
  nft: "nftables",
  ip: "iproute2",
  mount: "mount",
  umount: "mount",
};

type MissingTool = Pick<ToolSearch, "rejected"> & { readonly name: string };

function missingToolsError(missing: readonly MissingTool[]): UserError {
  const names = missing.map(({ name }) => name);
  const packages = new Set(names.map((name) => PACKAGES[name] ?? "util-linux"));
  const rejections = missing
    .flatMap(({ rejected }) => rejected)
    .map(({ file, reason }) => `${file} cannot be used (${reason}). `);
  return new UserError(
    `real images need programs that are not on the PATH: ${names.join(", ")}. ${rejections.join("")}On Debian or Ubuntu, run: sudo apt install ${[...packages].join(" ")}`,
  );
}

async function searchRuntime(options: SearchOptions): Promise<ToolSearch> {
  const runc = await searchTool("runc", options);
  if (runc.file) return runc;
  const crun = await searchTool("crun", options);
  return { ...crun, rejected: [...runc.rejected, ...crun.rejected] };
}

function describeRuntime(runc: string, version = ""): Pick<ImageTools, "runc" | "isCrun" | "runcFlags"> {
  if (!/^crun version/m.test(version)) return { runc, isCrun: false, runcFlags: () => ["--rootless=true"] };
  return { runc, isCrun: true, runcFlags: (hasCgroup) => [`--cgroup-manager=${hasCgroup ? "cgroupfs" : "disabled"}`] };
}

export async function requireTools(notify: (notice: string) => void, options: SearchOptions = {}): Promise<ImageTools> {
  if (process.platform !== "linux")
    throw new UserError(
      "real images need Linux. Run mockube in a Linux container or virtual machine, or map the image to a local program",
    );
  const [tools, runtime, perl] = await Promise.all([
    announceSlowPodman(searchTools(["podman", "nft", "ip", "setpriv", "flock", "umount"], options), notify),
    searchRuntime(options),
    searchTool("perl", options),
  ]);
  const canMapIds = process.getuid?.() === 0 || findProgram("newuidmap", options.folders ?? TOOL_PATH);
  if (!Array.isArray(tools) && runtime.file && canMapIds)
    return { ...tools, ...describeRuntime(runtime.file, runtime.answer), perl: perl.file };
  throw missingToolsError([
    ...(Array.isArray(tools) ? tools : []),
    ...(runtime.file ? [] : [{ ...runtime, name: "runc or crun" }]),
    ...(canMapIds ? [] : [{ name: "newuidmap", rejected: [] }]),
  ]);
}

/** Source: user_namespaces(7). */
const readRanges = (file: string): IdRange[] =>
  [...readFileSync(file, "utf8").matchAll(/(\d+) +\d+ +(\d+)/g)].map(([, first, count]) => ({
    first: Number(first),
    count: Number(count),
  }));

export const hasId = (ranges: readonly IdRange[], id: number): boolean =>
  ranges.some(({ first, count }) => id >= first && id < first + count);

/**
 * Returns the command that the user has probably typed. In a test runner's worker, that is not the process's own
 * command line.
 */
function describeOwnCommand({ env, argv0, execArgv, argv }: NodeJS.Process): string {
  if (env.npm_lifecycle_event && env.npm_lifecycle_event !== "npx") return `npm run ${env.npm_lifecycle_event}`;
  if (env.VITEST) return "npx vitest run";
  if (env.JEST_WORKER_ID) return "npx jest";
  return [argv0, ...execArgv, ...argv.slice(1)].map(shellQuote).join(" ");
}

export async function requireImageHost(log: Logger, notify: (notice: string) => void): Promise<ImageHost> {
  const tools = await requireTools(notify, { log });
  if (process.getuid?.() !== 0)
    throw new UserError(
      `realImages needs Podman's user namespace, which a running Node process cannot enter. Run: podman unshare ${describeOwnCommand(process)}`,
    );
  const [uids, gids] = [readRanges("/proc/self/uid_map"), readRanges("/proc/self/gid_map")];
  if (!hasId(uids, 1) || !hasId(gids, 1))
    throw new UserError(
      "real images need a range of IDs in /etc/subuid and /etc/subgid. Choose a free one, and run: sudo usermod --add-subuids 100000-165535 --add-subgids 100000-165535 $USER && podman system migrate",
    );
  // The kernel's settings belong to the machine's root. In a namespace without that user, they show another owner.
  const isMachineRoot = statSync("/proc/sys/kernel").uid === 0;
  return { tools, log, endWithParent: [tools.setpriv, "--pdeathsig=KILL"], uids, gids, isMachineRoot };
}
