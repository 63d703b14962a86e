/**
 * Explains one object. The explanation combines the reasons for waiting that controllers recorded in the journal
 * with the findings of `mockube check`. Its parts are in `explanation/`.
 */

import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { escapeControlCharacters } from "../../api/kinds/text.js";
import { inEnglish, type NamedObject, type Phrase, say, verbatim } from "../../client/explanations/phrase.js";
import { translatorFor } from "../../client/explanations/usage.js";
import { ApiError, isNotFound } from "../../server/errors.js";
import { explainAbsentAddon } from "../built-ins/absent-addons.js";
import { explainMissingBuiltIn } from "../built-ins/objects.js";
import { findChains } from "../causes/index.js";
import { findOwnOrIndirectChains } from "../causes/indirect.js";
import { describeClockHint } from "../causes/timers.js";
import { describeChanges, findLastChanges } from "../changes/index.js";
import type { CheckContext } from "../context.js";
import { listWarningsFor, withErasureWarnings } from "../erasures/warnings.js";
import type { Advice } from "../findings/advice.js";
import type { PhraseTranslator } from "../findings/sentence.js";
import { findRouteDependencies } from "../network/routes.js";
import { describeUrls, findUrls } from "../network/urls.js";
import { hasRules } from "../rules/index.js";
import { adviseOnPlaceholders } from "../rules/simulated-images.js";
import { passGate } from "../storage/gate.js";
import { describeLeftStorage, summarizeStorage } from "../storage/summary.js";
import { stateCauses, toReason } from "./causes.js";
import { describeDrain } from "./drains.js";
import { collectFindings } from "./findings.js";
import { isNamesake } from "./idle.js";
import { describeRealContainers } from "./real-remarks.js";
import { describeRefusals, describeSetup } from "./remarks.js";
import { classifyTrouble, formatAnswer, isUntroubled } from "./text.js";
import type { Explanation, Question } from "./types.js";

export type { Explanation } from "./types.js";

interface ExplainTarget {
  readonly kind: Kind;
  readonly namespace: string;
  readonly name: string;
}

export interface ExplainOptions {
  readonly language?: string | undefined;
  readonly withLogs: boolean;
}

const MAX_OTHER_FAULTS = 5;

/** Returns the translator for a language. The Korean phrases are imported only on first use. */
export const loadTranslator = async (language: string | undefined): Promise<PhraseTranslator> =>
  language === "ko" ? (await import("../korean/index.js")).inKorean : inEnglish;

/** Whoever asks about a deleted object also wants to know what has become of its files, or how to restore it. */
function explainNotFound(
  context: CheckContext,
  object: NamedObject,
  error: unknown,
  translate: PhraseTranslator,
): unknown {
  const restoration = explainMissingBuiltIn(context, object);
  const selects = ({ metadata }: ApiObject): boolean => metadata.name === object.name;
  const own: Advice | undefined = restoration?.fix ? restoration : describeLeftStorage(context, object);
  const warnings = listWarningsFor(context, object);
  const proposed = own?.fix ?? warnings.at(0)?.fix;
  const gated = proposed && passGate(context, object, proposed);
  const phrases = [
    ...warnings.map(({ message }) => message),
    ...[own?.cause ?? [], own?.facts ?? []].flat(),
    ...(restoration?.fix ? [] : explainAbsentAddon(context, { ...object, selects })),
    ...(gated ? [...gated.facts, say`fix: ${gated.fix}`] : []),
  ];
  const lines = phrases.map((line) => escapeControlCharacters(translate(line)));
  if (lines.length === 0 || !(error instanceof ApiError)) return error;
  return new ApiError({ ...error.status, message: [error.message, ...lines].join("; ") });
}

const withoutEmpty = <Lists extends Record<string, readonly unknown[]>>(lists: Lists): Partial<Lists> =>
  Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0)) as Partial<Lists>;

