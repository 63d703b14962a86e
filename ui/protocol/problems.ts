/** Types for the responses of the diagnosis's routes. */

/** What is wrong with a bound claim. */
export type ClaimCondition = "full" | "deleting" | "unreachable" | "shared" | "nodeDown" | "blocksPod";

/** An item in the response to `GET /mockube/problems`. */
export interface ReportedProblem {
  readonly object: { readonly kind: string; readonly namespace?: string; readonly name: string };
  readonly message: string;
  /** The further lines of the cause, for a node or a claim. */
  readonly facts?: readonly string[];
  readonly condition?: ClaimCondition;
  /** Set if the message warns that files are about to be erased. */
  readonly isAboutFiles?: true;
  readonly refusedBackends: readonly {
    readonly namespace: string;
    readonly name: string;
    readonly port?: string | number;
  }[];
}

/** An item in the response to `GET /mockube/problems/placeholders`. */
export interface PodWithPlaceholders {
  readonly namespace: string;
  readonly name: string;
  readonly images: readonly string[];
}
