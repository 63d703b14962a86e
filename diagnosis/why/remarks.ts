/** Collects what an answer adds below its causes and findings. */
import type { Phrase } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import { addLog } from "../evidence/log-excerpt.js";
import type { PhraseTranslator } from "../findings/sentence.js";
import type { CheckSubject } from "../objects/workloads.js";
import { describeClientRefusals } from "../refusals/clients.js";
import { describeProxyRefusals } from "../refusals/proxies.js";
import { describeRoutineRefusals } from "../refusals/running.js";
import { describeHostPaths } from "../rules/host-paths.js";
import { describeRepeatedWork } from "../rules/repeated-work.js";
import { describeRewrites } from "../rules/rewrites.js";
import { describeAssumedUsage } from "./assumed-usage.js";
import type { StatedCause } from "./causes.js";
import type { Question } from "./types.js";

/** Describes the failed operations that are no findings, each with its facts on further lines. */
export function describeRefusals({ context, checked, translate }: Question): string[] {
  if (!checked) return [];
  const ofClients = describeClientRefusals(context, checked);
  return [...describeOwnRefusals(context, checked, translate), ...toMessages(context, checked, ofClients, translate)];
}

/** Describes what an object's containers or its proxy were refused, unless that is a finding. */
export function describeOwnRefusals(
  context: CheckContext,
  subject: CheckSubject,
  translate: PhraseTranslator,
): string[] {
  const refusals = [...describeRoutineRefusals(context, subject), ...describeProxyRefusals(context, subject)];
  return toMessages(context, subject, refusals, translate);
}

const toMessages = (
  context: CheckContext,
  { ref }: CheckSubject,
  refusals: readonly (readonly Phrase[])[],
  translate: PhraseTranslator,
): string[] => refusals.map((lines) => addLog(context, ref, lines, undefined, translate).message);

export function describeSetup({ context, ref, checked }: Question, causes: readonly StatedCause[]): Phrase[] {
  if (!checked) return describeAssumedUsage(context, ref);
  // The folder of a running replica says nothing about a pod that has no node or volume yet.
  const isUnplaced = causes.some(
    ({ root: { reason } }) => reason.by === "default-scheduler" || reason.about.kind !== "Pod",
  );
  return [
    ...describeRewrites(context, checked),
    ...(isUnplaced ? [] : describeHostPaths(context, checked)),
    ...describeRepeatedWork(context, checked),
    ...describeAssumedUsage(context, ref),
  ];
}