async function ask(
  context: CheckContext,
  { kind, namespace, name }: ExplainTarget,
  { language, withLogs }: ExplainOptions,
): Promise<Question> {
  const translate = translatorFor(context, await loadTranslator(language));
  const ref: NamedObject = { kind: kind.kind, ...(namespace ? { namespace } : {}), name };
  // The journal knows objects only by the names of their kinds.
  const ownChains = findOwnOrIndirectChains(context, ref).filter(
    ({ by }) => !isNamesake(kind) || by === "garbage-collector-controller",
  );

  // A missing object is not an error if there are reasons for it: a controller may be waiting to create it.
  const object = await context.client
    .resource(kind)
    .get(namespace, name)
    .catch((error: unknown) => {
      if (isNotFound(error) && ownChains.length > 0) return undefined;
      throw isNotFound(error) ? explainNotFound(withErasureWarnings(context), ref, error, translate) : error;
    });
  const stored = object && { ref, object };
  const checked = hasRules(kind) ? stored : undefined;
  const { subjects: dependencies, backends } = findRouteDependencies(context, checked);
  const chains = [...ownChains, ...backends.flatMap((backend) => findChains(context, backend))];
  const question = { kind, ref, stored, checked, dependencies, chains, now: context.now(), translate, withLogs };
  return { ...question, context: withErasureWarnings(context) };
}

export async function explain(
  context: CheckContext,
  target: ExplainTarget,
  options: ExplainOptions,
): Promise<Explanation> {
  await context.localPorts.refresh();
  const question = await ask(context, target, options);
  const { kind, ref, stored, checked, chains, now, translate, withLogs } = question;
  const toLine = (phrase: Phrase): string => escapeControlCharacters(translate(phrase));

  const { placed, otherFaults } = await collectFindings(question);
  const findings = placed.map(({ finding }) => finding);
  const causes = stateCauses(question);
  const roots = causes.map(({ root }) => root);
  const advance = context.hasManualClock ? describeClockHint(roots, now) : undefined;
  const clockHint = advance && translate(advance);

  const refusals = describeRefusals(question);
  const quoted = [...roots, ...placed.map(({ raw }) => raw)].flatMap(({ failedContainer }) => failedContainer ?? []);
  const real = describeRealContainers(context, checked, withLogs ? quoted : undefined);
  const access = await findUrls(context, checked);
  const storage = summarizeStorage(context, ref, translate);
  // The cause of a full claim has its usage.
  const storageLines = (storage?.lines ?? []).filter((line) => !causes.some(({ message }) => message.includes(line)));

  const trouble = classifyTrouble(question, { causes, placed });
  const isFailing = trouble === "failure";
  const isInTrouble = stored && (trouble || refusals.length > 0);
  const history = isInTrouble ? findLastChanges(context, { kind, subject: stored, chains, isFailing }) : undefined;
  const [lastChange, ...earlierChanges] = history?.changes ?? [];
  const changeLines = history ? describeChanges(history, ref.namespace, now) : [];
  const drain = describeDrain(question);
  const setup = describeSetup(question, causes);

  const text = formatAnswer(question, {
    causes,
    placed,
    clockHint,
    lastChange: changeLines.at(0),
    remarks: [
      ...drain,
      ...changeLines.slice(1),
      ...storageLines.map(verbatim),
      ...describeUrls(access, isUntroubled(question, placed)),
      ...setup,
      ...otherFaults.slice(0, MAX_OTHER_FAULTS),
    ],
    aboutPods: [
      ...refusals.map((refusal) => [`  ${refusal.replaceAll("\n", "\n    ")}`]),
      ...real.printed.map((block) => block.map((remark) => `  ${toLine(remark)}`)),
    ],
    advice: adviseOnPlaceholders(context, checked, findings),
  });
  return {
    apiVersion: "mockube.dev/v1",
    kind: "Explanation",
    object: { apiVersion: apiVersionOf(kind), ...ref, exists: stored !== undefined },
    ...withoutEmpty({
      causes: causes.map(({ root, ...cause }) => ({ ...cause, ...(root.isFailure && { isFailure: true as const }) })),
    }),
    ...(lastChange && { lastChange }),
    ...withoutEmpty({ earlierChanges }),
    reasons: chains.map((chain) => toReason(question, chain)),
    ...withoutEmpty({
      skipped: placed.flatMap(({ role, finding }) => (role === "skipped" ? finding.message : [])),
      refusals,
      remarks: [...changeLines, ...drain, ...setup].map(toLine),
      findings,
      details: real.details.map(toLine),
      urls: access.urls,
    }),
    ...(storage && { storage }),
    ...(access.unpublished && { unpublished: translate(access.unpublished) }),
    ...(context.hasManualClock && { timeStandsStill: true }),
    ...(clockHint && { clockHint }),
    text,
  };
}
