/**
 * Proves that this machine can run a pod, with the code that pods use. It needs no image: the container has an empty
 * root, and runs the machine's shell from read-only mounts.
 */
import { existsSync, mkdirSync, realpathSync, statfsSync } from "node:fs";
import path from "node:path";
import { text } from "node:stream/consumers";
import { createShutdownStack, type ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import LINK_POD from "../common/link-pod.sh" with { type: "text" };
import { writeBundle } from "./bundle.js";
import { ContainerCgroup } from "./cgroups/container.js";
import type { ImageMachine } from "./context.js";
import type { ImageDescription } from "./describe.js";
import type { ImageHost } from "./host.js";
import { openRouterNamespace, type RouterNamespace } from "./network/namespace.js";
import { createTable, TABLE } from "./network/table.js";
import { startPause } from "./pause-container.js";
import { Pauses } from "./pausing.js";
import { Runc } from "./runc.js";
import { openPodNamespaces, type PodSandbox } from "./sandbox.js";
import { addRestrictionRemedy, requireStep } from "./setup-errors.js";
import { announceSlowPodman } from "./slow-podman.js";

/** Where distributions keep their shell and its libraries. */
const SYSTEM_FOLDERS = ["/bin", "/lib", "/lib64", "/usr", "/nix/store", "/gnu/store"];
/** No packet is sent, so any address will do. */
const POD_ADDRESS = "192.0.2.1";
/**
 * The exit code of a dynamic loader that cannot find a library outside `SYSTEM_FOLDERS`. It still proves that the
 * container ran.
 */
const LOADER_EXIT_CODE = 127;
/**
 * Matches the errors of a full disk. unshare is excluded, because it reports a limit on namespaces with the same error.
 */
const FULL_DISK = /(?<!unshare failed: )no space left|quota exceeded|disk is full/i;
/** With less free space, an overlay can silently become read-only, and the error then does not name the disk. */
const MIN_FREE_BYTES = 1024 * 1024;

const describeShell = (): ImageDescription => ({
  argv: ["/sh", "-c", ":"],
  env: { HOME: "/" },
  workingDir: "/",
  stdin: "ignore",
  user: { uid: 0, gid: 0, additionalGids: [0] },
  files: [],
  mounts: [
    { path: "/sh", source: realpathSync("/bin/sh"), access: "read" },
    ...SYSTEM_FOLDERS.filter(existsSync).map((source) => ({ path: source, source, access: "read" as const })),
  ],
});

async function tryContainer(
  host: ImageHost,
  { holderPid, folder: podFolder, cgroup: parent }: Pick<PodSandbox, "holderPid" | "folder" | "cgroup">,
): Promise<void> {
  const bundle = path.join(podFolder, "mockube-trial");
  const imageRoot = path.join(podFolder, "empty");
  mkdirSync(imageRoot);
  const cgroup = parent === undefined ? undefined : new ContainerCgroup(path.join(parent, "trial"));
  writeBundle(bundle, describeShell(), {
    config: { hostname: "trial" },
    host,
    cgroup,
    imageRoot,
    hasTerminal: false,
    joinedPid: undefined,
  });
  const runc = new Runc({
    host,
    holderPid,
    bundle,
    hasCgroup: cgroup !== undefined,
    pauses: new Pauses(() => []),
    leaders: new Set(),
  });
  const { exited, stdin, stdout, stderr } = await runc.run(
    { terminal: undefined, hasInput: false },
    new AbortController().signal,
  );
  stdin.end();
  const [code, errors] = await Promise.all([exited, text(stderr ?? stdout)]);
  if (code !== 0 && code !== LOADER_EXIT_CODE) throw new Error(errors || `it exited with ${code}`);
}

/**
 * Tries only the relay's rules, because pods work without the forwarding rules. An exit code of 0 alone does not show
 * that the kernel has the table.
 */
async function tryRules({ host, run }: RouterNamespace): Promise<void> {
  await run([host.tools.nft, "-f", "-"], createTable(false));
  const tables = await run([host.tools.nft, "list", "tables"]);
  if (!tables.includes(TABLE)) throw new Error("it reported no error, but created no table");
}

async function tryNetwork(machine: ImageMachine, holderPid: number, cleanup: ShutdownStack): Promise<void> {
  const { host, userNamespace } = machine;
  const { tools } = host;
  const router = await requireStep("network", openRouterNamespace(host, userNamespace, cleanup), tools);
  const link = ["/bin/sh", "-euc", LINK_POD, "sh", String(holderPid), POD_ADDRESS, "trial", "main"];
  await finishAll([requireStep("network", router.run(link), tools), requireStep("nftables", tryRules(router), tools)]);
}

/** Rejects only once every step has ended, so that none starts a process after the cleanup. */
async function finishAll(steps: readonly Promise<unknown>[]): Promise<void> {
  await Promise.allSettled(steps);
  for (const step of steps) await step;
}

async function trySandbox(machine: ImageMachine): Promise<void> {
  const workFolder = await machine.workFolder.open().catch((error: Error) => {
    throw addRestrictionRemedy(error);
  });
  const { bavail, bsize } = statfsSync(workFolder);
  if (bavail * bsize < MIN_FREE_BYTES)
    return machine.warn(`the disk of ${path.dirname(workFolder)} is full, so real containers may not start`);
  const { host } = machine;
  const cleanup = createShutdownStack();
  try {
    const sandbox = await requireStep("sandbox", openPodNamespaces(machine, cleanup), host.tools);
    await finishAll([
      tryNetwork(machine, sandbox.holderPid, cleanup),
      requireStep("container", tryContainer(host, sandbox), host.tools),
      requireStep("sharedProcesses", startPause(host, sandbox.holderPid, sandbox.folder, cleanup), host.tools),
    ]);
  } finally {
    await cleanup.unwind();
  }
}

/** Opens the work folder, and rejects with a remedy if no pod could run. The trial leaves no process and no file. */
export async function proveMachine(machine: ImageMachine): Promise<void> {
  const { host, store, warn } = machine;
  // A cluster must start on a full disk, so that its pods can be deleted. Its first container tries again.
  const tolerateFullDisk = (error: Error): void => {
    if (!FULL_DISK.test(error.message)) throw error;
    warn(error.message);
  };
  await finishAll([
    trySandbox(machine).catch(tolerateFullDisk),
    requireStep("store", announceSlowPodman(store.check(), warn).catch(tolerateFullDisk), host.tools),
  ]);
}
