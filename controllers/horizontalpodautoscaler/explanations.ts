/** Explains, for `mockube why`, an autoscaler that does not scale. */
import { clusterCommandLine } from "../../client/explanations/commands.js";
import { type DecisionStatement, refOf } from "../../client/explanations/journal.js";
import { type NamedObject, say, verbatim } from "../../client/explanations/phrase.js";
import type { Autoscaler } from "./plan.js";

type AutoscalerBlocker = Omit<DecisionStatement, "about" | "state">;

/** Names the workload that the autoscaler scales, such as `deployment web`. */
const describeTarget = ({ spec: { scaleTargetRef } }: Autoscaler): string =>
  `${scaleTargetRef.kind.toLowerCase()} ${scaleTargetRef.name}`;

const targetRef = ({ metadata, spec: { scaleTargetRef } }: Autoscaler): NamedObject => ({
  kind: scaleTargetRef.kind,
  namespace: metadata.namespace,
  name: scaleTargetRef.name,
});

/** Explains why metrics could not be read, given the reason and message of the ScalingActive condition. */
function explainMetricsFailure(autoscaler: Autoscaler, reason: string, message: string): AutoscalerBlocker {
  const target = describeTarget(autoscaler);
  const isMetricsApiMissing = /could not find the requested resource|no custom metrics API/.test(message);
  if (!isMetricsApiMissing) {
    if (message.includes("missing request")) return { because: verbatim(message), rule: reason, isFailure: true };
    const unblocks = say`metrics are available for the pods of ${target}`;
    return { because: verbatim(message), rule: reason, waitsFor: [targetRef(autoscaler)], unblocks };
  }

  const { metadata, spec } = autoscaler;
  const { kind, name } = spec.scaleTargetRef;
  const { minReplicas = 1, maxReplicas } = spec;
  const scale = clusterCommandLine(
    "kubectl",
    "scale",
    `${kind.toLowerCase()}/${name}`,
    "-n",
    metadata.namespace ?? "",
    `--replicas=${maxReplicas}`,
  );
  return {
    because: say`nothing in this cluster serves metrics, so it only keeps ${target} between ${minReplicas} and ${maxReplicas} replicas`,
    rule: reason,
    unblocks: say`its metrics are served; until then scale by hand: ${scale}`,
  };
}

/** Finds what keeps the autoscaler from scaling, if anything does. */
function findBlocker(autoscaler: Autoscaler): AutoscalerBlocker | undefined {
  const conditions = autoscaler.status?.conditions;
  if (!conditions)
    return {
      because: say`its controller has not looked at it yet`,
      rule: say`it does so every 15 s`,
      unblocks: say`it has`,
      needsTime: true,
    };

  const target = describeTarget(autoscaler);
  const findFalseCondition = (type: string) =>
    conditions.find((condition) => condition.type === type && condition.status === "False");
  const unable = findFalseCondition("AbleToScale");
  if (unable)
    return {
      because: verbatim(unable.message ?? ""),
      rule: unable.reason,
      waitsFor: [targetRef(autoscaler)],
      unblocks: say`${target} exists and can be scaled`,
      ...(unable.reason === "FailedGetScale" && { isFailure: true }),
    };

  const inactive = findFalseCondition("ScalingActive");
  if (!inactive) return undefined;
  const { reason = "", message = "" } = inactive;
  if (reason === "ScalingDisabled")
    return {
      because: say`${target} has 0 replicas`,
      rule: reason,
      unblocks: say`${target} is scaled to 1 or more`,
    };
  if (reason.startsWith("FailedGet")) return explainMetricsFailure(autoscaler, reason, message);
  return { because: verbatim(message), rule: reason, isFailure: true };
}

export function explainAutoscaler(autoscaler: Autoscaler): DecisionStatement[] {
  if (autoscaler.metadata.deletionTimestamp) return [];
  const about = refOf("HorizontalPodAutoscaler", autoscaler);
  const blocker = findBlocker(autoscaler);
  return blocker ? [{ about, state: say`does not scale`, ...blocker }] : [];
}
