/** The `run` option, which maps images to local programs. */

import type { ImageReference } from "../../api/machinery/image-reference.js";
import type { MappingSummary } from "../../containers/contract/index.js";
import { databaseOfImage, databaseOfName } from "../../containers/databases/index.js";
import { findImageName } from "../../simulation/modules/names.js";

/** A program of this machine that runs in place of an image. */
export interface ImageMapping {
  /** The image's name. Without a registry or a tag, it matches every registry or tag. */
  readonly image: string;
  /**
   * The program and its first arguments. No shell interprets them. Without it, the official image of PostgreSQL, Redis,
   * Valkey, MySQL, MariaDB or MongoDB runs this machine's server, on the pod's network.
   */
  readonly command?: readonly string[];
  /**
   * With `pod`, each container has a process with its pod's address (Linux only). With `host`, replicas share a process
   * whose `localhost` is this machine, and forks cannot run it. Default: `pod`, or `host` if `mounts` is false.
   */
  readonly network?: "host" | "pod";
  /**
   * The folder in which `command` is resolved and runs. Default: the config file's folder, or else the current folder.
   */
  readonly cwd?: string;
  /**
   * How the commands and scripts of manifests see `cwd`. `read` and `write` show your edits at once, and `write` lets
   * them change or delete your files. Default: `private`, where their writes end with the container. Without
   * mount namespaces, as on macOS, they run only with `write`.
   */
  readonly cwdAccess?: "private" | "read" | "write";
  /** If false, the container's `command` and `args` are ignored. */
  readonly args?: boolean;
  /** If false, volumes are under `$MOCKUBE_ROOT` instead of their mount paths. */
  readonly mounts?: boolean;
  /** Maps the pod's ports to the ports on which the program listens. */
  readonly ports?: Readonly<Record<number, number>>;
}

export const CWD_ACCESS_MODES = ["private", "read", "write"] as const;

type NetworkChoice = Pick<ImageMapping, "command" | "network" | "mounts">;

/** The pod's network needs the pod's /etc/resolv.conf, which is a mount. */
export const networkOf = ({ network, mounts }: NetworkChoice): MappingSummary["network"] =>
  network ?? (mounts === false ? "host" : "pod");

export const hasDefaultNetwork = ({ command, network, mounts }: NetworkChoice): boolean =>
  command !== undefined && network === undefined && mounts !== false;

export const describeDefaultNetwork = (images: readonly string[], copy: "replica" | "replica and fork"): string =>
  `the mapping of ${images.join(" and ")} names no network, so each ${copy} now runs its program, on the pod's network. There, localhost is the pod. The program reaches this machine at host.mockube.internal, and a browser or a debugger reaches the program through kubectl port-forward. Set network (--network) to pod to end this notice, or to host for this machine's own ports, with which no fork can run it`;

export function summarizeMapping(mapping: ImageMapping): MappingSummary {
  const { image, command } = mapping;
  if (command) return { image, command, network: networkOf(mapping) };
  return { image, command: databaseOfName(image)?.programs.slice(0, 1) ?? [], network: "pod", isServer: true };
}

export const describeMapping = ({ command, network }: MappingSummary): string =>
  `runs ${command.join(" ") || "a local program"} on the ${network}'s network`;

/**
 * Finds the mapping that serves an image. A server stands only for the official image: `bitnami/redis` reads other
 * variables, and would start without its password.
 */
export function findMapping<T extends Pick<MappingSummary, "isServer">>(
  image: ImageReference,
  byName: (name: string) => T | undefined,
): T | undefined {
  const serves = (mapping: T | undefined): boolean =>
    mapping !== undefined && (!mapping.isServer || databaseOfImage(image) !== undefined);
  return byName(findImageName(image, (name) => serves(byName(name))) ?? "");
}
