/** Decides what becomes of a container that is about to succeed on an assumption. Pure. */
import type { Assumption } from "../../containers/contract/index.js";

/** Which of these containers fail: none, those whose success would certainly mislead, or all that would be reported. */
export type FailingAssumptions = "none" | "misleading" | "all";

export function failingAssumptionsOf(options: {
  readonly failOnAssumption?: boolean;
  readonly assumeSuccess?: boolean;
}): FailingAssumptions {
  if (options.failOnAssumption) return "all";
  return options.assumeSuccess ? "none" : "misleading";
}

interface AssumingContainer {
  readonly isInHelmTest: boolean;
  readonly isInit: boolean;
  /** Whether its pod's `restartPolicy` is `Always`. */
  readonly restartsForever: boolean;
  readonly hasTerminal: boolean;
}

/** This is narrow on purpose. Many charts cannot be installed unless a hook or an init container with an unknown result succeeds. */
function isMisleading({ kind }: Assumption, { isInHelmTest, isInit, restartsForever }: AssumingContainer): boolean {
  if (kind === "failed") return true;
  if (isInHelmTest) return kind !== "accepted";
  return kind === "rejected" && !isInit && !restartsForever;
}

function isWorthReporting({ kind }: Assumption, { isInit, hasTerminal }: AssumingContainer): boolean {
  // The user at a terminal has seen what happened.
  if (kind === "skipped" || hasTerminal) return false;
  // An init container that is content with any answer only waits for a server, and its pod must still become ready.
  return !(kind === "accepted" && isInit);
}

/** Returns undefined if the container just succeeds. */
export function judgeAssumptions(
  assumptions: readonly Assumption[],
  container: AssumingContainer,
  failing: FailingAssumptions,
): { readonly fails: boolean; readonly assumption: Assumption } | undefined {
  const misleading = failing !== "none" && assumptions.find((assumption) => isMisleading(assumption, container));
  if (misleading) return { fails: true, assumption: misleading };
  const reported = assumptions.find((assumption) => isWorthReporting(assumption, container));
  return reported && { fails: failing === "all", assumption: reported };
}
