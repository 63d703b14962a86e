/**
 * Gets mockube a cgroup v2 in which it may create child cgroups. Sources: systemd.io/CGROUP_DELEGATION; the kernel's
 * admin-guide/cgroup-v2.rst.
 */
import { accessSync, constants, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { succeeds } from "../../../api/machinery/unless-throws.js";
import type { Logger } from "../../../client/component/types.js";
import type { ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import { UserError } from "../../../host/user-error.js";
import { runCommand } from "../../common/commands.js";
import { startFolderHolder } from "../../common/holder.js";
import { CGROUP_ROOT, CONTROLLERS, enableControllers, readCgroupFile } from "./files.js";
import HOLD_CGROUP from "./hold-cgroup.sh" with { type: "text" };
import REMOVE_CGROUP from "./remove-cgroup.sh" with { type: "text" };

/**
 * The cgroup for mockube's own processes. They need one, because a cgroup with processes cannot give its children
 * controllers.
 */
const OWN_LEAF = "mockube-main";
const SCOPE_TIMEOUT_MS = 30_000;
const POLL_MS = 10;
const MAX_MOVES = 100;

const refusal = (need: string): UserError => new UserError(`--enforce-limits (enforceLimits) needs ${need}`);

const readOwnCgroup = (): string =>
  path.join(CGROUP_ROOT, /^0::(.*)/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1] ?? "");

/** The user's ID outside Podman's user namespace. */
const readOuterUid = (): number => Number(process.env._CONTAINERS_ROOTLESS_UID ?? 0);

/** Asks systemd to move this process into a scope. systemd removes the scope when its last process exits. */
async function enterScope(log: Logger): Promise<void> {
  const uid = readOuterUid();
  const unit = `mockube-${process.pid}.scope`;
  const argv = [
    ...["busctl", uid === 0 ? "--system" : `--address=unix:path=/run/user/${uid}/bus`, "call"],
    ...["org.freedesktop.systemd1", "/org/freedesktop/systemd1", "org.freedesktop.systemd1.Manager"],
    ...["StartTransientUnit", "ssa(sv)a(sa(sv))", unit, "fail", "3"],
    ...["PIDs", "au", "1", String(process.pid)],
    ...["Delegate", "b", "true"],
    ...["CollectMode", "s", "inactive-or-failed", "0"],
  ];
  await runCommand(argv, { log, timeoutMs: SCOPE_TIMEOUT_MS }).catch((error: Error) => {
    // Another cluster of this process has asked first.
    if (!/already/.test(error.message)) throw error;
  });
  for (let waitedMs = 0; !readOwnCgroup().includes(unit); waitedMs += POLL_MS) {
    if (waitedMs > SCOPE_TIMEOUT_MS) throw new Error(`${unit} did not start`);
    await sleep(POLL_MS);
  }
}

/**
 * Whether mockube may manage this cgroup. Root can write to every cgroup, but must leave systemd's cgroups and the
 * machine's root cgroup alone.
 */
function isDelegated(cgroup: string): boolean {
  if (readOuterUid() === 0 && existsSync("/run/systemd/system")) return false;
  const isWritable = succeeds(() => accessSync(path.join(cgroup, "cgroup.subtree_control"), constants.W_OK));
  return isWritable && existsSync(path.join(cgroup, "cgroup.type"));
}

function moveProcessesToLeaf(cgroup: string): void {
  mkdirSync(path.join(cgroup, OWN_LEAF), { recursive: true });
  // Repeat, because a process can fork before it is moved.
  for (let round = 0; round < MAX_MOVES; round++) {
    const pids = readCgroupFile(cgroup, "cgroup.procs").match(/\d+/g);
    if (!pids) return;
    try {
      for (const pid of pids) writeFileSync(path.join(cgroup, OWN_LEAF, "cgroup.procs"), pid);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }
}

async function findDelegated(log: Logger): Promise<string> {
  if (!existsSync(path.join(CGROUP_ROOT, "cgroup.controllers")))
    throw refusal(
      `cgroup v2 at ${CGROUP_ROOT}, which this machine does not have. With systemd, boot with systemd.unified_cgroup_hierarchy=1. Or leave the option out`,
    );
  if (path.basename(readOwnCgroup()) !== OWN_LEAF)
    await enterScope(log).catch(({ message }: Error) => {
      if (isDelegated(readOwnCgroup())) return;
      const remedy = existsSync("/run/systemd/system")
        ? "Install dbus-user-session if it is missing, and run: sudo loginctl enable-linger $USER"
        : "Without systemd, start mockube in a cgroup that you can write to. Or leave the option out";
      throw refusal(`a delegated cgroup, and got none from systemd (${message}). ${remedy}`);
    });
  const own = readOwnCgroup();
  return path.basename(own) === OWN_LEAF ? path.dirname(own) : own;
}

/** Returns the cgroup for the pods of a cluster and its forks, or throws with the remedy. */
export async function openClusterCgroup(log: Logger, cleanup: ShutdownStack): Promise<string> {
  const delegated = await findDelegated(log);
  const available = readCgroupFile(delegated, "cgroup.controllers").split(/\s/);
  const missing = CONTROLLERS.filter((name) => !available.includes(name));
  if (missing.length > 0)
    throw refusal(
      `cgroup controllers that are not delegated to you: ${missing.join(", ")}. Run \`sudo systemctl edit user@.service\`, add \`Delegate=cpu memory pids\` under [Service], and reboot`,
    );
  moveProcessesToLeaf(delegated);
  enableControllers(delegated);

  const holder = await startFolderHolder(["sh", "-c", HOLD_CGROUP + REMOVE_CGROUP, delegated], { log });
  cleanup.add(() => holder.close());
  const cgroup = holder.folder;
  enableControllers(cgroup);
  return cgroup;
}
