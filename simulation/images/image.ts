/** The description of a simulated image. */

import type { Signal } from "../../containers/contract/index.js";
import type { ProcessFiles } from "../files/files.js";
import type { FolderEntry } from "../files/layer.js";
import type { Program } from "../kernel/program.js";

/** What is certain about a server with its default command line. Its start is deferred if nothing can make it fail. */
export interface IdleServer {
  /** All TCP ports on which it listens. */
  readonly ports: readonly number[];
  /** Whether it responds to `GET /` with 200, unless a volume replaces the folder `content`. */
  readonly isWeb?: true;
  readonly content?: string;
  /** The exit code after the stop signal. Defaults to 0. */
  readonly stopCode?: number;
  /** The paths of its configuration and data. A volume there can change what it does. */
  readonly reads?: readonly string[];
  /** The folders that it must be able to write. */
  readonly writes?: readonly string[];
  /** Matches the names of the environment variables that it reads. */
  readonly variables?: RegExp;
}

export interface Image {
  /** The image's ENTRYPOINT. */
  readonly entrypoint?: readonly string[];
  /** The image's CMD. */
  readonly command?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly workingDir?: string;
  /** The image's user. Defaults to root. */
  readonly uid?: number;
  /** Set if its server's file has the capability NET_BIND_SERVICE. */
  readonly hasBindCapability?: true;
  /** The image's STOPSIGNAL. */
  readonly stopSignal?: Signal;
  /** The image's files. */
  readonly layer: FolderEntry;
  /** Adapts a new container's files to the contents of its volumes, before its command starts. */
  prepareFiles?(root: ProcessFiles): void;
  /** Set if the image's default command is a server that does nothing until a client connects. */
  readonly idleServer?: IdleServer | undefined;
  /** Set if its database server or clients speak only mockube's protocol, and so cannot work with real ones. */
  readonly hasOwnWireProtocol?: true;
  /** A user-supplied program. It runs in place of any command that the image does not contain. */
  readonly main?: Program;
  /** Programs that exist in the image, but are not simulated. */
  readonly unsimulatedPrograms?: ReadonlySet<string>;
  /**
   * Whether the real image contains `program`, which mockube does not simulate. Without this function, mockube assumes
   * that the image may contain any program.
   */
  hasUnsimulated?(program: string): boolean;
  /** Whether mockube can run this particular command line of an otherwise unsimulated program. */
  canRun?(command: readonly string[]): boolean;
  /**
   * Set if container `args` that start with a system command, such as `sh`, replace the entry point. This imitates
   * entry point scripts that end in `exec "$@"`.
   */
  readonly runsArguments?: true;
  /**
   * Set if the image's list of programs is complete, so any other command fails with "not found". Without this flag, an
   * unknown program is assumed to exist.
   */
  readonly isComplete?: true;
  /**
   * All variables that some tag of the real image, or its entry point, defines in addition to `env`. Without this list
   * or `isComplete`, it may define any.
   */
  readonly omittedEnv?: readonly string[];
  /**
   * Set if mockube has no description of the image. The real image may then contain any file, user account or
   * environment variable.
   */
  readonly isUnknown?: true;
}

/**
 * Maps each image name to a function that builds the image for a tag. Beside a digest, the tag only says what the
 * manifest's author has pinned, so `latest` is no known version.
 */
export type ImageCatalogue = Readonly<Record<string, (tag: string, hasDigest: boolean) => Image>>;

/** The suffixes of an image name, used to match mirrors: `docker.io/library/nginx`, `library/nginx`, `nginx`. */
export const nameSuffixes = (path: string): readonly string[] =>
  path.split("/").map((_, from, parts) => parts.slice(from).join("/"));

/**
 * Matches system commands. It omits names such as `install` and `test`, which could be subcommands of the image's own
 * program.
 */
const SYSTEM_COMMAND =
  /^(?:\/\S*\/)?(?:sh|ash|bash|dash|cat|curl|date|dig|echo|env|false|getent|hostname|id|ls|nslookup|ping|printenv|printf|ps|sleep|tail|true|wget|whoami)$/;

/**
 * Combines a container's command and args with the image's. As in Docker, `command` overrides both ENTRYPOINT and CMD.
 */
export function resolveCommand(
  { entrypoint = [], command = [], runsArguments }: Image,
  containerCommand: readonly string[] = [],
  args: readonly string[] = [],
): readonly string[] {
  if (containerCommand.length > 0) return [...containerCommand, ...args];
  const startsWithProgram = args.length > 0 && (SYSTEM_COMMAND.test(args[0]) || args[0] === entrypoint[0]);
  if (runsArguments && startsWithProgram) return args;
  return [...entrypoint, ...(args.length > 0 ? args : command)];
}
