/** What the table knows of an image. */
export interface ImageFacts {
  /**
   * The existing versions, separated by spaces: `1.7-40` means 1.7 to 1.40. Patch releases are not checked. The upper
   * ends leave room for later releases. Without `versions` every tag exists.
   */
  readonly versions?: string;
  /** What can stand directly behind a version: `rc#` for `3.13.0rc1`. */
  readonly glued?: string;
  /**
   * The words that can follow after a dash, without the numbers at their ends: `alpine slim` for
   * `1.27-alpine3.20-slim`. `0` is a number alone, such as a date. By default those of the Kubernetes project's images.
   */
  readonly suffixes?: string;
  /** The words with which tags without a version can begin, besides `latest`. */
  readonly words?: string;
  /** Tags are at least as long as the versions here: ubuntu:22.04 exists, ubuntu:22 does not. */
  readonly whole?: true;
  /**
   * The exit code with which the image's own command ends at once. `shell`: it reads standard input, and ends at once
   * where the pod keeps none open. Without `ends` the image is a server.
   */
  readonly ends?: number | "shell";
  /**
   * The pod's arguments go to the image's own program. Without this they are a command, unless they begin with a dash.
   */
  readonly program?: true;
  /** The image ends with code 1 unless one of these variables is set. */
  readonly needs?: string;
  /** The user in the image's Dockerfile; root where absent. */
  readonly user?: number | string;
  /** The exit code after SIGTERM; 0 where absent. */
  readonly stops?: number;
  /** The ports on which it listens by default. */
  readonly ports?: readonly number[];
  /** Facts that differ for tags with this word. */
  readonly variants?: Readonly<Record<string, Partial<ImageFacts>>>;
}
