/** An entry in the table of well-known images. */
export interface ImageProfile {
  /**
   * The versions that exist, separated by spaces. For example, `1.7-40` means 1.7 to 1.40. Ranges extend beyond the
   * current release to allow for future ones, and patch numbers are not checked. If this field is absent, every tag
   * exists.
   */
  readonly versions?: string;
  /** Suffixes that follow a version without a dash. `#` stands for a number: `rc#` matches `3.13.0rc1`. */
  readonly versionSuffixes?: string;
  /**
   * The suffixes that may follow a dash in a tag. Numbers at the end of a suffix are ignored, so `alpine slim` matches
   * `1.27-alpine3.20-slim`. The entry `0` matches a bare number, such as a date. Defaults to the suffixes of the
   * Kubernetes project's images.
   */
  readonly suffixes?: string;
  /** The words that a tag may start with instead of a version, such as `stable`. `latest` need not be listed. */
  readonly namedTags?: string;
  /** Whether abbreviated versions are rejected. For example, ubuntu:22.04 exists but ubuntu:22 does not. */
  readonly needsFullVersion?: true;
  /**
   * The exit code of the default command, if that command exits immediately. The value "shell" means that the command
   * is a shell, which exits unless stdin is open. Absent for servers.
   */
  readonly exitCode?: number | "shell";
  /**
   * Whether the container's `args` are passed to the image's entrypoint. If not, `args` is run as a command unless it
   * starts with a dash.
   */
  readonly hasEntrypoint?: true;
  /**
   * Names of environment variables, separated by spaces. The container exits with code 1 unless at least one of them is
   * set.
   */
  readonly requiredEnv?: string;
  /** The user that the image's Dockerfile sets. Defaults to root. */
  readonly user?: number | string;
  /** The exit code after SIGTERM. Defaults to 0. */
  readonly stopCode?: number;
  /** The ports that the image listens on by default. */
  readonly ports?: readonly number[];
  /** Overrides for tags that contain the given variant name. */
  readonly variants?: Readonly<Record<string, Partial<ImageProfile>>>;
}
