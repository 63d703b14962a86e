/** Types for the responses of the diagnosis's routes. */
/** An item in the response to `GET /mockube/problems`. */
export interface ReportedProblem {
  readonly object: { readonly kind: string; readonly namespace?: string; readonly name: string };
  readonly message: string;
  /** What is wrong with the storage of a bound claim. */
  readonly condition?: "full" | "deleting" | "unreachable" | "shared";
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
