/** Explains, for `mockube why`, what a Job is waiting for. */
import type { Job } from "../../client/api.js";
import { kubectlPatch } from "../../client/explanations/commands.js";
import { type DecisionStatement, podRef, refOf } from "../../client/explanations/journal.js";
import { advise, say, verbatim } from "../../client/explanations/phrase.js";
import { explainRejectedWrite, formatNameList, MAX_NAMES_SHOWN } from "../runtime/explanations.js";
import { findCondition } from "./plan.js";
import type { JobPodSurvey } from "./survey.js";

/** Explains a failed Job. A successful one needs no explanation. */
export function explainFinishedJob(job: Job): DecisionStatement[] {
  const failure = findCondition(job, "Failed");
  if (failure?.status !== "True") return [];
  return [
    {
      about: refOf("Job", job),
      state: say`has failed`,
      because: verbatim(failure.message ?? ""),
      rule: failure.reason,
      isFailure: true,
    },
  ];
}

/**
 * Explains an unfinished Job. `waitMs` is the remaining backoff, and `failure` is the error from creating or deleting
 * pods.
 */
export function explainRunningJob(
  job: Job,
  survey: JobPodSurvey,
  now: number,
  waitMs: number | undefined,
  failure: unknown,
): DecisionStatement[] {
  const { spec } = job;
  const about = refOf("Job", job);
  const state =
    spec.completions === undefined
      ? say`is not complete`
      : say`has ${survey.succeeded} of ${spec.completions} completions`;

  if (failure !== undefined) return [{ about, state, ...explainRejectedWrite(failure) }];
  if (spec.suspend)
    return [
      {
        about,
        state,
        because: say`it is suspended`,
        rule: "spec.suspend",
        isFailure: true,
        fix: advise`resume it: ${kubectlPatch(about, { spec: { suspend: false } })}`,
      },
    ];
  if (waitMs !== undefined) {
    const because = say`${survey.failed} of its pods ${survey.failed === 1 ? "has" : "have"} failed`;
    return [
      {
        about,
        state,
        because,
        rule: `backoffLimit ${spec.backoffLimit}`,
        unblocks: say`the next pod succeeds`,
        next: { what: say`next pod`, at: now + waitMs },
      },
    ];
  }

  if (survey.active.length === 0) return [];
  const names = formatNameList(survey.active.map((pod) => pod.metadata.name));
  const isSingle = survey.active.length === 1;
  return [
    {
      about,
      state,
      because: say`${names} ${isSingle ? "has" : "have"} not finished`,
      rule: `parallelism ${spec.parallelism ?? 1}`,
      waitsFor: survey.active.slice(0, MAX_NAMES_SHOWN).map(podRef),
      unblocks: isSingle ? say`it succeeds` : say`they succeed`,
      needsTime: true,
    },
  ];
}
