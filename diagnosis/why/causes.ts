/** Translates what an object waits for: the chains of reasons, and the root causes at their ends. */
import { escapeControlCharacters } from "../../api/kinds/text.js";
import { formatPhraseValue, type Phrase, phraseValuesEqual } from "../../client/explanations/phrase.js";
import { describeCause, findRootCauses, type RootCause } from "../causes/index.js";
import { qualifyWait } from "../causes/timers.js";
import { listErasureWarnings } from "../erasures/warnings.js";
import { addLog } from "../evidence/log-excerpt.js";
import type { Finding } from "../findings/finding.js";
import { type TranslatedFix, translateFix } from "../findings/fix-steps.js";
import { type DecisionChain, describeWait, formatReason, formatSentence } from "../findings/sentence.js";
import { passGate } from "../storage/gate.js";
import type { Question, Reason } from "./types.js";

export interface StatedCause extends Pick<Finding, "message" | "log">, Partial<TranslatedFix> {
  readonly root: RootCause;
}

const formatTime = (ms: number): string => new Date(ms).toISOString();

export function toReason(question: Question, chain: DecisionChain): Reason {
  const { context, now, translate } = question;
  const { by, about, state, because, rule, waitsFor = [], fix, since, next } = chain;
  const step = chain.unblocks?.effect ? chain.unblocks : fix;
  const unblocks = step ? passGate(context, about, step).fix : chain.unblocks;
  return {
    by,
    about,
    state: translate(state),
    because: translate(because),
    ...(rule === undefined ? {} : { rule: formatPhraseValue(rule, translate) }),
    waitsFor,
    ...(unblocks === undefined ? {} : { unblocks: translate(unblocks) }),
    ...(since === undefined ? {} : { since: formatTime(since) }),
    ...(next ? { next: { what: translate(next.what), at: formatTime(next.at) } } : {}),
    sentence: escapeControlCharacters(formatSentence(chain, now, translate)),
    ownSentence: escapeControlCharacters(formatReason({ ...chain, next: undefined }, now, translate)),
    below: chain.below.map((child) => toReason(question, child)),
  };
}

export function stateCauses({ context, ref, chains, now, translate, withLogs }: Question): StatedCause[] {
  return findRootCauses(context, chains).map((root) => {
    const { reason, fix, failedContainer } = root;
    // The lines about the storage of a claim or volume already name that volume and its pods.
    const gated = fix && passGate(context, ref.namespace ? ref : reason.about, fix, ref);
    const [cause, ...facts] = describeCause(root, now, translate);
    // Such a cause takes the place of the warning about its files, which may know more.
    const warning = listErasureWarnings(context).find(({ message }) => phraseValuesEqual(message, cause));
    const lines = [cause, ...facts, ...(warning?.facts ?? []), ...(gated?.facts ?? [])];
    return {
      root,
      ...addLog(context, reason.about, lines, withLogs ? failedContainer : undefined, translate),
      ...(gated && translateFix(gated.fix, translate)),
    };
  });
}

/** Says what would end a wait that is no failure, and has no fix. */
export function describeEnd({ now }: Question, { root, fix }: StatedCause): Phrase[] {
  const wait = root.isFailure || fix ? undefined : describeWait(root.reason, now);
  return wait ? [qualifyWait(root, wait)] : [];
}
