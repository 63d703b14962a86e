/** An entry in the table of well-known images. */
export interface ImageProfile {
  /**
   * The existing versions, separated by spaces: `1.7-40` means 1.7 to 1.40. Patch releases are not checked. The upper
   * ends leave room for later releases. Without `versions` every tag exists.
   */
  readonly versions?: string;
  /** Suffixes that follow a version without a dash. `#` stands for a number: `rc#` matches `3.13.0rc1`. */
  readonly versionSuffixes?: string;
  /**
   * Suffixes that follow a dash, without their trailing numbers: `alpine slim` matches `1.27-alpine3.20-slim`. `0`
   * matches a bare number, such as a date. Default: the suffixes of the Kubernetes project's images.
   */
  readonly suffixes?: string;
  /** The words with which tags without a version can begin, besides `latest`. */
  readonly namedTags?: string;
  /** Whether abbreviated versions are rejected. For example, ubuntu:22.04 exists but ubuntu:22 does not. */
  readonly needsFullVersion?: true;
  /**
   * The code with which the default command exits immediately. "shell" exits unless stdin is open. Absent for servers.
   */
  readonly exitCode?: number | "shell";
  /**
   * Whether the container's `args` are passed to the image's entrypoint. If not, `args` is run as a command unless it
   * starts with a dash.
   */
  readonly hasEntrypoint?: true;
  /** The image ends with code 1 unless one of these variables is set. */
  readonly requiredEnv?: string;
  /** The user in the image's Dockerfile; root where absent. */
  readonly user?: number | string;
  /** The exit code after SIGTERM; 0 where absent. */
  readonly stopCode?: number;
  /** The ports that the image listens on by default. */
  readonly ports?: readonly number[];
  /** Overrides for tags that contain the given variant name. */
  readonly variants?: Readonly<Record<string, Partial<ImageProfile>>>;
}
