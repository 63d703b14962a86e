/** The `run` option, which maps images to local programs. */

import type { ImageReference } from "../../api/machinery/image-reference.js";
import type { MappingSummary } from "../../containers/contract/index.js";
import type { DatabaseFacts } from "../../containers/databases/database.js";
import { findBaseImage, parseServer } from "../../containers/databases/derived-images.js";
import { databaseOfName } from "../../containers/databases/index.js";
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
   * The official image on which this one is built: `postgres`, `redis`, `valkey`, `mysql`, `mariadb` or `mongo`, with an
   * optional tag, as in `postgres:17`. This machine's server then runs in its place. It excludes `command`.
   */
  readonly server?: string;
  /** The variables that the image's Dockerfile sets. The container's variables take precedence. */
  readonly env?: Readonly<Record<string, string>>;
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

/** Variables that keep the host's values, because the container's values refer to files in its image. */
export const HOST_VARIABLES = ["PATH", "HOME", "LD_LIBRARY_PATH"];

type NetworkChoice = Pick<ImageMapping, "command" | "network" | "mounts">;

/** The pod's network needs the pod's /etc/resolv.conf, which is a mount. */
export const networkOf = ({ network, mounts }: NetworkChoice): MappingSummary["network"] =>
  network ?? (mounts === false ? "host" : "pod");

export const hasDefaultNetwork = ({ command, network, mounts }: NetworkChoice): boolean =>
  command !== undefined && network === undefined && mounts !== false;

export const describeDefaultNetwork = (images: readonly string[], copy: "replica" | "replica and fork"): string =>
  `the mapping of ${images.join(" and ")} names no network, so each ${copy} now runs its program, on the pod's network. There, localhost is the pod. The program reaches this machine at host.mockube.internal, and a browser or a debugger reaches the program through kubectl port-forward. Set network (--network) to pod to end this notice, or to host for this machine's own ports, with which no fork can run it`;

/** Finds the database whose server a mapping runs. */
export function databaseOfMapping({ image, command, server }: ImageMapping): DatabaseFacts | undefined {
  if (command) return undefined;
  return server ? parseServer(server)?.database : databaseOfName(image);
}

/** For a mapping that is written to a file. The values of `env` may be secrets, and validation asks for them again. */
export function withoutEnvValues<T extends ImageMapping>(mapping: T) {
  const names = Object.keys(mapping.env ?? {});
  return { ...mapping, env: mapping.env && Object.fromEntries(names.map((name) => [name, null])) };
}

export function summarizeMapping(mapping: ImageMapping): MappingSummary {
  const { image, command, server } = mapping;
  if (command) return { image, command, network: networkOf(mapping) };
  const programs = databaseOfMapping(mapping)?.programs ?? [];
  return { image, command: programs.slice(0, 1), network: "pod", isServer: true, ...(server && { server }) };
}

export const describeMapping = ({ command, network }: MappingSummary): string =>
  `runs ${command.join(" ") || "a local program"} on the ${network}'s network`;

/**
 * Finds the mapping that serves an image. Unless the mapping names its `server`, that stands only for the official image:
 * another image of the same name may read other variables, and would start without its password.
 */
export function findMapping<T extends Pick<MappingSummary, "isServer" | "server">>(
  image: ImageReference,
  byName: (name: string) => T | undefined,
): T | undefined {
  const serves = (mapping: T | undefined): boolean =>
    mapping !== undefined && (!mapping.isServer || findBaseImage(image, mapping.server) !== undefined);
  return byName(findImageName(image, (name) => serves(byName(name))) ?? "");
}
