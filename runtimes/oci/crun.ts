/**
 * Makes up for the setup that runc does by itself, and that crun partly omits in the older releases that distributions
 * ship.
 */
import { existsSync, realpathSync } from "node:fs";
import path from "node:path";
import { isWithin } from "../../api/machinery/paths.js";
import { readHead } from "../../host/files/read-head.js";
import { UserError } from "../../host/user-error.js";
import type { PlannedMount } from "../common/description.js";
import { findMount, resolveInContainer, toHostPath } from "../common/resolve-path.js";
import { scriptPath } from "../common/tools.js";
import { findHome } from "./account.js";
import { type ImageDescription, MAX_ACCOUNT_FILE_BYTES } from "./describe.js";

interface RuntimeHook {
  readonly path: string;
  readonly args: readonly string[];
  readonly env?: readonly string[];
}

interface RuncDefaults {
  readonly env: NodeJS.ProcessEnv;
  /** Hooks that run once the container's mounts exist, and before its root becomes read-only. */
  readonly hooks: readonly RuntimeHook[];
}

/** Sets HOME, and creates a missing working directory. `root` is where the container's root is mounted. */
export function planRuncDefaults(
  { env, user, workingDir, mounts }: ImageDescription,
  imageRoot: string,
  root: string,
): RuncDefaults {
  // A volume can replace /etc/passwd, or contain the working directory.
  const image: PlannedMount = { path: "/", source: imageRoot, access: "private" };
  const volumes = mounts.map((mount) => ({
    ...mount,
    path: resolveInContainer([image], mount.path),
    source: existsSync(mount.source) ? realpathSync(mount.source) : mount.source,
  }));
  const view = [image, ...volumes];
  const passwd = readHead(toHostPath(view, resolveInContainer(view, "/etc/passwd")), MAX_ACCOUNT_FILE_BYTES);
  const folder = resolveInContainer(view, workingDir);
  // The runtime creates the folders above a mount point anyway.
  const needsFolder = !existsSync(toHostPath(view, folder)) && !volumes.some((mount) => isWithin(mount.path, folder));
  // crun makes a volume read-only only after the hooks have run, so creating the folder would change the volume.
  if (needsFolder && findMount(view, folder)?.access === "read")
    throw new UserError(`mkdir ${workingDir}: read-only file system`);
  const createFolder = {
    path: "/bin/sh",
    args: ["sh", "-c", 'umask 022; mkdir -p "$0"', path.join(root, folder)],
    env: [`PATH=${scriptPath()}`],
  };
  return {
    env: { HOME: env.HOME || findHome(passwd, user.uid) },
    hooks: needsFolder ? [createFolder] : [],
  };
}
