/**
 * The states of one start of a local process. Pure.
 *
 *     preparing ──► running ──► ended
 *         └───────────────────────┘
 *
 * The cluster's requests can arrive in any of them, so each state also has what has been asked of the process.
 */

/** `serverStopped` is final. */
type HibernationStage = "none" | "suspended" | "serverStopped" | "waking";

interface LaunchRequests {
  /** `signalled` means that the stop signal has been sent. */
  readonly stop: "none" | "signalled" | "killed";
  /** Whether a fault asks for a freeze. */
  readonly isFrozen: boolean;
  /** How many final saves are in progress. Each suspends a freeze. */
  readonly finalSaves: number;
  readonly hibernation: HibernationStage;
  /** What kept the process from starting, or made mockube stop it. */
  readonly failure?: Error | undefined;
}

type LaunchStage<Surroundings, Process> =
  | { readonly name: "preparing"; readonly surroundings?: Surroundings | undefined; readonly process?: undefined }
  | { readonly name: "running"; readonly surroundings: Surroundings; readonly process: Process }
  | {
      readonly name: "ended";
      readonly hasRun: boolean;
      readonly surroundings?: undefined;
      readonly process?: undefined;
    };

export type LaunchState<Surroundings, Process> = LaunchRequests & LaunchStage<Surroundings, Process>;

export type LaunchEvent<Surroundings, Process> =
  | { readonly type: "prepared"; readonly surroundings: Surroundings }
  | { readonly type: "started"; readonly process: Process }
  | { readonly type: "exited" | "signalled" | "killed" | "finalSaveBegun" | "finalSaveEnded" }
  | { readonly type: "freeze"; readonly isFrozen: boolean }
  | { readonly type: "hibernation"; readonly stage: HibernationStage }
  | { readonly type: "failed"; readonly error: Error };

type AnyLaunchState = LaunchState<unknown, unknown>;

export const PREPARING = {
  name: "preparing",
  stop: "none",
  isFrozen: false,
  finalSaves: 0,
  hibernation: "none",
} as const;

export const hasRun = (state: AnyLaunchState): boolean =>
  state.name === "ended" ? state.hasRun : state.name === "running";

/** Whether the process runs, and has not been asked to stop. */
export const isServing = ({ name, stop }: AnyLaunchState): boolean => name === "running" && stop === "none";

export function mustBeFrozen({ isFrozen, finalSaves, stop, hibernation }: AnyLaunchState): boolean {
  if (stop === "killed") return false;
  return hibernation === "suspended" || (isFrozen && finalSaves === 0);
}

/** A program that fails as it wakes has lost its database, which it must not be blamed for. */
export function isFromHibernation({ stop, hibernation }: AnyLaunchState, exitCode: number): boolean {
  return stop === "none" && (hibernation === "serverStopped" || (hibernation === "waking" && exitCode !== 0));
}

/** Returns the same state for an event that does not apply to it. */
export function nextLaunchState<Surroundings, Process>(
  state: LaunchState<Surroundings, Process>,
  event: LaunchEvent<Surroundings, Process>,
): LaunchState<Surroundings, Process> {
  switch (event.type) {
    case "prepared":
      return state.name === "preparing" ? { ...state, surroundings: event.surroundings } : state;
    case "started":
      if (state.name !== "preparing" || !state.surroundings) return state;
      return { ...state, name: "running", surroundings: state.surroundings, process: event.process };
    case "exited":
      return { ...state, name: "ended", hasRun: hasRun(state), surroundings: undefined, process: undefined };
    case "signalled":
      return state.stop === "none" ? { ...state, stop: "signalled" } : state;
    case "killed":
      return { ...state, stop: "killed" };
    case "freeze":
      return { ...state, isFrozen: event.isFrozen };
    case "finalSaveBegun":
      return { ...state, finalSaves: state.finalSaves + 1 };
    case "finalSaveEnded":
      return { ...state, finalSaves: state.finalSaves - 1 };
    case "hibernation":
      return state.hibernation === "serverStopped" ? state : { ...state, hibernation: event.stage };
    case "failed":
      return state.failure ? state : { ...state, failure: event.error };
  }
}
