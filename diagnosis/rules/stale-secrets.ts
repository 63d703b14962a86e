/**
 * Reports Secret keys that changed after a container read them into its environment. The kubelet never updates a
 * variable, so the mistake, such as a password that every upgrade regenerates, shows only at the next restart.
 */
import type { Pod } from "../../client/api.js";
import { kubectl } from "../../client/component/commands.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import { evidenceOf } from "../causes/containers.js";
import { adviseOnPassword, findRefusedPassword } from "../causes/passwords.js";
import { findContainer } from "../causes/pods.js";
import type { CheckContext, CheckRule } from "../context.js";
import { formatList, type RawFinding } from "../finding.js";
import { currentConfig, environmentOf } from "../settings.js";
import { type CheckSubject, podSpecField, podsOf } from "../workloads.js";

interface StaleKey {
  readonly secret: string;
  readonly key: string;
  readonly pod: string;
  readonly field: string;
}

function findStaleKeys({ informers, configAtStart }: CheckContext, { metadata, spec }: Pod): StaleKey[] {
  const { namespace = "", name: pod = "", uid = "" } = metadata;
  const current = currentConfig(informers, namespace);
  return containersWithFields(spec).flatMap(([container, containerField]) => {
    const atStart = configAtStart(uid, container.name);
    if (!atStart) return [];
    return [...environmentOf(container, namespace, atStart).values()].flatMap(({ source, field }) => {
      if (source?.kind !== "Secret") return [];
      const { name: secret, key } = source;
      const hasChanged = current("Secret", secret)?.data?.[key] !== atStart("Secret", secret)?.data?.[key];
      return hasChanged ? [{ secret, key, pod, field: `${containerField}.${field}` }] : [];
    });
  });
}

const restartAdvice = ({ ref }: CheckSubject): Phrase =>
  ["Deployment", "StatefulSet", "DaemonSet"].includes(ref.kind)
    ? say`restart the pods: ${kubectl("rollout restart", ref)}`
    : say`recreate the pods`;

export const checkStaleSecrets: CheckRule = (context, subject) => {
  const staleKeys = podsOf(context.informers, subject)
    .filter(isPodActive)
    .flatMap((pod) => findStaleKeys(context, pod));
  return [...new Set(staleKeys.map(({ secret }) => secret))].map((secret): RawFinding => {
    const uses = staleKeys.filter((use) => use.secret === secret);
    return {
      severity: "warning",
      code: "StaleSecret",
      object: subject.ref,
      field: podSpecField(subject.ref, uses[0].field),
      message: say`Secret ${secret} has changed (keys: ${formatList(uses.map(({ key }) => key))}), but pod ${uses[0].pod} still has the old value in its environment`,
      fix: say`restore the old value, and keep it across upgrades, because stored data may depend on it; if the change is intended, ${restartAdvice(subject)}`,
    };
  });
};

function findStalePasswords(context: CheckContext, { ref }: CheckSubject, pod: Pod): RawFinding[] {
  return pod.spec.containers.flatMap(({ name }) => {
    const target = findContainer(pod, name);
    if (!target) return [];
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
  });
}

/** Once the pod has been replaced, only the database knows of the change. Replicas are alike, so one pod is reported. */
export const checkStalePasswords: CheckRule = (context, subject) =>
  podsOf(context.informers, subject)
    .filter(isPodActive)
    .map((pod) => findStalePasswords(context, subject, pod))
    .find(({ length }) => length > 0) ?? [];
