/** Shortens the explanation of `mockube why` for the web UI: the cause comes first, then its effects. Pure. */
import type { ClusterSnapshot } from "../history/history.js";
import { keyOf } from "../history/summary.js";
import type { Texts } from "../texts/index.js";
import { displayStateOf } from "./pods.js";

/** The fields that the web UI uses from a `mockube why` reason, which explains why an object is waiting. */
export interface ReasonSummary {
  readonly about?: { readonly kind: string; readonly namespace?: string; readonly name: string };
  /** The cause alone, without the object's name. */
  readonly because: string;
  /** The Kubernetes rule that makes the object wait. */
  readonly rule?: string;
  /** The event or action that would end the wait. */
  readonly unblocks?: string;
  /** The full explanation, which contains `because`. */
  readonly sentence: string;
  /** The sentence without the nested reasons. */
  readonly ownSentence?: string;
  /** The next scheduled event, such as a retry. */
  readonly next?: object;
  /** The reasons of the objects that this object is waiting for. */
  readonly below: readonly ReasonSummary[];
}

/** What `mockube why` reads from its record of a claim's storage. */
export interface StorageFacts {
  readonly lines: readonly string[];
  /** Both are absent if the size of the volume's files is unknown. */
  readonly usedBytes?: number;
  readonly capacityBytes?: number;
}

/** One step of a fix that has several. */
export interface ShownStep {
  readonly text: string;
  readonly command?: string;
  /** Whether it can take the place of the step before it. */
  readonly isAlternative?: boolean;
}

/** A cause or a finding. A fix with one step is the last line of `text`. */
export interface ShownFinding {
  readonly text: string;
  readonly steps?: readonly ShownStep[] | undefined;
  /** Whether `mockube why` prints the finding before the causes, as it does a warning about files. */
  readonly isLeading?: boolean;
}

/** The result of `mockube why` for one object. */
export interface ObjectExplanation {
  readonly urls?: readonly string[];
  readonly reasons: readonly ReasonSummary[];
  readonly causes?: readonly {
    readonly message: string;
    readonly isFailure?: true;
    readonly fix?: string;
    readonly steps?: readonly ShownStep[];
  }[];
  /** The commands that were skipped because they are not simulated. */
  readonly skipped?: readonly string[];
  /** Single lines, such as the last change before a failure. */
  readonly remarks?: readonly string[];
  /** The failed operations that are no findings. */
  readonly refusals?: readonly string[];
  readonly findings?: readonly {
    readonly code: string;
    readonly severity?: string;
    readonly message: string;
    readonly fix: string;
    readonly steps?: readonly ShownStep[];
    readonly hasFix?: boolean;
  }[];
  /** Present for a volume, and for a bound claim. */
  readonly storage?: StorageFacts;
  /** How to advance the cluster's clock, if it is stopped. */
  readonly clockHint?: string;
  /** The complete output, as the command prints it. */
  readonly text: string;
}

export const canHaveUrl = (key: string): boolean => key.startsWith("Service/") || key.startsWith("Ingress/");

export const isHealthy = ({ reasons, findings = [] }: ObjectExplanation): boolean =>
  reasons.length === 0 && findings.every(({ severity }) => severity === "note");

/** Returns the root causes at the end of a chain of reasons. */
const rootCauses = (reason: ReasonSummary): ReasonSummary[] =>
  reason.below.length === 0 ? [reason] : reason.below.flatMap(rootCauses);

/** Returns the first root cause, without a countdown or the name of its object. */
export const rootCauseOf = ({ reasons }: ObjectExplanation): string =>
  (reasons.flatMap(rootCauses).at(0)?.because ?? "").replace(/\.$/, "");

/** Formats an explanation with the root cause first. Returns "" if the object is not waiting. */
export function summarizeReasons(
  { reasons, causes = [], clockHint }: ObjectExplanation,
  texts: Pick<Texts, "continues" | "fix">,
): string {
  const lines = causes.flatMap(({ message, isFailure, fix }) =>
    isFailure ? [message, ...(fix ? [texts.fix(fix)] : [])] : [],
  );
  const hasFailure = lines.length > 0;
  for (const reason of reasons) {
    for (const { sentence, unblocks } of hasFailure ? [] : rootCauses(reason)) {
      lines.push(sentence);
      if (unblocks) lines.push(texts.continues(unblocks));
    }
    // Add the waiting object's own sentence only if it cites a Kubernetes rule. Otherwise it would just repeat what the
    // cluster map shows.
    if (reason.below.length > 0 && reason.rule && reason.ownSentence) lines.push(reason.ownSentence);
  }

  if (clockHint) lines.push(clockHint);
  return [...new Set(lines)].join("\n");
}

