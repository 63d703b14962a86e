/** What every local process gets from its pod: volumes, variables, a kubeconfig and `$MOCKUBE_ROOT`. */
import { existsSync } from "node:fs";
import path from "node:path";
import { isWithin } from "../../../api/machinery/paths.js";
import { TOKEN_MOUNT } from "../../../kubelet/placeholder/ports.js";
import type { GeneratedFile, PlannedMount } from "../../common/description.js";
import type { LocalStart } from "./description.js";
import { kubeconfigFor, prefixMountPaths, processEnv } from "./plan.js";

/**
 * The mount path of the files that mockube generates for a process. It is outside /tmp, which the process may empty.
 */
const OWN_MOUNT = "/.mockube";
/** glibc asks nscd and systemd-resolved before it reads resolv.conf, and they are outside the pod's network. */
const RESOLVER_SOCKETS = ["/var/run/nscd/socket", "/run/systemd/resolve/io.systemd.Resolve"];

/**
 * A container has only one user ID on the machine. As root, the tar of `kubectl cp` would fail to give its files the
 * owners in the archive.
 */
export const ONE_OWNER_ENV = { TAR_OPTIONS: "--no-same-owner" };

export const ownFileOnHost = (folder: string, name: string): string => path.join(folder, "own", name);

/** The path at which the process finds `ownFileOnHost`. */
export const ownFile = ({ folder, hasMounts }: LocalStart, name: string): string =>
  hasMounts ? path.join(OWN_MOUNT, name) : ownFileOnHost(folder, name);

export const isInVolume = ({ volumes }: LocalStart, file: string): boolean =>
  volumes.some((volume) => isWithin(file, volume.path));

const listUnmounted = ({ volumes, hasMounts }: LocalStart): string[] =>
  hasMounts ? [] : volumes.map((volume) => volume.path);

/** Without mounts, rewrites the paths of volumes in a word of the command line. */
export const rewriteVolumePaths = (start: LocalStart, word: string, options?: { mayBeScript: boolean }): string =>
  prefixMountPaths(word, ownFile(start, "root"), listUnmounted(start), options);

/** The path at which the process finds a file of a volume. */
export const volumeFile = (start: LocalStart, file: string): string =>
  start.hasMounts ? file : path.join(ownFile(start, "root"), file);

interface PodContext {
  readonly env: NodeJS.ProcessEnv;
  readonly files: readonly GeneratedFile[];
  readonly mounts: readonly PlannedMount[];
}

export function describePodContext(start: LocalStart, namespace: string, hostEnv: NodeJS.ProcessEnv): PodContext {
  const { container, settings, folder, volumes } = start;
  const hasPodNetwork = settings.network === "pod";
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = container.env;
  const kubeconfig = kubeconfigFor(
    hasPodNetwork ? `https://${host}:${port}` : settings.server,
    namespace,
    volumes.some((volume) => volume.path === TOKEN_MOUNT) ? volumeFile(start, TOKEN_MOUNT) : undefined,
  );
  const hiddenSockets = RESOLVER_SOCKETS.filter(
    (socket) => hasPodNetwork && existsSync(socket) && !isInVolume(start, socket),
  );
  return {
    env: processEnv(hostEnv, container, {
      root: ownFile(start, "root"),
      unmounted: listUnmounted(start),
      kubeconfig: ownFile(start, "kubeconfig"),
      server: hasPodNetwork ? undefined : new URL(settings.server),
    }),
    files: [{ path: ownFileOnHost(folder, "kubeconfig"), text: JSON.stringify(kubeconfig) }],
    mounts: [
      { path: OWN_MOUNT, source: ownFileOnHost(folder, ""), access: "write" },
      ...hiddenSockets.map((socket): PlannedMount => ({ path: socket, source: "/dev/null", access: "write" })),
      ...volumes,
    ],
  };
}
