import type { PersistentVolumeClaim } from "../../client/api.js";
import type { Fix, NamedObject, Phrase } from "../../client/explanations/phrase.js";
import type { ObservedRun } from "../../kubelet/pod/refusals.js";
import type { FindingContent } from "./finding.js";

/** What the cluster's objects add to a component's reason for waiting. */
export interface Advice
  extends Pick<
    FindingContent,
    "facts" | "isMismatch" | "danglingId" | "failedContainer" | "causedBy" | "isAboutFiles"
  > {
  readonly code?: "SecretNotCreated";
  /** The root cause as a sentence. Omitted if the reason already states it. */
  readonly cause?: Phrase;
  /** Set if the wait does not end by itself. */
  readonly isFailure?: boolean;
  /** Whether time can end the wait, if the reason cannot tell. */
  readonly needsTime?: boolean;
  /** An instruction, in the imperative. Only if the evidence determines it. */
  readonly fix?: Fix;
  /** The field to look at, relative to the pod spec. Only if the evidence determines it. */
  readonly field?: string;
  /** The resources whose requests or limits in `field` have caused the failure. */
  readonly resources?: readonly string[];
  /** Set if the cause and its facts have all that the reason says, so that the reason is not listed as an effect. */
  readonly quotesReason?: true;
  /** Set if the cause is an operation that the program was refused. */
  readonly isRefusal?: true;
  /** Equal for the pods that wait for each other, whichever name each of them looks up. */
  readonly circleId?: string | undefined;
  /** Set if the cause is only that mockube has stopped waiting for a program. */
  readonly isOvertaken?: true;
  /** How often and when last the operation that is the cause has failed. Only `why` prints it. */
  readonly attempts?: Phrase | undefined;
  /** The command, probe or hook that has failed, or is still running. */
  readonly run?: ObservedRun;
  /** The field to look at in the spec of a claim, or of its template. */
  readonly claimField?: keyof PersistentVolumeClaim["spec"] | undefined;
  /** The field to look at in the pod's Deployment or StatefulSet, outside the template. */
  readonly ownerField?: string;
}

export const objectRef = (kind: string, name = "", namespace?: string): NamedObject => ({ kind, namespace, name });
