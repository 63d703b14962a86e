/**
 * Chooses the host's tools. The first program of a name on the PATH can be unrelated, such as the `nft` of an npm
 * package, or can fail in the environment that helper processes get. The search then tries the next program of that
 * name.
 */
import { realpathSync, statSync } from "node:fs";
import path from "node:path";
import type { Logger } from "../../client/component/types.js";
import { runCommand } from "./commands.js";
import {
  ALWAYS_NEEDED,
  listPrograms,
  type NamespaceTools,
  type OptionalTool,
  preferFolders,
  TOOL_PATH,
} from "./tools.js";

interface Probe {
  readonly args: readonly string[];
  /** What the right program prints. */
  readonly expected: RegExp;
  /** Set if BusyBox's applet of this name supports the options that mockube uses. */
  readonly acceptsBusyBox?: boolean;
  /** Set if the probe must run even when there is no other candidate, because mockube needs its result. */
  readonly isAlwaysRun?: boolean;
}

const UTIL_LINUX: Probe = { args: ["--version"], expected: /util-linux/ };
const UTIL_LINUX_OR_BUSYBOX: Probe = { ...UTIL_LINUX, acceptsBusyBox: true };
const RUNTIME: Probe = { args: ["--version"], expected: /^(runc|crun) version/m, isAlwaysRun: true };

/** The tools that scripts call by name. */
const SCRIPT_TOOLS = {
  nsenter: UTIL_LINUX,
  unshare: UTIL_LINUX,
  mount: UTIL_LINUX,
  setpriv: UTIL_LINUX,
  prlimit: UTIL_LINUX,
  pivot_root: UTIL_LINUX_OR_BUSYBOX,
  umount: UTIL_LINUX_OR_BUSYBOX,
  flock: { ...UTIL_LINUX_OR_BUSYBOX, expected: /util-linux|^flock \d/ },
  ip: { args: ["-V"], expected: /iproute2/ },
} satisfies Record<string, Probe>;

const PROBES = {
  ...SCRIPT_TOOLS,
  nft: { args: ["--version"], expected: /^nftables /m },
  podman: { args: ["--version"], expected: /^podman\S* version/m },
  runc: RUNTIME,
  crun: RUNTIME,
  perl: { args: ["-e", 'use strict; print "perl $]"'], expected: /perl 5\./, isAlwaysRun: true },
} satisfies Record<string, Probe>;

type ToolName = keyof typeof PROBES;

const SYSTEM_FOLDERS = ["/usr/bin", "/usr/sbin", "/bin", "/sbin"];
const PROBE_TIMEOUT_MS = 10_000;

export interface SearchOptions {
  /** Default: `TOOL_PATH`. */
  readonly folders?: string;
  readonly log?: Logger | undefined;
}

export interface ToolSearch {
  readonly name: ToolName;
  /** Undefined if no program of that name works. */
  readonly file?: string;
  /** The chosen program's output, if it was probed. */
  readonly answer?: string;
  readonly rejected: readonly { readonly file: string; readonly reason: string }[];
}

/** Caches the output of successful probes, for as long as each program's file is unchanged. */
const answers = new Map<string, string>();

async function ask(name: ToolName, file: string, log: Logger | undefined): Promise<string> {
  const { args, expected } = PROBES[name];
  const { ino, ctimeMs } = statSync(file);
  const key = `${file} ${ino} ${ctimeMs}`;
  // Podman runs in the user's environment. A slow Podman is not skipped, because the next one may use a different
  // store.
  const options = name === "podman" ? { env: process.env } : { timeoutMs: PROBE_TIMEOUT_MS };
  const answer = answers.get(key) ?? (await runCommand([file, ...args], { ...options, log }));
  if (!expected.test(answer)) throw new Error("it is another program");
  answers.set(key, answer);
  return answer;
}

/**
 * Whether to accept a program without probing it. Most machines have one program of each name, from their distribution,
 * and skipping the probe keeps the start quick.
 */
function isTakenOnTrust(name: ToolName, file: string, isLast: boolean): boolean {
  const { acceptsBusyBox, isAlwaysRun }: Probe = PROBES[name];
  const target = realpathSync(file);
  if (path.basename(target) === "busybox") return acceptsBusyBox === true;
  return isLast && !isAlwaysRun && SYSTEM_FOLDERS.some((folder) => target === path.join(folder, name));
}

export async function searchTool(
  name: ToolName,
  { folders = TOOL_PATH, log }: SearchOptions = {},
): Promise<ToolSearch> {
  const candidates = listPrograms(name, folders);
  const rejected = [];
  for (const file of candidates) {
    try {
      if (isTakenOnTrust(name, file, file === candidates.at(-1))) return { name, file, rejected };
      return { name, file, answer: await ask(name, file, log), rejected };
    } catch (error) {
      const [reason] = (error as Error).message.split("\n");
      log?.debug({ file, reason }, "passed over a program on the PATH");
      rejected.push({ file, reason });
    }
  }
  return { name, rejected };
}

/**
 * Lets scripts find the chosen tools by name. On the scripts' PATH, a folder with a rejected program comes later, so
 * that this program does not shadow a chosen tool.
 */
function offerToScripts(searches: readonly ToolSearch[]): void {
  const ofScripts = searches.filter(({ name }) => name in SCRIPT_TOOLS);
  preferFolders(
    ofScripts.flatMap(({ file }) => (file ? path.dirname(file) : [])),
    ofScripts.flatMap(({ rejected }) => rejected.map(({ file }) => path.dirname(file))),
  );
}

/** Returns the tools' paths, or else the searches that have failed. */
export async function searchTools<More extends OptionalTool>(
  optional: readonly More[],
  options: SearchOptions = {},
): Promise<NamespaceTools<More> | ToolSearch[]> {
  const names = [...ALWAYS_NEEDED, ...optional];
  const searches = await Promise.all(names.map((name) => searchTool(name, options)));
  const failed = searches.filter(({ file }) => !file);
  if (failed.length > 0) return failed;
  offerToScripts(searches);
  return Object.fromEntries(searches.map(({ name, file }) => [name, file])) as NamespaceTools<More>;
}

/** Returns the tools' paths, or the comma-separated names of the missing tools. */
export async function findTools<More extends OptionalTool>(
  optional: readonly More[],
): Promise<NamespaceTools<More> | string> {
  const tools = await searchTools(optional);
  return Array.isArray(tools) ? tools.map(({ name }) => name).join(", ") : tools;
}
