/** Formats decisions as text in the user's language. */
import type { ControllerDecision } from "../../client/explanations/journal.js";
import { type NamedObject, type Phrase, say, verbatim } from "../../client/explanations/phrase.js";

/** A decision, with the decisions of the objects that it waits for. */
export interface DecisionChain extends ControllerDecision {
  readonly below: readonly DecisionChain[];
}

/** Translates a phrase. */
export type PhraseTranslator = (phrase: Phrase) => string;

const SHORT_KIND_NAMES: Readonly<Record<string, string>> = {
  PersistentVolumeClaim: "claim",
  PersistentVolume: "volume",
};

/**
 * Names an object in a sentence: a pod by its name alone, and other objects by kind and name. The kind is a nested
 * phrase, so that it gets translated too.
 */
export const objectPhrase = ({ kind, name }: NamedObject): Phrase =>
  kind === "Pod"
    ? verbatim(name)
    : say`${{ english: [SHORT_KIND_NAMES[kind] ?? kind.toLowerCase()], values: [] }} ${name}`;

/** Formats a duration, rounding up: `20 s`, `4 min 10 s`, `2 h 5 min`. */
export function formatTimeSpan(ms: number): Phrase {
  const seconds = Math.max(0, Math.ceil(ms / 1000));
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(seconds / 3600);
  if (seconds < 60) return say`${seconds} s`;
  if (seconds < 3600) return seconds % 60 ? say`${minutes} min ${seconds % 60} s` : say`${minutes} min`;
  return minutes % 60 ? say`${hours} h ${minutes % 60} min` : say`${hours} h`;
}

function formatNextStep({ next }: ControllerDecision, now: number): Phrase | "" {
  if (!next) return "";
  return next.at > now ? say`, ${next.what} in ${formatTimeSpan(next.at - now)}` : say`, ${next.what} now`;
}

function formatClause(chain: DecisionChain, now: number, isFirst: boolean, translate: PhraseTranslator): Phrase {
  const { about, state, because, rule } = chain;
  // Remove the full stop that a message from the API server may end with.
  const reason = translate(because).replace(/\.$/, "");
  // `isAboutPart` means that the reason describes a part of the object, such as its container.
  if (chain.isAboutPart && !isFirst) return say`${objectPhrase(about)}'s ${reason}${formatNextStep(chain, now)}`;
  const cause = chain.isAboutPart ? say`its ${reason}` : reason;
  return say`${objectPhrase(about)} ${state}: ${cause}${formatNextStep(chain, now)}${rule ? say` (${rule})` : ""}`;
}

/** Flattens a decision and all decisions below it, depth first. */
export const flattenChain = (chain: DecisionChain): DecisionChain[] => [chain, ...chain.below.flatMap(flattenChain)];

/**
 * Formats a chain as in `web-1 is not created: web-0 is not Ready (OrderedReady). web-0's container is in
 * CrashLoopBackOff, next try in 20 s`. `now` is in milliseconds.
 */
export const formatSentence = (chain: DecisionChain, now: number, translate: PhraseTranslator): string =>
  flattenChain(chain)
    .map((decision, i) => translate(formatClause(decision, now, i === 0, translate)))
    .join(". ");

/** Formats one decision, without those below it. */
export const formatReason = (chain: DecisionChain, now: number, translate: PhraseTranslator): string =>
  translate(formatClause(chain, now, true, translate));

/** Says what would end a wait, which component reported it, and how long it has lasted. */
export function describeWait({ unblocks, by, since }: ControllerDecision, now: number): Phrase | undefined {
  if (!unblocks) return undefined;
  if (since === undefined) return say`continues when ${unblocks} (${by})`;
  return say`continues when ${unblocks} (${by}, for ${formatTimeSpan(now - since)})`;
}
