/** What an image gives to its containers. */
import type { FolderEntry } from "../files/layer.js";
import type { Signal } from "../kernel/signals.js";
import type { Program } from "../program.js";

export interface Image {
  /** Its ENTRYPOINT. */
  readonly entrypoint?: readonly string[];
  /** Its CMD. */
  readonly command?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly workingDir?: string;
  /** Root when absent. */
  readonly uid?: number;
  /** Its STOPSIGNAL. */
  readonly stopSignal?: Signal;
  readonly layer: FolderEntry;
  /** Servers, by the last part of their paths: programs that only wait once they have started. */
  readonly servers?: ReadonlySet<string>;
  /** What the servers write when they start. One that may not write there is started at once, so that it fails. */
  readonly writes?: readonly string[];
  /** The ports of the servers. Where two containers share a network, the second server fails. */
  readonly ports?: readonly number[];
  /**
   * The folder of the servers' settings. With a user's own settings, a server must be started to know whether it fails.
   */
  readonly settings?: string;
  /** Whether the server works by itself with this command line, as one that connects to other servers. */
  isBusy?(command: readonly string[]): boolean;
  /** Stands for all commands that the image does not have, in an image for a user's own program. */
  readonly main?: Program;
  /** Programs that exist in the image, but are not simulated. */
  readonly strangers?: ReadonlySet<string>;
  /**
   * Whether the image has a program of this name that mockube does not have. Without this function, any name may exist.
   */
  hasBesides?(program: string): boolean;
  /** Whether mockube can run this command line of such a program all the same. */
  knows?(command: readonly string[]): boolean;
  /** Arguments that begin with a command of the system run as that command, as in most entry points. */
  readonly isOpen?: true;
  /**
   * All programs of the image are known, and any other name is missing. In other images, an unknown program counts as
   * present, and prints that it is simulated.
   */
  readonly isWhole?: true;
  /** mockube has no description of the image, so the real one may have any file, account or variable. */
  readonly isUnknown?: true;
}

/** Images by name, for any tag. */
export type ImageCatalogue = Readonly<Record<string, (tag: string) => Image>>;

/**
 * A name without its first parts, one after the other, as registries mirror each other: `docker.io/library/nginx`,
 * `library/nginx`, `nginx`.
 */
export const endsOf = (path: string): readonly string[] =>
  path.split("/").map((_, from, parts) => parts.slice(from).join("/"));

/** Commands that are never a subcommand of another program, as `install` and `test` are. */
const PLAIN =
  /^(?:\/\S*\/)?(?:sh|ash|bash|dash|cat|curl|date|dig|echo|env|false|getent|hostname|id|ls|nslookup|ping|printenv|printf|ps|sleep|tail|true|wget|whoami)$/;

/**
 * The command line of a container, from its own settings and the image's. As in Docker, an own command replaces
 * everything from the image.
 */
export function wordsOf(
  { entrypoint = [], command = [], isOpen }: Image,
  own: readonly string[] = [],
  args: readonly string[] = [],
): readonly string[] {
  if (own.length > 0) return [...own, ...args];
  if (isOpen && (PLAIN.test(args[0] ?? "") || (args.length > 0 && args[0] === entrypoint[0]))) return args;
  return [...entrypoint, ...(args.length > 0 ? args : command)];
}
