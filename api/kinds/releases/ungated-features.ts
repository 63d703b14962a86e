/** Our names for the changes that upstream made without a feature gate, each with the first version that has it. */
export const UNGATED_FEATURES = {
  // Validation

  /** Each immutable field of a StatefulSet gets its own error, instead of one error for the spec. */
  StatefulSetImmutableFieldErrors: "1.37",
  /** Several errors report a corrected field, value or text. The same requests are rejected. */
  CorrectedValidationErrors: "1.37",
  /** The internal types of pods and volumes, which some errors print, have the layout of v1. */
  InternalTypesMatchV1: "1.37",
  /** Image volumes need a reference in pod templates too. */
  TemplateImageVolumeReference: "1.37",
  /** Job updates do not repeat the validation of creates. */
  JobUpdateSkipsCreateValidation: "1.37",
  /** A pod's status accepts 32-bit user IDs, and the health of extended resources that a ResourceClaim provides. */
  RelaxedPodStatusValidation: "1.37",
  /** A pod status update that omits the statuses of resource claims keeps them. */
  PodStatusKeepsClaims: "1.37",
  /** Containers with resource claims can be resized. */
  ResizeKeepsClaims: "1.37",
  /** The QoS class compares each container's requests and limits, instead of their sums. */
  PerContainerQOS: "1.37",

  // API server

  /** The proxy subresource of a Service reads EndpointSlices instead of Endpoints. */
  ServiceProxyUsesEndpointSlices: "1.37",
  /** The items of lists and maps have no default in OpenAPI v3. */
  OpenAPIItemsWithoutDefaults: "1.37",

  // Controllers and the kubelet

  /** A CronJob finds its Jobs by its UID, so it ignores those of a deleted CronJob with the same name. */
  CronJobMatchesJobsByUID: "1.37",
  /** The autoscaler has new messages for ambiguous selectors and for object metrics that it cannot get. */
  HPARewordedErrors: "1.37",
  /** An autoscaler is synced as soon as it is created, instead of one period later. */
  HPASyncOnCreate: "1.37",
  /** Only bound claims get the Unused condition. */
  PersistentVolumeClaimUnusedOnlyWhenBound: "1.37",
  /** The kubelet allows the sysctls `tcp_slow_start_after_idle` and `tcp_notsent_lowat`. */
  SafeTCPLatencySysctls: "1.37",
  /** The Event `Multi-Attach error` is called `Waiting for detach`. */
  WaitingForDetachEvent: "1.37",
  /** The StatefulSet controller keeps the conditions that others have written. */
  StatefulSetKeepsConditions: "1.37",
  /** The current revision of an OnDelete StatefulSet advances when all pods are updated and ready. */
  StatefulSetOnDeleteCompletion: "1.37",
  /** A Parallel StatefulSet replaces outdated pods that are already unavailable, regardless of maxUnavailable. */
  StatefulSetReplacesUnavailablePods: "1.37",
} as const;
