/**
 * Reports Secret keys that changed after a container read them into its environment. The kubelet never updates a
 * variable, so the mistake, such as a password that every upgrade regenerates, shows only at the next restart.
 */
import { kubectl } from "../../client/component/commands.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import { activeContainersOf, type InspectedContainer } from "../causes/advice.js";
import { evidenceOf } from "../causes/containers.js";
import { adviseOnPassword, findRefusedPassword } from "../causes/passwords.js";
import type { CheckContext, CheckRule } from "../context.js";
import { formatList, type RawFinding } from "../finding.js";
import { currentConfig, environmentOf } from "../settings.js";
import { type CheckSubject, podSpecField } from "../workloads.js";

interface StaleKey {
  readonly secret: string;
  readonly key: string;
  readonly pod: string;
  readonly field: string;
}

function findStaleKeys({ informers, configAtStart }: CheckContext, target: InspectedContainer): StaleKey[] {
  const { namespace = "", name: pod = "", uid = "" } = target.pod.metadata;
  const current = currentConfig(informers, namespace);
  const atStart = configAtStart(uid, target.container.name);
  if (!atStart) return [];
  return [...environmentOf(target.container, namespace, atStart).values()].flatMap(({ source, field }) => {
    if (source?.kind !== "Secret") return [];
    const { name: secret, key } = source;
    const hasChanged = current("Secret", secret)?.data?.[key] !== atStart("Secret", secret)?.data?.[key];
    return hasChanged ? [{ secret, key, pod, field: `${target.field}.${field}` }] : [];
  });
}

const restartAdvice = ({ ref }: CheckSubject): Phrase =>
  ["Deployment", "StatefulSet", "DaemonSet"].includes(ref.kind)
    ? say`restart the pods: ${kubectl("rollout restart", ref)}`
    : say`recreate the pods`;

export const checkStaleSecrets: CheckRule = (context, subject) => {
  const staleKeys = activeContainersOf(context, subject).flatMap((target) => findStaleKeys(context, target));
  return [...new Set(staleKeys.map(({ secret }) => secret))].map((secret): RawFinding => {
    const uses = staleKeys.filter((use) => use.secret === secret);
    return {
      severity: "warning",
      code: "StaleSecret",
      object: subject.ref,
      field: podSpecField(subject.ref, uses[0].field),
      message: say`Secret ${secret} has changed (keys: ${formatList(uses.map(({ key }) => key))}), but pod ${uses[0].pod} still has the old value in its environment`,
      fix: say`restore the old value, and keep it across upgrades, because stored data may depend on it; if the change is intended, make it in the stored data too, such as a database's account, and then ${restartAdvice(subject)}`,
    };
  });
};

function findStalePasswords(context: CheckContext, { ref }: CheckSubject, target: InspectedContainer): RawFinding[] {
  // The cause of an unready or killed container, and a Secret that has changed since, have findings of their own.
  const evidence = evidenceOf(context, target);
  const failures = target.status.ready ? [] : [...evidence.probeFailures];
  if (evidence.endCause?.by === "probe") failures.push(evidence.endCause.failure);
  const explained = failures.map((failure) => findRefusedPassword(evidence, failure));
  return (evidence.stalePasswords ?? []).flatMap((password): RawFinding[] => {
    const { cause: message, fix, field, hasChanged } = adviseOnPassword(context, target, password);
    if (hasChanged || explained.includes(password)) return [];
    return [{ severity: "warning", code: "StaleSecret", object: ref, field: podSpecField(ref, field), message, fix }];
  });
}

/** Once the pod has been replaced, only the database knows of the change. Replicas are alike, so one pod is reported. */
export const checkStalePasswords: CheckRule = (context, subject) => {
  const containers = activeContainersOf(context, subject);
  const first = containers.find((target) => findStalePasswords(context, subject, target).length > 0);
  return containers.flatMap((target) =>
    target.pod === first?.pod ? findStalePasswords(context, subject, target) : [],
  );
};
