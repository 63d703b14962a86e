/** Describes the process of a real image. Nothing in the description comes from the host. */

import { existsSync, statSync } from "node:fs";
import path from "node:path";
import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import { isWithin } from "../../api/machinery/paths.js";
import type { Pod } from "../../client/api.js";
import type { ContainerConfig } from "../../containers/contract/index.js";
import { readHead } from "../../host/files/read-head.js";
import { UserError } from "../../host/user-error.js";
import type { ContainerUser } from "../../kubelet/pod/real-runtime.js";
import { DEFAULT_PATH } from "../../simulation/kernel/supervision/real-image.js";
import type { GeneratedFile, PlannedMount, ProcessDescription } from "../common/description.js";
import { terminationLogIn } from "../common/files.js";
import { findMount, resolveInContainer } from "../common/resolve-path.js";
import { resolveUser } from "./account.js";
import type { ImageConfig } from "./store.js";

export const MAX_ACCOUNT_FILE_BYTES = 1024 * 1024;

export interface ImageDescription extends ProcessDescription {
  readonly user: ContainerUser;
}

interface ImageStart {
  readonly pod: Pod;
  readonly container: Container;
  readonly config: ContainerConfig;
  readonly image: ImageConfig;
  /** The folder with the image's files. */
  readonly imageRoot: string;
  /** The temporary folder of this start. */
  readonly folder: string;
  readonly volumes: readonly PlannedMount[];
  /** The pod's /dev/shm. */
  readonly sharedMemory: string;
}

/** `command` replaces both ENTRYPOINT and CMD, and `args` only CMD. Source: the API reference of Container. */
function chooseCommand({ config: { command, args }, image }: ImageStart): string[] {
  // Docker clears an entry point by setting it to [""].
  const entrypoint = image.Entrypoint?.join("") ? image.Entrypoint : [];
  const argv = command ? [...command, ...(args ?? [])] : [...entrypoint, ...(args ?? image.Cmd ?? [])];
  if (argv.length === 0) throw new UserError("no command specified");
  return argv;
}

/** The kubelet makes the mount points in the volumes that it writes, because they are mounted read-only. */
function listNestedMountPoints({ volumes, folder }: ImageStart): GeneratedFile[] {
  return volumes.flatMap((volume) => {
    const outer = findMount(volumes, path.dirname(volume.path));
    if (!outer || !isWithin(outer.source, folder) || !statSync(volume.source).isDirectory()) return [];
    // Set the mode of each folder on the path, which the user's umask would otherwise decide.
    const names = path.relative(outer.path, volume.path).split("/");
    const levels = names.map((_, last) => path.join(outer.source, ...names.slice(0, last + 1)));
    return levels.filter((level) => !existsSync(level)).map((level) => ({ path: level, mode: 0o755 }));
  });
}

/** Returns where a file of an image is on the host. Its links cannot lead out of the image. */
export const resolveInImage = (imageRoot: string, file: string): string =>
  path.join(imageRoot, resolveInContainer([{ path: "/", source: imageRoot }], file));

export function describeImage(start: ImageStart): ImageDescription {
  const { pod, container, config, image, imageRoot, folder, volumes } = start;
  const [passwd, group] = ["/etc/passwd", "/etc/group"].map((file) =>
    readHead(resolveInImage(imageRoot, file), MAX_ACCOUNT_FILE_BYTES),
  );
  const imageEnv = (image.Env ?? []).map((entry) => entry.split(/=(.*)/s, 2));

  const isFree = (file: string): boolean => !volumes.some((volume) => volume.path === file);
  const runtimeMounts = [
    { path: "/dev/shm", source: start.sharedMemory },
    {
      path: path.resolve("/", config.terminationMessagePath ?? "/dev/termination-log"),
      source: terminationLogIn(folder),
    },
  ];
  return {
    argv: chooseCommand(start),
    // runc adds HOME from /etc/passwd.
    env: {
      PATH: DEFAULT_PATH,
      HOSTNAME: config.hostname,
      ...(container.tty && { TERM: "xterm" }),
      ...Object.fromEntries([...imageEnv, ...config.env]),
    },
    workingDir: path.resolve("/", config.workingDir || image.WorkingDir || ""),
    stdin: container.stdin ? "pipe" : "ignore",
    user: resolveUser(
      { user: image.User ?? "", passwd, group },
      config,
      pod.spec.securityContext?.supplementalGroupsPolicy,
    ),
    files: [{ path: terminationLogIn(folder), text: "", mode: 0o666 }, ...listNestedMountPoints(start)],
    mounts: [
      ...runtimeMounts
        .filter((mount) => isFree(mount.path))
        .map((mount): PlannedMount => ({ ...mount, access: "write" })),
      ...volumes,
    ],
  };
}
