import type { Kind } from "../../api/kinds/kind.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import type { PastChange } from "../changes/types.js";
import type { CheckContext } from "../context.js";
import type { Finding } from "../findings/finding.js";
import type { FixStep } from "../findings/fix-steps.js";
import type { DecisionChain, PhraseTranslator } from "../findings/sentence.js";
import type { CheckSubject } from "../objects/workloads.js";
import type { StorageSummary } from "../storage/summary.js";

/** What each part of an explanation starts from. */
export interface Question {
  readonly context: CheckContext;
  readonly kind: Kind;
  readonly ref: NamedObject;
  /** Undefined if a controller has yet to create the object. */
  readonly stored: CheckSubject | undefined;
  /** `stored`, if there are rules for its kind. */
  readonly checked: CheckSubject | undefined;
  /** The Gateways and Services that an Ingress or a route depends on. */
  readonly dependencies: readonly CheckSubject[];
  /** What the object and its backends are waiting for. */
  readonly chains: readonly DecisionChain[];
  readonly now: number;
  readonly translate: PhraseTranslator;
  readonly withLogs: boolean;
}

/** One reason why an object has not reached its desired state. Times are in RFC 3339 format. */
export interface Reason {
  /** The component that made the decision, named as in its Events. */
  readonly by: string;
  /** The object that this reason is about. */
  readonly about: NamedObject;
  /** The object's current state. */
  readonly state: string;
  /** Why it is in that state. */
  readonly because: string;
  /** The Kubernetes rule that applies. */
  readonly rule?: string;
  /** The objects that it is waiting for. */
  readonly waitsFor: readonly NamedObject[];
  /** The action or event that would unblock the object. */
  readonly unblocks?: string;
  /** When the wait began, if known. */
  readonly since?: string;
  /** What will happen next, and when. */
  readonly next?: { readonly what: string; readonly at: string };
  /** The reason as one sentence, including what would resolve it. */
  readonly sentence: string;
  /** Like `sentence`, but without the reasons in `below`. */
  readonly ownSentence: string;
  /** The reasons of the objects that it is waiting for. */
  readonly below: readonly Reason[];
}

/** The result of `cluster.why`. */
export interface Explanation {
  readonly apiVersion: "mockube.dev/v1";
  readonly kind: "Explanation";
  /** The object that is explained. `exists` is false if it has not been created yet. */
  readonly object: NamedObject & {
    readonly apiVersion: string;
    readonly exists: boolean;
  };
  /** The root causes in `reasons`, starting with the failures, the deepest first. Omitted if there is none. */
  readonly causes?: readonly {
    /** What is wrong: the cause on the first line, and one fact on each further line. */
    readonly message: string;
    /** Set if the wait does not end by itself. */
    readonly isFailure?: true;
    /** What to do. Omitted if no fix is known or needed. */
    readonly fix?: string;
    /** The steps of `fix`, if it has several. */
    readonly steps?: readonly FixStep[];
    /** The lines with the error from the log of the container that failed. */
    readonly log?: readonly string[];
  }[];
  /**
   * If the object has worked and now fails: the last change before the failure, among the objects that it depends on. That
   * need not be the cause. Omitted if the cluster's history does not reach that far.
   */
  readonly lastChange?: PastChange;
  /** Up to three changes before `lastChange`, since the object last became ready. The latest comes first. */
  readonly earlierChanges?: readonly PastChange[];
  /** What the object is waiting for. */
  readonly reasons: readonly Reason[];
  /** A sentence for each command in the object's pods that was not really run. Omitted if there is none. */
  readonly skipped?: readonly string[];
  /** What has failed in the object's ready or completed containers, its proxy or its clients, unless it is a finding. Facts are on further lines. */
  readonly refusals?: readonly string[];
  /** The lines of `text` about the last changes, about what holds up a drain, and about how the object is set up. */
  readonly remarks?: readonly string[];
  /** What `mockube check` would report for the object right now. Omitted if there is nothing. */
  readonly findings?: readonly Finding[];
  /** What `text` leaves out for ready pods with real images: mounts, variables, past probe failures and further logs. */
  readonly details?: readonly string[];
  /** For a claim or volume: who uses it, where it is, how full it is, and what would erase it. */
  readonly storage?: StorageSummary;
  /** The URLs at which this machine reaches a Service or an Ingress. Omitted if there is none. */
  readonly urls?: readonly string[];
  /** Why a Service or an Ingress has no `urls`, and what helps. */
  readonly unpublished?: string;
  /** Set if the cluster has a manual clock, so that timers fire only when you advance it. */
  readonly timeStandsStill?: true;
  /** The line of `text` that says how to advance a manual clock, if the object is waiting for a timer. */
  readonly clockHint?: string;
  /** The explanation as `mockube why` prints it. */
  readonly text: string;
}