/** Like `summarizeReasons`, but keeps the steps of a fix apart. Returns undefined if no fix has several. */
export function listCausesWithSteps(
  explanation: ObjectExplanation,
  texts: Pick<Texts, "continues" | "fix">,
): ShownFinding[] | undefined {
  const failures = explanation.causes?.filter(({ isFailure }) => isFailure) ?? [];
  if (!failures.some(({ steps }) => steps)) return undefined;
  return failures.map((cause, i) => {
    const own = { ...explanation, causes: [cause.steps ? { ...cause, fix: undefined } : cause] };
    // The effects and the hint about the clock belong below the last cause.
    const shown = i === failures.length - 1 ? own : { ...own, reasons: [], clockHint: undefined };
    return { text: summarizeReasons(shown, texts), steps: cause.steps };
  });
}

/**
 * The codes of findings that are hidden, because the wait reasons or the list of skipped commands already report the
 * same problem.
 */
const REDUNDANT_FINDINGS: ReadonlySet<string> = new Set([
  "NotReady",
  "Failed",
  "SecretNotCreated",
  "UnboundClaim",
  "NotRun",
]);

const firstLineOf = (message: string): string => message.split("\n")[0];

/**
 * Formats the `mockube check` findings that are not shown elsewhere, each with its fix. They have the
 * order of the command's output, which begins with files that are about to be erased.
 */
export function summarizeFindings({ findings = [], causes = [], text }: ObjectExplanation): ShownFinding[] {
  const shownCauses = causes.flatMap(({ isFailure, message }) => (isFailure ? firstLineOf(message) : []));
  function positionOf(message: string): number {
    const position = text.indexOf(firstLineOf(message));
    return position < 0 ? text.length : position;
  }
  const firstCausePosition = causes.length > 0 ? Math.min(...causes.map(({ message }) => positionOf(message))) : 0;
  return findings
    .filter(({ code, message }) => !REDUNDANT_FINDINGS.has(code) && !shownCauses.includes(firstLineOf(message)))
    .sort((a, b) => positionOf(a.message) - positionOf(b.message))
    .map(({ message, fix, steps, hasFix = true }) => ({
      ...(steps ? { text: message, steps } : { text: hasFix ? `${message}\n${fix}` : message }),
      ...(positionOf(message) < firstCausePosition && { isLeading: true }),
    }));
}

/** The reason that an object is waiting, prepared for display. */
export interface WaitReason {
  readonly text: string;
  /** The first line of a failure's cause, or else what the object waits for, for narrow layouts. */
  readonly short: string;
  /** What becomes of the pods, if the cause is their node. */
  readonly outlook?: readonly string[];
  /** Whether the cause will not resolve by itself. */
  readonly isStuck: boolean;
  /** The pods that cause the wait, with their states when the reason was reported. */
  readonly causes: readonly (readonly [pod: string, state: string])[];
}

function podState(snapshot: ClusterSnapshot, key: string): string {
  const pod = snapshot.get(key);
  return pod?.kind === "Pod" ? `${displayStateOf(pod)} ${pod.status}` : "";
}

export function waitReason(
  explained: ObjectExplanation,
  { snapshot, texts }: { readonly snapshot: ClusterSnapshot; readonly texts: Pick<Texts, "continues" | "fix"> },
): WaitReason {
  const allCauses = explained.reasons.flatMap(rootCauses);
  const pods = allCauses.flatMap(({ about }) =>
    about?.kind === "Pod" ? keyOf("Pod", about.namespace ?? "", about.name) : [],
  );
  const [first] = allCauses;
  const failure = explained.causes?.find(({ isFailure }) => isFailure);
  const [headline, ...facts] = failure?.message.split("\n") ?? [];
  return {
    text: summarizeReasons(explained, texts),
    short: headline ?? rootCauseOf(explained),
    ...(failure && first?.about?.kind === "Node" && { outlook: facts }),
    // A failure may be retried too, but the retries do not end it.
    isStuck: !first?.next || failure !== undefined,
    causes: [...new Set(pods)].map((pod) => [pod, podState(snapshot, pod)]),
  };
}

/** Whether a pod has changed since the server gave the reason, so that the text may be wrong. */
export const isOutdated = ({ causes: pods }: WaitReason, snapshot: ClusterSnapshot): boolean =>
  pods.some(([pod, state]) => podState(snapshot, pod) !== state);

/** What the server says about the selected object. It describes the present, whatever moment is shown. */
export interface Details {
  readonly key: string;
  /** The explanation from `mockube why`. */
  readonly why?: string;
  /** Whether the object is not waiting for anything. */
  readonly isSettled?: boolean;
  /** All that `mockube why` prints for a healthy Service or Ingress, or else only its URLs. */
  readonly notes?: string;
  /** The findings of `mockube check`. */
  readonly findings?: readonly ShownFinding[];
  /** Takes the place of `why` if a fix has several steps. */
  readonly causes?: readonly ShownFinding[];
  /** What `mockube why` adds to the causes, such as the last change before a failure. */
  readonly remarks?: readonly string[];
  /** One message for each container command that was skipped rather than run. */
  readonly skipped?: readonly string[];
  /** The facts about a volume, or about the volume of a claim. */
  readonly storage?: StorageFacts;
  readonly yaml?: string;
  /** The message to show if the object has neither YAML nor an explanation. */
  readonly gone?: string;
}
