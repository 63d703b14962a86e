/** The symptoms that are never reported. `npm run docs:reference` copies the table into docs/reference/findings.md. */

export interface HarmlessSymptom {
  /** Default: any kind. */
  readonly kind?: string;
  /** The reasons of Events, and the types of conditions. Default: any Event. */
  readonly reasons?: readonly string[];
  /** If set, the symptom is harmless only as long as it has been seen at most this often. */
  readonly maxCount?: number;
  /** If set, the symptom is harmless only if its message matches. */
  readonly message?: RegExp;
  readonly because: string;
}

export const HARMLESS_SYMPTOMS: readonly HarmlessSymptom[] = [
  {
    message: /the object has been modified; please apply your changes/,
    because: "The Event reports a write conflict, after which a controller reads the object again and retries.",
  },
  {
    kind: "Pod",
    reasons: ["Ready"],
    because: "Every pod is unready at its start and at its end. If that lasts, its workload is reported as `NotReady`.",
  },
  {
    kind: "Pod",
    reasons: ["Unhealthy"],
    maxCount: 2,
    because: "A probe may fail once or twice. If that keeps a pod unready or kills a container, other findings say so.",
  },
  {
    kind: "Pod",
    reasons: ["ProbeWarning", "LifecycleHTTPFallback"],
    because: "The probe or hook has succeeded.",
  },
  {
    kind: "Pod",
    reasons: ["FailedToRetrieveImagePullSecret"],
    because: "The image may be public. The missing Secret is reported as a `DanglingReference`.",
  },
  {
    kind: "Pod",
    reasons: ["MultiplePodDisruptionBudgets"],
    because: "It affects only evictions. The budgets are reported as `BudgetBlocksDrain`.",
  },
  {
    kind: "CronJob",
    reasons: ["UnexpectedJob"],
    because: "It follows `kubectl create job --from=cronjob/NAME`. If that Job fails, it is reported like any other.",
  },
  {
    kind: "PersistentVolume",
    reasons: ["VolumeFailedDelete"],
    message: /still attached/,
    maxCount: 5,
    because: "The first five attempts to delete a volume may come before it is detached.",
  },
  {
    kind: "Service",
    reasons: ["TopologyAwareHintsDisabled"],
    because: "Traffic then goes to the endpoints of all zones.",
  },
  {
    kind: "HorizontalPodAutoscaler",
    reasons: ["ScalingActive"],
    message: /ScalingDisabled|FailedGet\w+Metric/,
    because: "Its target is scaled to zero, which pauses the autoscaler, or has no metrics, as in the next row.",
  },
  {
    kind: "HorizontalPodAutoscaler",
    reasons: [
      "FailedComputeMetricsReplicas",
      ...["Resource", "ContainerResource", "Pods", "Object", "External"].map((type) => `FailedGet${type}Metric`),
    ],
    because:
      "New pods have no metrics yet, and most clusters of mockube serve none. A missing request is reported as `BrokenAutoscaler`.",
  },
];
