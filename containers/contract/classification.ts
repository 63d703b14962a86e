/** What a container's command says about when its program must start. */

/** What is certain about a program that has no effect outside its log until a client accesses its container. */
export interface IdleProgram {
  /** How long it waits before it does anything else. Infinite for a server. */
  readonly seconds: number;
  /** The TCP ports on which it is certain to listen. */
  readonly ports: readonly number[];
  /** Whether it responds to `GET /` with 200. */
  readonly servesRoot?: boolean;
  /** Its exit code when the container is stopped, if that is certain. */
  readonly stopCode?: number | undefined;
  /** Set if it ignores the stop signal, and is killed. */
  readonly ignoresSigterm?: true | undefined;
}

/**
 * When a container's program must start.
 * - `acts`: immediately.
 * - an idle program: when something needs its container, or when it has finished waiting.
 * - `none`: on first access, and a placeholder runs because the program is not simulated.
 */
export type ProgramActivity = "none" | "acts" | IdleProgram;

export interface WriteRestriction {
  /** The user to run as. Defaults to the image's user. */
  readonly uid: number | undefined;
  readonly isRootReadOnly: boolean;
  readonly dropsCapabilities?: boolean;
  /** Paths that stay writable: the mount paths of emptyDirs with the default mode. */
  readonly writablePaths: readonly string[];
}

/** The container settings that affect how its command is classified. */
export interface CommandContext {
  /** The mount paths of the container's volumes, if they are known. */
  readonly volumeMounts?: readonly { readonly mountPath: string }[] | undefined;
  /** The names of the container's environment variables. */
  readonly variables?: readonly string[] | undefined;
  /** Set if the container has limited write access, which can make its server fail. */
  readonly writeRestriction?: WriteRestriction | undefined;
}
