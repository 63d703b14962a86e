/** What `placeholder/` expects of a container that runs no program. */

/** How a container ends by itself. */
export interface ContainerEnding {
  readonly exitCode: number;
  /** The running time on the cluster's clock, or Infinity if the container never exits. A slower pace can extend it. */
  readonly seconds: number;
  /** The termination reason, if it does not follow from the exit code, such as OOMKilled. */
  readonly reason?: string;
}

/** The predicted behaviour of a container, determined when it starts. */
export interface ContainerPrediction {
  /**
   * The predicted exit. If undefined, an init container succeeds after a delay, and other containers run until stopped.
   */
  readonly run?: ContainerEnding;
  /** Exit code after SIGTERM. */
  readonly stopCode: number;
  /** The container ignores SIGTERM, and is killed after its grace period. */
  readonly ignoresSigterm?: true;
  /** The user configured in the container's image. */
  readonly user?: number | string;
  /** The complete list of ports that the container listens on. */
  readonly ports?: readonly number[];
  /** Why the runtime cannot start the container. */
  readonly fault?: string;
  /** The container keeps running after its program has ended. */
  readonly outlivesProgram?: true;
}

export const FOREVER: ContainerEnding = { exitCode: 0, seconds: Number.POSITIVE_INFINITY };

/** The result of an image pull. `message` is the runtime's error, as Events and the waiting state show it. */
export type ImagePullResult =
  | { readonly ok: true }
  | { readonly ok: false; readonly message: string; readonly reason?: "InvalidImageName" | "ErrImageNeverPull" };
