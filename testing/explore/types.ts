// The public types of `mockube/explore`. The build copies this file's declarations, so it must import nothing.

export interface ExploreOptions {
  /** A folder of numbered manifests and scripts, such as `1-create.yaml` and `2-delete.sh`. */
  readonly steps: string;
  /** The operator's program and arguments. It must find its cluster through `KUBECONFIG` or `$HOME/.kube/config`. */
  readonly command: readonly string[];
  /** The number or file name of the only step to explore. Earlier steps run without faults. */
  readonly step?: string | number;
  /** The ID of the only fault to inject. Requires `step`. */
  readonly fault?: string;
  /** Keeps the fork in which `fault` was injected, until the cluster stops. */
  readonly keep?: boolean;
  /** How long nothing must change before the operator counts as finished. Default: 70,000. */
  readonly quietMs?: number;
  /** Ends the exploration as incomplete after this time. Default: no limit. */
  readonly timeoutMs?: number;
  /** What to leave out of the comparison: `Kind`, `Kind:field.path` or `field.path`. */
  readonly ignore?: readonly string[];
  /** How many runs may be in progress at once. Default: two for each GiB of memory, and at most 32. */
  readonly parallel?: number;
  /** Ends the exploration as incomplete. */
  readonly signal?: AbortSignal;
  /** Called when a step's state or counts have changed. */
  onProgress?(step: ExploredStep): void;
  /** Called when a finding or note is confirmed, and again for each further fault that has the same outcome. */
  onFinding?(finding: ExploreFinding): void;
}

export interface ExploredFault {
  /** The value for the `fault` option. It stays the same between explorations. */
  readonly id: string;
  readonly type: "error" | "crash" | "lag";
  readonly description: string;
}

export interface StateDifference {
  /** An object, such as `StatefulSet default/db`, or a sentence about the run. */
  readonly subject: string;
  /** The field's path, or `""` if the difference concerns the whole subject. */
  readonly field: string;
  readonly expected: string;
  readonly actual: string;
}

/** One outcome that differs from the clean runs. The values and the log are those of its first fault. */
export interface ExploreFinding {
  readonly step: string;
  /** Why this is only a note: just a custom resource's status differs, or the difference did not appear every time. */
  readonly note?: "status-only" | "not-repeated";
  readonly faults: ExploredFault[];
  /** The worst comes first: lost or deleted objects, then specs, then statuses. */
  readonly differences: readonly StateDifference[];
  /** Whether the differences disappear when the operator restarts. Absent if that was not tried. */
  readonly restartHeals?: boolean;
  /** The last lines of the operator's output, and the lines that follow the fault or an exit. */
  readonly log: readonly string[];
}

export interface ExploredStep {
  readonly name: string;
  state: "waiting" | "clean-runs" | "faults" | "done";
  /** The faults that were planned from the clean runs. */
  faults: readonly ExploredFault[];
  /** How many of them have fired, and have a result. */
  explored: number;
  /** The writes, commands and watches that only some clean runs had. They get no fault, and are not compared. */
  irregular: readonly string[];
}

/** Something that should have been explored, and was not. */
export interface Unexplored {
  readonly step: string;
  readonly fault?: ExploredFault;
  readonly reason: string;
  readonly log: readonly string[];
}

export interface ExploreReport {
  /** `"findings"` takes precedence over `"incomplete"`. A `"not-repeated"` note makes the result incomplete. */
  readonly result: "passed" | "findings" | "incomplete";
  readonly quietMs: number;
  readonly steps: readonly ExploredStep[];
  readonly findings: readonly ExploreFinding[];
  readonly notes: readonly ExploreFinding[];
  readonly unexplored: readonly Unexplored[];
  /** The kubeconfig of the fork that `keep` has kept. */
  readonly kubeconfigFile?: string;
}
