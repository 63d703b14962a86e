/** Our names for the changes that upstream made without a feature gate, each with the first version that has it. */
export const UNGATED_FEATURES = {
  // Validation

  /** Each immutable field of a StatefulSet gets its own error, instead of one error for the spec. */
  StatefulSetImmutableFieldErrors: "1.37",

  // API server

  /** The items of lists and maps have no default in OpenAPI v3. */
  OpenAPIItemsWithoutDefaults: "1.37",

  // Controllers and the kubelet

  /** The StatefulSet controller keeps the conditions that others have written. */
  StatefulSetKeepsConditions: "1.37",
  /** The current revision of an OnDelete StatefulSet advances when all pods are updated and ready. */
  StatefulSetOnDeleteCompletion: "1.37",
  /** A Parallel StatefulSet replaces outdated pods that are already unavailable, regardless of maxUnavailable. */
  StatefulSetReplacesUnavailablePods: "1.37",
} as const;
