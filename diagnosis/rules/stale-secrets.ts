import { say } from "../../client/explanations/phrase.js";
import { evidenceOf } from "../causes/containers.js";
import { adviseOnPassword, findRefusedPassword } from "../causes/passwords.js";
import { digestOf, isCertificateOrHash, isCorrection } from "../containers/credentials.js";
import { activeContainersOf, type InspectedContainer } from "../containers/inspected.js";
import { currentConfig, environmentOf, readEntries } from "../containers/settings.js";
import type { CheckContext, CheckRule } from "../context.js";
import { causeIdOf } from "../findings/cause-id.js";
import { formatList, type OwnFinding } from "../findings/finding.js";
import { adviseOnChangedPassword, adviseOnCorrectedPassword } from "../fixes/passwords.js";
import { type CheckSubject, podSpecField } from "../objects/workloads.js";

interface StaleKey {
  readonly secret: string;
  readonly key: string;
  readonly pod: string;
  readonly isCorrected: boolean;
}

function findStaleKeys({ informers, configAtStart }: CheckContext, target: InspectedContainer): StaleKey[] {
  const { namespace = "", name: pod = "", uid = "" } = target.pod.metadata;
  const current = currentConfig(informers, namespace);
  const atStart = configAtStart(uid, target.container.name);
  if (!atStart) return [];
  return [...environmentOf(target.container, namespace, atStart)].flatMap(([variable, { text, source }]) => {
    if (source?.kind !== "Secret" || isCertificateOrHash({ text, source })) return [];
    const { name: secret, key } = source;
    const value = current("Secret", secret)?.data?.[key];
    // A Secret or key that is gone is a dangling reference.
    if (value === undefined || value === atStart("Secret", secret)?.data?.[key]) return [];
    const [entry] = readEntries(current, "Secret", secret, key);
    return [{ secret, key, pod, isCorrected: isCorrection({ key, variable }, digestOf(text), entry?.text) }];
  });
}

export const listStaleKeys = (context: CheckContext, subject: CheckSubject): StaleKey[] =>
  activeContainersOf(context, subject).flatMap((target) => findStaleKeys(context, target));

export const checkStaleSecrets: CheckRule = (context, subject) => {
  const staleKeys = listStaleKeys(context, subject);
  return [...new Set(staleKeys.map(({ secret }) => secret))].map((secret): OwnFinding => {
    const uses = staleKeys.filter((use) => use.secret === secret);
    const keys = formatList(uses.map(({ key }) => key).sort());
    return {
      severity: "warning",
      code: "StaleSecret",
      subject: { kind: "Secret", namespace: subject.ref.namespace, name: secret },
      // A report prints one changed Secret once, however many workloads read it.
      causeId: causeIdOf(["environment", subject.ref.namespace ?? "", secret, keys]),
      message: say`Secret ${secret} has changed (keys: ${keys}), but pod ${uses[0].pod} still has the old value in its environment`,
      facts: [
        say`the pod gets the new value at its next start, but stored data, such as a database's account, may keep the old one`,
      ],
      fix: uses.every(({ isCorrected }) => isCorrected)
        ? adviseOnCorrectedPassword(subject.ref)
        : adviseOnChangedPassword(subject.ref, secret),
    };
  });
};

function findStalePasswords(context: CheckContext, { ref }: CheckSubject, target: InspectedContainer): OwnFinding[] {
  // The cause of an unready or killed container, and a Secret that has changed since, have findings of their own.
  const evidence = evidenceOf(context, target);
  const failures = target.status.ready ? [] : [...evidence.probeFailures];
  if (evidence.endCause?.by === "probe") failures.push(evidence.endCause.failure);
  const explained = failures.map((failure) => findRefusedPassword(evidence, failure));
  return (evidence.stalePasswords ?? []).flatMap((password): OwnFinding[] => {
    const { cause: message, facts, field, fix } = adviseOnPassword(context, target, password);
    if (!fix || explained.includes(password)) return [];
    const location = { object: ref, field: podSpecField(ref, field), isMismatch: true };
    return [{ severity: "warning", code: "StaleSecret", ...location, message, facts, fix }];
  });
}

/** A simulated SQL server knows its accounts. Replicas are alike, so one pod is reported. */
export const checkStalePasswords: CheckRule = (context, subject) => {
  const pods = Map.groupBy(activeContainersOf(context, subject), ({ pod }) => pod).values();
  const findings = pods.map((targets) => targets.flatMap((target) => findStalePasswords(context, subject, target)));
  return findings.find(({ length }) => length > 0) ?? [];
};
