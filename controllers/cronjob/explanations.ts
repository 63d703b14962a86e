/** Explains to `mockube why` what a CronJob is waiting for. */
import type { CronJob } from "../../client/api.js";
import { clusterCommandLine, kubectlPatch } from "../../client/explanations/commands.js";
import type { DecisionStatement } from "../../client/explanations/journal.js";
import { advise, type NamedObject, say, verbatim } from "../../client/explanations/phrase.js";
import { explainRejectedWrite } from "../runtime/explanations.js";

/**
 * Explains a CronJob's state. `next` is its next start time in milliseconds, if any, or the error of an invalid
 * schedule. `failure` is the error of its latest reconcile.
 */
export function explainCronJob(
  { metadata, spec, status }: CronJob,
  next: number | undefined | Error,
  now: number,
  failure?: unknown,
): DecisionStatement[] {
  if (metadata.deletionTimestamp) return [];
  const { namespace, name = "" } = metadata;
  const about: NamedObject = { kind: "CronJob", namespace, name };
  const createJobCommand = clusterCommandLine(
    "kubectl",
    "create",
    "job",
    `${name}-now`,
    "-n",
    namespace ?? "",
    `--from=cronjob/${name}`,
  );
  const rule = `schedule ${spec.schedule}`;

  if (spec.suspend)
    return [
      {
        about,
        state: say`starts no jobs`,
        because: say`it is suspended`,
        rule: "spec.suspend",
        isFailure: true,
        fix: advise`resume it: ${kubectlPatch(about, { spec: { suspend: false } })}`,
      },
    ];
  if (next instanceof Error)
    return [
      {
        about,
        state: say`starts no jobs`,
        because: verbatim(next.message),
        rule,
        isFailure: true,
      },
    ];

  const rejection = failure === undefined ? undefined : explainRejectedWrite(failure);
  const rejected = rejection?.isFailure ? [{ about, state: say`starts no jobs`, ...rejection }] : [];
  const active = (status?.active ?? []).map((job) => ({ kind: "Job", namespace, name: job.name ?? "" }));
  if (active.length > 0) {
    const because = say`${active.map((job) => job.name).join(", ")} ${active.length === 1 ? "has" : "have"} not finished`;
    return [
      ...rejected,
      {
        about,
        state: say`has a running job`,
        because,
        rule: `concurrencyPolicy ${spec.concurrencyPolicy ?? "Allow"}`,
        waitsFor: active,
        unblocks: say`the job finishes`,
      },
    ];
  }

  if (rejected.length > 0) return rejected;
  if (next === undefined)
    return [
      {
        about,
        state: say`starts no jobs`,
        because: say`its schedule matches no future time`,
        rule,
        isFailure: true,
      },
    ];
  const [field, start] = status?.lastScheduleTime
    ? ["lastScheduleTime", status.lastScheduleTime]
    : ["creationTimestamp", metadata.creationTimestamp ?? ""];
  const because =
    Date.parse(start) > now
      ? say`its schedule counts from its ${field}, ${start}, which is in the future`
      : say`it is not time for its next job yet`;
  return [
    {
      about,
      state: say`has no running job`,
      because,
      rule,
      next: { what: say`next job`, at: next },
      unblocks: say`the next job is due, or you start one: ${createJobCommand}`,
    },
  ];
}
