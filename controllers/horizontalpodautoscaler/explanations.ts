/** Explains, for `mockube why`, an autoscaler that does not scale. */
import type { DecisionStatement, NamedObject } from "../../client/component/journal.js";
import { say, verbatim } from "../../client/component/phrase.js";
import type { Autoscaler } from "./plan.js";

export function explainAutoscaler({ metadata, spec, status }: Autoscaler): DecisionStatement[] {
  if (metadata.deletionTimestamp) return [];
  const about: NamedObject = {
    kind: "HorizontalPodAutoscaler",
    namespace: metadata.namespace,
    name: metadata.name ?? "",
  };
  const state = say`does not scale`;
  const { kind, name } = spec.scaleTargetRef;
  const target = `${kind.toLowerCase()} ${name}`;
  const waitsFor = [{ kind, namespace: metadata.namespace, name }];
  if (!status?.conditions)
    return [
      {
        about,
        state,
        because: say`its controller has not looked at it yet`,
        rule: say`it does so every 15 s`,
        unblocks: say`it has`,
      },
    ];
  const findFalseCondition = (type: string) =>
    status.conditions?.find((condition) => condition.type === type && condition.status === "False");
  const unable = findFalseCondition("AbleToScale");
  if (unable)
    return [
      {
        about,
        state,
        because: verbatim(unable.message ?? ""),
        rule: unable.reason,
        waitsFor,
        unblocks: say`${target} exists and can be scaled`,
      },
    ];
  const inactive = findFalseCondition("ScalingActive");
  if (!inactive) return [];
  const { reason = "", message = "" } = inactive;
  if (reason === "ScalingDisabled")
    return [
      {
        about,
        state,
        because: say`${target} has 0 replicas`,
        rule: reason,
        unblocks: say`${target} is scaled to 1 or more`,
      },
    ];
  if (!reason.startsWith("FailedGet"))
    return [{ about, state, because: verbatim(message), rule: reason, unblocks: say`its spec is fixed` }];
  const isMetricsApiMissing = /could not find the requested resource|no custom metrics API/.test(message);
  if (!isMetricsApiMissing) {
    const unblocks = message.includes("missing request")
      ? say`the containers of ${target} have resource requests`
      : say`metrics are available for the pods of ${target}`;
    return [{ about, state, because: verbatim(message), rule: reason, waitsFor, unblocks }];
  }
  const { minReplicas = 1, maxReplicas } = spec;
  return [
    {
      about,
      state,
      because: say`nothing in this cluster serves metrics, so it only keeps ${target} between ${minReplicas} and ${maxReplicas} replicas`,
      rule: reason,
      unblocks: say`its metrics are served; until then scale by hand: kubectl scale ${kind.toLowerCase()}/${name} -n ${metadata.namespace} --replicas=${maxReplicas}`,
    },
  ];
}
