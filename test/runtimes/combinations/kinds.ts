/** The kinds of containers, and the documented differences between them. Everything else is the same contract. */
import type { Action, InitContainer } from "./generate.js";

export interface Kind {
  /** As in MOCKUBE_KIND. */
  readonly name: string;
  /** A `mapped` image is in the `run` option, and `run` is the command `mockube run`. */
  readonly runtime: "simulated" | "real" | "mapped" | "run";
  readonly hasMounts: boolean;
}

export const SIMULATED: Kind = { name: "simulated", runtime: "simulated", hasMounts: true };
export const REAL: Kind = { name: "real", runtime: "real", hasMounts: true };
export const LOCAL_KINDS: readonly Kind[] = [
  { name: "mapped", runtime: "mapped", hasMounts: true },
  { name: "mapped-no-mounts", runtime: "mapped", hasMounts: false },
  { name: "run", runtime: "run", hasMounts: true },
  { name: "run-no-mounts", runtime: "run", hasMounts: false },
];

/** A local program accepts no faults here. */
export const isLocal = (kind: Kind): boolean => LOCAL_KINDS.includes(kind);

/** Other local programs are simulated in a fork. */
export const runsInForks = (kind: Kind): boolean => kind.runtime !== "run" && kind.hasMounts;

export function supports(kind: Kind, feature: Action | InitContainer): boolean {
  switch (feature) {
    case "fork":
    case "delete fork":
      return runsInForks(kind);
    case "power-off":
      return !isLocal(kind);
    case "SIGTERM to all":
    case "SIGHUP to all":
      return kind !== SIMULATED;
    case "SIGTERM to mockube run":
    case "SIGKILL to mockube run":
      return kind.runtime === "run";
    case "sidecar":
      return kind === REAL || kind.runtime === "mapped";
    case "down without the image":
    case "wait":
    case "network":
    case "shm":
      return kind === REAL;
    default:
      return true;
  }
}
