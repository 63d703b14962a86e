/** Collects what an answer adds below its causes and findings. */
import type { Phrase } from "../../client/explanations/phrase.js";
import { addLog } from "../evidence/log-excerpt.js";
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
  return [
    ...describeRoutineRefusals(context, checked),
    ...describeProxyRefusals(context, checked),
    ...describeClientRefusals(context, checked),
  ].map((lines) => addLog(context, checked.ref, lines, undefined, translate).message);
}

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
